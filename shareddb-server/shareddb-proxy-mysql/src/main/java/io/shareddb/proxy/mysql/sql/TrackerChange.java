package io.shareddb.proxy.mysql.sql;

import io.shareddb.engine.mysql.flavor.StatementPolicy;
import io.shareddb.engine.mysql.sql.HintScanner;
import io.shareddb.engine.mysql.sql.SqlTokens;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects statements that may change how an engine reports a session's commits. The proxy needs these reports to hold
 * back the OK packet of each commit. Stateless.
 */
public final class TrackerChange {
    private static final Pattern NAME =
            Pattern.compile("session_track_(?:system_variables|gtids)", Pattern.CASE_INSENSITIVE);

    private static final HintScanner HINT = new HintScanner(List.of("session_track_"));

    /** The refusal for a statement that changes one of the tracking variables. */
    public static final StatementPolicy.Refusal REFUSAL = new StatementPolicy.Refusal(
            "SET session_track_system_variables",
            "the proxy needs the engine to report each commit's GTID; leave it unchanged");

    private TrackerChange() {}

    /**
     * Returns whether a statement that may write follows an assignment of the tracked variables in the same query. The
     * proxy restores its own items only after the query, so MariaDB would not report that commit.
     */
    public static boolean precedesWrite(String sql, boolean backslashEscapes) {
        boolean changed = false;
        for (List<Token> tokens : StatementClassifier.split(
                Tokenizer.tokenize(sql, backslashEscapes).list())) {
            if (changed && mayWrite(StatementClassifier.classifySingle(tokens))) {
                return true;
            }
            changed |= SessionReferences.assignedTrackers(tokens).containsValue("session_track_system_variables");
        }
        return false;
    }

    private static boolean mayWrite(Statement statement) {
        return !statement.setsVariables()
                && statement.kind() != Statement.Kind.READ
                && statement.kind() != Statement.Kind.USE;
    }

    /**
     * Returns whether {@code sql} names one of the tracking variables outside of string data and comments.
     *
     * @param backslashEscapes false if the session's {@code sql_mode} has {@code NO_BACKSLASH_ESCAPES}
     */
    public static boolean isNamedIn(CharSequence sql, boolean backslashEscapes) {
        if (!HINT.occursIn(sql)) {
            return false;
        }
        Matcher name = NAME.matcher(sql);
        SqlTokens tokens = new SqlTokens(sql, backslashEscapes);
        boolean prepares = false;
        boolean inAnyString = false;
        boolean inPreviousString = false; // Under ANSI_QUOTES, a string may be a name.
        while (tokens.advance() != SqlTokens.Kind.END) {
            boolean named = name.region(tokens.begin(), tokens.mark()).find();
            if ((named && tokens.kind() != SqlTokens.Kind.STRING)
                    || (inPreviousString && (tokens.isSymbol('=') || tokens.isSymbol(':')))) {
                return true;
            }
            prepares |= tokens.is("PREPARE") || tokens.is("IMMEDIATE");
            inAnyString |= named;
            inPreviousString = named;
        }
        return prepares && inAnyString;
    }
}
