package io.shareddb.engine.mysql.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Rewrites the {@code GRANT} and {@code REVOKE} statements that MariaDB logs incorrectly (observed with 11.4.5).
 * Stateless.
 */
public final class Grants {
    private static final HintScanner HINTS = new HintScanner(List.of("grant", "revoke"));
    private static final Pattern VERBS = Pattern.compile("(?i)(?<![a-z_])(?:grant|revoke)\\b");
    private static final Pattern GLOBAL_PRIVILEGE = Pattern.compile("(?i) (RELOAD|SHUTDOWN|PROCESS|FILE|SUPER"
            + "|REPLICATION|ADMIN|MONITOR|REPLAY|USER|TABLESPACE|DATABASES|SCHEMAS)\\b");
    private static final String MISPLACED_PRIVILEGE = "SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO=1221,"
            + " MESSAGE_TEXT='Incorrect usage of DB GRANT and GLOBAL PRIVILEGES'";
    private static final int MAX_PARTS = 100;
    private static final String HOST = "SUBSTRING_INDEX(CURRENT_USER(),'@',-1)";
    private static final String USER = "LEFT(CURRENT_USER(),CHAR_LENGTH(CURRENT_USER())-CHAR_LENGTH(" + HOST + ")-1)";
    private static final String ACCOUNT = quoted(USER) + ",'@'," + quoted(HOST);
    private static final String ROLE = quoted("IFNULL(CURRENT_ROLE(),'NONE')");

    private Grants() {}

    /** Performs a cheap check that returns false only if {@code sql} certainly needs no rewriting. */
    public static boolean mayBeIn(CharSequence sql) {
        return HINTS.occursIn(sql) && VERBS.matcher(sql).find();
    }

    /**
     * Rewrites {@code sql} into statements that the engine logs correctly.
     *
     * @param literal converts a text to a string literal
     */
    public static String rewrite(String sql, boolean backslashEscapes, UnaryOperator<String> literal) {
        String possible = withoutMisplacedPrivileges(sql, backslashEscapes);
        return withNames(oneByOne(possible, backslashEscapes), backslashEscapes, literal);
    }

    /**
     * Replaces each grant of a global privilege on a database with a statement that raises the engine's error. The
     * engine would otherwise create or change the account before it detects the error, and would log nothing.
     */
    private static String withoutMisplacedPrivileges(String sql, boolean backslashEscapes) {
        StatementTokens tokens = new StatementTokens(sql, backslashEscapes);
        StringBuilder out = new StringBuilder(sql.length());
        int copied = 0;
        for (int from = 0; from < tokens.size(); from = tokens.endOfStatement(from) + 1) {
            int end = tokens.endOfStatement(from);
            int verb = tokens.find(from, end, Set.of("GRANT", "REVOKE"));
            int on = tokens.find(verb, end, Set.of("ON"));
            int to = tokens.find(on, end, Set.of("TO"));
            boolean onDatabase = to < end && tokens.isSymbol(to - 1, '*') && !tokens.isSymbol(to - 3, '*');
            if (tokens.is(verb, "GRANT")
                    && onDatabase
                    && GLOBAL_PRIVILEGE.matcher(tokens.code(verb, on)).find()) {
                out.append(sql, copied, tokens.get(verb).begin()).append(MISPLACED_PRIVILEGE);
                copied = tokens.end(verb, end);
            }
        }
        return out.append(sql, copied, sql.length()).toString();
    }

    /**
     * Splits each statement into one statement per account. A statement that fails for its second account has already
     * changed the first account, but is not logged.
     */
    private static String oneByOne(String sql, boolean backslashEscapes) {
        StatementTokens tokens = new StatementTokens(sql, backslashEscapes);
        StringBuilder out = new StringBuilder(sql.length());
        int copied = 0;
        for (int from = 0; from < tokens.size(); from = tokens.endOfStatement(from) + 1) {
            int end = tokens.endOfStatement(from);
            int verb = tokens.find(from, end, Set.of("GRANT", "REVOKE"));
            int first = tokens.find(verb, end, Set.of("TO", "FROM")) + 1;
            if (first >= end || tokens.isSymbol(verb - 1, '.') || tokens.endOfItem(first) >= end) {
                continue;
            }
            int options = first;
            do {
                options = tokens.find(options + 1, end, Set.of("REQUIRE", "WITH"));
            } while (options < end && tokens.is(options - 1, "IDENTIFIED"));
            out.append(sql, copied, tokens.get(verb).begin()).append("IF TRUE THEN ");
            for (int account = first; account < options; account = tokens.endOfItem(account) + 1) {
                out.append(tokens.withoutComments(verb, first)).append(' ');
                out.append(tokens.withoutComments(account, Math.min(options, tokens.endOfItem(account))))
                        .append(' ');
                out.append(tokens.withoutComments(options, end)).append("; ");
                TextTooLargeException.check(out);
            }
            out.append("END IF");
            copied = tokens.end(verb, end);
        }
        return out.append(sql, copied, sql.length()).toString();
    }

    /**
     * Uses dynamic SQL to expand {@code CURRENT_USER} and {@code CURRENT_ROLE} in statements that grant or revoke
     * roles. The engine logs such a statement without the executing user, so appliers either stop or grant the role to
     * a new anonymous account without a password. {@code mariadb-dump --system=users} writes such a statement.
     */
    private static String withNames(String sql, boolean backslashEscapes, UnaryOperator<String> literal) {
        StatementTokens tokens = new StatementTokens(sql, backslashEscapes);
        StringBuilder out = new StringBuilder(sql.length());
        int copied = 0;
        for (int at = 0; at < tokens.size(); at++) {
            if (!(tokens.is(at, "GRANT") || tokens.is(at, "REVOKE")) || tokens.isSymbol(at - 1, '.')) {
                continue;
            }
            int end = tokens.endOfStatement(at);
            boolean current = tokens.contains(at, end, "CURRENT_USER") || tokens.contains(at, end, "CURRENT_ROLE");
            if (current && !tokens.contains(at, end, "ON")) {
                out.append(sql, copied, tokens.get(at).begin()).append(dynamic(tokens, at, end, literal));
                copied = tokens.get(end - 1).end();
                TextTooLargeException.check(out);
            }
            at = end;
        }
        return out.append(sql, copied, sql.length()).toString();
    }

    private static String dynamic(StatementTokens tokens, int begin, int end, UnaryOperator<String> literal) {
        List<String> parts = new ArrayList<>();
        int from = begin;
        for (int at = begin; at < end; at++) {
            if (tokens.is(at, "CURRENT_USER") || tokens.is(at, "CURRENT_ROLE")) {
                parts.add(literal.apply(tokens.text(from, at) + " "));
                parts.add(tokens.is(at, "CURRENT_USER") ? ACCOUNT : ROLE);
                TextTooLargeException.check(parts.size(), MAX_PARTS, "accounts");
                from = tokens.isSymbol(at + 1, '(') ? at + 3 : at + 1;
            }
        }
        parts.add(literal.apply(" " + tokens.text(from, end)));
        return "EXECUTE IMMEDIATE CONCAT(" + String.join(",", parts) + ")";
    }

    private static String quoted(String name) {
        return "'`',REPLACE(" + name + ",'`','``'),'`'";
    }
}
