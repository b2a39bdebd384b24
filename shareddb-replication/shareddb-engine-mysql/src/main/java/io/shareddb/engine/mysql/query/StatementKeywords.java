package io.shareddb.engine.mysql.query;

import io.shareddb.engine.mysql.sql.SqlTokens;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Distinguishes a mistyped statement from a write. A read-only session rejects both before they reach an engine. This
 * class only selects the error message; it never allows a statement. Stateless.
 */
final class StatementKeywords {
    /** The keywords that can start a MariaDB or MySQL statement. */
    private static final Set<String> LEADING_KEYWORDS = Set.of("""
            ALTER ANALYZE BACKUP BEGIN BINLOG CACHE CALL CASE CHANGE CHECK CHECKSUM CLONE COMMIT CREATE DEALLOCATE
            DECLARE DELETE DESC DESCRIBE DO DROP EXECUTE EXPLAIN FLUSH FOR GET GRANT HANDLER HELP IF IMPORT INSERT
            INSTALL KILL LOAD LOCK LOOP OPTIMIZE PREPARE PURGE RELEASE RENAME REPAIR REPEAT REPLACE RESET RESIGNAL
            RESTART REVOKE ROLLBACK SAVEPOINT SELECT SET SHOW SHUTDOWN SIGNAL START STOP TABLE TRUNCATE UNINSTALL
            UNLOCK UPDATE USE VALUES WHILE WITH XA""".split("\\s", -1));

    private StatementKeywords() {}

    /** Returns the first word of {@code sql}, ignoring comments, if that word cannot start a statement. */
    static Optional<String> unknownFirstWord(String sql) {
        SqlTokens tokens = new SqlTokens(sql, true);
        while (tokens.advanceWithComments() != SqlTokens.Kind.END) {
            if (tokens.opensExecutableComment()) {
                return Optional.empty(); // Engines execute such comments.
            }
            if (tokens.kind() == SqlTokens.Kind.COMMENT || tokens.isQuoted()) {
                continue;
            }
            for (int index = tokens.begin(); index < tokens.mark(); index++) {
                if (Character.isLetter(sql.charAt(index))) {
                    return Optional.of(wordAt(sql, index))
                            .filter(word -> !LEADING_KEYWORDS.contains(word.toUpperCase(Locale.ROOT)));
                }
            }
        }
        return Optional.empty();
    }

    private static String wordAt(String sql, int start) {
        int end = start;
        while (end < sql.length() && Character.isLetterOrDigit(sql.charAt(end))) {
            end++;
        }
        return sql.substring(start, end);
    }
}
