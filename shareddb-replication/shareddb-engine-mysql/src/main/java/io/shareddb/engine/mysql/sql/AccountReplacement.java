package io.shareddb.engine.mysql.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Rewrites MariaDB's {@code CREATE OR REPLACE USER}. If the new credentials are invalid, the engine has already dropped
 * the account, and logs nothing (observed with 11.4.5). An error handler then logs the drop. Stateless.
 */
public final class AccountReplacement {
    /** Marks a rewritten statement, which a dump of a routine can bring back. */
    private static final String LABEL = "SHAREDDB_REPLACE";

    private AccountReplacement() {}

    public static String rewrite(String sql, boolean backslashEscapes) {
        StatementTokens tokens = new StatementTokens(sql, backslashEscapes);
        StringBuilder out = new StringBuilder(sql.length());
        int copied = 0;
        for (int verb = 0; verb < tokens.size(); verb++) {
            if (!isReplacement(tokens, verb) || tokens.is(verb - 3, LABEL)) {
                continue;
            }
            int end = tokens.endOfStatement(verb);
            List<String> accounts = accountsWithCredentials(tokens, verb + 4, end);
            if (!accounts.isEmpty()) {
                out.append(sql, copied, tokens.get(verb).begin());
                out.append("IF TRUE THEN BEGIN DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN ");
                accounts.forEach(account -> out.append(logDrop(account)));
                out.append("RESIGNAL; END; " + LABEL + ": BEGIN ");
                out.append(tokens.withoutComments(verb, end)).append("; END; END; END IF");
                copied = tokens.endOffset(verb, end);
                TextTooLargeException.check(out);
            }
            verb = end;
        }
        return out.append(sql, copied, sql.length()).toString();
    }

    /** {@code ALTER USER} without options changes nothing, and fails with 1396 if the account is missing. */
    private static String logDrop(String account) {
        return "BEGIN DECLARE EXIT HANDLER FOR 1396 DROP USER IF EXISTS %1$s; ALTER USER %1$s; END; "
                .formatted(account);
    }

    private static boolean isReplacement(StatementTokens tokens, int verb) {
        return tokens.is(verb, "CREATE")
                && tokens.is(verb + 1, "OR")
                && tokens.is(verb + 2, "REPLACE")
                && tokens.is(verb + 3, "USER")
                && !tokens.is(verb + 4, "IF"); // The engine refuses OR REPLACE with IF NOT EXISTS.
    }

    private static List<String> accountsWithCredentials(StatementTokens tokens, int from, int to) {
        List<String> accounts = new ArrayList<>();
        for (int item = from; item < to; item = tokens.endOfItem(item) + 1) {
            int end = Math.min(to, tokens.endOfItem(item));
            int credentials = tokens.find(item + 1, end, Set.of("IDENTIFIED"));
            if (credentials < end) {
                accounts.add(tokens.withoutComments(item, credentials));
            }
        }
        return accounts;
    }
}
