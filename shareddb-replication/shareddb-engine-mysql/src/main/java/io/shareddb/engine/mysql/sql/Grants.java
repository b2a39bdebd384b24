package io.shareddb.engine.mysql.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Rewrites those {@code GRANT} and {@code REVOKE} statements that MariaDB logs wrongly (seen with 11.4.5). Stateless.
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

    /** Cheap; false for a text that surely stays as it is. */
    public static boolean mayBeIn(CharSequence sql) {
        return HINTS.occursIn(sql) && VERBS.matcher(sql).find();
    }

    /**
     * {@code sql} with statements that are logged truly.
     *
     * @param literal makes a string literal of a text
     */
    public static String rewrite(String sql, boolean backslashEscapes, UnaryOperator<String> literal) {
        String possible = withoutMisplacedPrivileges(sql, backslashEscapes);
        return withNames(oneByOne(possible, backslashEscapes), backslashEscapes, literal);
    }

    /**
     * {@code sql} with the engine's error in place of each grant of a global privilege on a database. The engine
     * creates or changes the account before it notices, and logs nothing.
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
     * {@code sql} with one statement for each account. One that fails for its second account has changed the first, and
     * is not logged.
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
     * Spells out {@code CURRENT_USER} and {@code CURRENT_ROLE} where roles are granted or revoked, by dynamic SQL. Such
     * a statement is logged without who executed it, so appliers stop, or give the role to a new anonymous account
     * without a password. {@code mariadb-dump --system=users} writes one.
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
