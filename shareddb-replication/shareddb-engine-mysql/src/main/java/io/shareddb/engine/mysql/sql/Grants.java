package io.shareddb.engine.mysql.sql;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Rewrites the {@code GRANT} and {@code REVOKE} statements that MariaDB logs incorrectly (observed with 11.4.5).
 * Stateless.
 */
public final class Grants {
    private static final HintScanner HINTS = new HintScanner(List.of("grant", "revoke"));
    private static final Pattern VERBS = Pattern.compile("(?i)(?<![a-z_])(?:grant|revoke)\\b");
    private static final Pattern GLOBAL_PRIVILEGE = Pattern.compile("(?i) (RELOAD|SHUTDOWN|PROCESS|FILE|SUPER"
            + "|REPLICATION|ADMIN|MONITOR|REPLAY|USER|TABLESPACE|DATABASES|SCHEMAS)\\b");
    private static final String MISPLACED_PRIVILEGE_ERROR = "SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO=1221,"
            + " MESSAGE_TEXT='Incorrect usage of DB GRANT and GLOBAL PRIVILEGES'";
    private static final int MAX_CONCAT_ARGUMENTS = 100;
    private static final String HOST = "SUBSTRING_INDEX(CURRENT_USER(),'@',-1)";
    private static final String USER = "LEFT(CURRENT_USER(),CHAR_LENGTH(CURRENT_USER())-CHAR_LENGTH(" + HOST + ")-1)";
    private static final String ACCOUNT = quoted(USER) + ",'@'," + quoted(HOST);
    private static final String ROLE = quoted("IFNULL(CURRENT_ROLE(),'NONE')");

    private Grants() {}

    /** Performs a cheap check that returns false only if {@code sql} certainly needs no rewriting. */
    public static boolean mayNeedRewrite(CharSequence sql) {
        return HINTS.occursIn(sql) && VERBS.matcher(sql).find();
    }

    /**
     * Rewrites {@code sql} into statements that the engine logs correctly.
     *
     * @param toLiteral converts a text to a string literal
     */
    public static String rewrite(String sql, boolean backslashEscapes, UnaryOperator<String> toLiteral) {
        String validated = withoutMisplacedPrivileges(sql, backslashEscapes);
        return expandCurrentUser(
                splitByAccount(splitByColumn(validated, backslashEscapes), backslashEscapes),
                backslashEscapes,
                toLiteral);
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
                    && GLOBAL_PRIVILEGE.matcher(tokens.normalizedText(verb, on)).find()) {
                out.append(sql, copied, tokens.get(verb).begin()).append(MISPLACED_PRIVILEGE_ERROR);
                copied = tokens.endOffset(verb, end);
            }
        }
        return out.append(sql, copied, sql.length()).toString();
    }

    /**
     * Splits each {@code REVOKE} into one statement per column, and one for the table's own privileges. A statement
     * that fails for one column has revoked the rest, but is not logged.
     */
    private static String splitByColumn(String sql, boolean backslashEscapes) {
        StatementTokens tokens = new StatementTokens(sql, backslashEscapes);
        StringBuilder out = new StringBuilder(sql.length());
        int copied = 0;
        for (int from = 0; from < tokens.size(); from = tokens.endOfStatement(from) + 1) {
            int end = tokens.endOfStatement(from);
            int verb = tokens.find(from, end, Set.of("REVOKE"));
            int on = tokens.find(verb, end, Set.of("ON"));
            List<String> parts =
                    on < end && !tokens.isSymbol(verb - 1, '.') ? byColumn(tokens, verb + 1, on) : List.of();
            if (parts.size() < 2) {
                continue;
            }
            out.append(sql, copied, tokens.get(verb).begin()).append("IF TRUE THEN ");
            for (String privileges : parts) {
                out.append("REVOKE ").append(privileges).append(' ');
                out.append(tokens.withoutComments(on, end)).append("; ");
                TextTooLargeException.check(out);
            }
            out.append("END IF");
            copied = tokens.endOffset(verb, end);
        }
        return out.append(sql, copied, sql.length()).toString();
    }

    /** Groups a list of privileges by column. Those of the table come last, because they also apply to its columns. */
    private static List<String> byColumn(StatementTokens tokens, int from, int to) {
        Map<String, List<String>> ofColumns = new LinkedHashMap<>();
        List<String> ofTable = new ArrayList<>();
        for (int item = from; item < to; item = tokens.endOfItem(item) + 1) {
            int end = Math.min(to, tokens.endOfItem(item));
            if (!tokens.isSymbol(item + 1, '(')) {
                ofTable.add(tokens.withoutComments(item, end));
                continue;
            }
            if (tokens.closingParenthesis(item + 1) != end - 1) {
                return List.of(); // The engine reports the syntax error.
            }
            for (int column = item + 2; column < end - 1; column = tokens.endOfItem(column) + 1) {
                ofColumns
                        .computeIfAbsent(tokens.get(column).upper(), name -> new ArrayList<>())
                        .add(tokens.text(item, item + 1) + " ("
                                + tokens.withoutComments(column, tokens.endOfItem(column)) + ")");
            }
        }
        return Stream.concat(ofColumns.values().stream(), Stream.of(ofTable))
                .filter(privileges -> !privileges.isEmpty())
                .map(privileges -> String.join(", ", privileges))
                .toList();
    }

    /**
     * Splits each statement into one statement per account. A statement that fails for its second account has already
     * changed the first account, but is not logged.
     */
    private static String splitByAccount(String sql, boolean backslashEscapes) {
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
            copied = tokens.endOffset(verb, end);
        }
        return out.append(sql, copied, sql.length()).toString();
    }

    /**
     * Uses dynamic SQL to expand {@code CURRENT_USER} and {@code CURRENT_ROLE} in statements that grant or revoke
     * roles. The engine logs such a statement without the executing user, so appliers either stop or grant the role to
     * a new anonymous account without a password. {@code mariadb-dump --system=users} writes such a statement.
     */
    private static String expandCurrentUser(String sql, boolean backslashEscapes, UnaryOperator<String> toLiteral) {
        StatementTokens tokens = new StatementTokens(sql, backslashEscapes);
        StringBuilder out = new StringBuilder(sql.length());
        int copied = 0;
        for (int index = 0; index < tokens.size(); index++) {
            if (!(tokens.is(index, "GRANT") || tokens.is(index, "REVOKE")) || tokens.isSymbol(index - 1, '.')) {
                continue;
            }
            int end = tokens.endOfStatement(index);
            boolean usesCurrentUser =
                    tokens.contains(index, end, "CURRENT_USER") || tokens.contains(index, end, "CURRENT_ROLE");
            if (usesCurrentUser && !tokens.contains(index, end, "ON")) {
                out.append(sql, copied, tokens.get(index).begin()).append(toDynamicSql(tokens, index, end, toLiteral));
                copied = tokens.get(end - 1).end();
                TextTooLargeException.check(out);
            }
            index = end;
        }
        return out.append(sql, copied, sql.length()).toString();
    }

    private static String toDynamicSql(StatementTokens tokens, int begin, int end, UnaryOperator<String> toLiteral) {
        List<String> concatArguments = new ArrayList<>();
        int from = begin;
        for (int index = begin; index < end; index++) {
            if (tokens.is(index, "CURRENT_USER") || tokens.is(index, "CURRENT_ROLE")) {
                concatArguments.add(toLiteral.apply(tokens.text(from, index) + " "));
                concatArguments.add(tokens.is(index, "CURRENT_USER") ? ACCOUNT : ROLE);
                TextTooLargeException.check(concatArguments.size(), MAX_CONCAT_ARGUMENTS, "accounts");
                from = tokens.isSymbol(index + 1, '(') ? index + 3 : index + 1;
            }
        }
        concatArguments.add(toLiteral.apply(" " + tokens.text(from, end)));
        return "EXECUTE IMMEDIATE CONCAT(" + String.join(",", concatArguments) + ")";
    }

    private static String quoted(String name) {
        return "'`',REPLACE(" + name + ",'`','``'),'`'";
    }
}
