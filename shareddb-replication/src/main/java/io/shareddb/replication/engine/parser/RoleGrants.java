package io.shareddb.replication.engine.parser;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Spells out {@code CURRENT_USER} and {@code CURRENT_ROLE} where roles are granted or revoked. MariaDB logs such a
 * statement without who executed it (seen with 11.4.5), so appliers stop, or give the role to a new anonymous account
 * without a password. {@code mariadb-dump --system=users} writes one. Stateless.
 */
public final class RoleGrants {
    private static final HintScanner HINTS = new HintScanner(List.of("current_user", "current_role"));
    private static final String HOST = "SUBSTRING_INDEX(CURRENT_USER(),'@',-1)";
    private static final String USER = "LEFT(CURRENT_USER(),CHAR_LENGTH(CURRENT_USER())-CHAR_LENGTH(" + HOST + ")-1)";
    private static final String ACCOUNT = quoted(USER) + ",'@'," + quoted(HOST);
    private static final String ROLE = quoted("IFNULL(CURRENT_ROLE(),'NONE')");

    private RoleGrants() {}

    /** Cheap; false for a text that {@link #withNames} surely leaves as it is. */
    public static boolean mayBeIn(CharSequence sql) {
        return HINTS.occursIn(sql);
    }

    /**
     * {@code sql} with dynamic SQL in place of each such statement, also in the bodies of routines. The engine logs
     * the text that results.
     *
     * @param literal makes a string literal of a text
     */
    public static String withNames(String sql, boolean backslashEscapes, UnaryOperator<String> literal) {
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
