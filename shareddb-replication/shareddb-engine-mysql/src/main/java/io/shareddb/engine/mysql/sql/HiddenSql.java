package io.shareddb.engine.mysql.sql;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds logged statements in which an applier, which checks no privileges, may run text that the leader read as data.
 * Engines log the {@code sql_mode} and the character set of a statement's execution, and a session can change both
 * after the parsing. Accounts with DDL privileges are trusted, so only statements that need no privilege count.
 * All texts have one character per byte. Immutable.
 */
public final class HiddenSql {
    /** Matches a token whose end or meaning can depend on the {@code sql_mode} or the character set. */
    private static final Pattern AMBIGUOUS = Pattern.compile("(?s)'.*\\\\'|(?!').*[\\\\\\[\\x7f-\\xff]");

    private static final Pattern LOGGED_VERBS = Pattern.compile(
            "(?i) FOR (?=(CREATE|ALTER|DROP|RENAME|TRUNCATE|GRANT|REVOKE|ANALYZE|OPTIMIZE|REPAIR|FLUSH) )");
    private static final Pattern SETTINGS = Pattern.compile("^SET STATEMENT .*?" + LOGGED_VERBS);
    private static final Pattern OPEN_START = Pattern.compile("(SET )?(- |$)|SET STATEMENT ");
    private static final Pattern PROXY_GRANT = Pattern.compile("GRANT (- |$|PROXY )");
    private static final Pattern CURRENT_ACCOUNT = Pattern.compile("(?i)(?<![\\w'`])CURRENT_(USER|ROLE)\\b");
    private static final Pattern PROXY = Pattern.compile("(?i)PROXY(?!\\w)");
    private static final Pattern ONE_PASSWORD = Pattern.compile("SET PASSWORD FOR '[^']*'@'[^']*'='[^']*'");

    private final String sql;
    private final boolean truncated;
    private final boolean ambiguous;
    private final String start; // The code outside parentheses that all sessions read alike, without SET STATEMENT.

    /** Examines {@code sql}, which is only the beginning of the statement if it is {@code truncated}. */
    public HiddenSql(String sql, boolean truncated) {
        StringBuilder code = new StringBuilder();
        SqlTokens tokens = new SqlTokens(sql, true);
        int depth = 0;
        // MariaDB logs a local variable as NAME_CONST('name',value), and does not escape a quote in the name.
        int thirdLastQuote = sql.lastIndexOf('\'', sql.lastIndexOf('\'', sql.lastIndexOf('\'') - 1) - 1);
        while (tokens.advanceWithComments() != SqlTokens.Kind.END
                && !(truncated && tokens.mark() == sql.length())
                && !(tokens.is("NAME_CONST") && (truncated || tokens.begin() < thirdLastQuote))
                && !sql.startsWith("*/*", tokens.begin())) {
            if (tokens.kind() != SqlTokens.Kind.COMMENT) {
                if (AMBIGUOUS.matcher(sql).region(tokens.begin(), tokens.mark()).lookingAt()) {
                    break;
                }
                depth += tokens.isSymbol('(') ? 1 : tokens.isSymbol(')') ? -1 : 0;
                boolean shown = depth == 0 && (tokens.kind() == SqlTokens.Kind.WORD || tokens.isSymbol('-'));
                code.append(shown ? tokens.upperText() : "?").append(' ');
            }
        }
        this.sql = sql;
        this.truncated = truncated;
        this.ambiguous = truncated || tokens.kind() != SqlTokens.Kind.END;
        this.start = SETTINGS.matcher(code).replaceFirst("");
    }

    /** Returns whether an account without any privilege could have hidden SQL in this statement of MariaDB. */
    public boolean isForgeable() {
        if (sql.startsWith("SET PASSWORD FOR ")) { // MariaDB writes this text itself, and does not escape the hash.
            return !ONE_PASSWORD.matcher(sql).matches();
        }
        return ambiguous
                && (OPEN_START.matcher(start).lookingAt()
                        || (PROXY_GRANT.matcher(start).lookingAt()
                                && (truncated || PROXY.matcher(sql).find())));
    }

    /** Returns whether an applier could grant a role to a new account without a password; see {@link Grants}. */
    public boolean grantsRoleToCurrentUser() {
        return start.startsWith("GRANT ")
                && !start.contains(" ON ")
                && CURRENT_ACCOUNT.matcher(sql).find();
    }

    /** Returns whether {@code sql} has a {@code GRANT PROXY} or a {@code SET STATEMENT} that {@link #isForgeable}. */
    public static boolean hasForgeableStatement(String sql, boolean backslashEscapes) {
        StatementTokens tokens = new StatementTokens(sql, backslashEscapes);
        for (int from = 0; from < tokens.size(); from = tokens.endOfStatement(from) + 1) {
            int end = tokens.endOfStatement(from);
            int first = tokens.find(from, end, Set.of("STATEMENT", "GRANT"));
            boolean settings = tokens.is(first - 1, "SET")
                    && LOGGED_VERBS.matcher(tokens.normalizedText(first, end)).find();
            if ((settings || tokens.is(first, "GRANT"))
                    && new HiddenSql(tokens.text(settings ? first - 1 : first, end), false).isForgeable()) {
                return true;
            }
        }
        return false;
    }
}
