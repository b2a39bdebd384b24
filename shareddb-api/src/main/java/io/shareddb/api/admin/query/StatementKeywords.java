package io.shareddb.api.admin.query;

import io.shareddb.engine.mysql.sql.SqlTokens;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Tells a typing error from a write. A read-only session refuses both before an engine sees them. This class only
 * chooses the message; it never lets a statement through. Stateless.
 */
final class StatementKeywords {
    /** What statements of MariaDB and MySQL begin with. */
    private static final Set<String> FIRST = Set.of("""
            ALTER ANALYZE BACKUP BEGIN BINLOG CACHE CALL CASE CHANGE CHECK CHECKSUM CLONE COMMIT CREATE DEALLOCATE
            DECLARE DELETE DESC DESCRIBE DO DROP EXECUTE EXPLAIN FLUSH FOR GET GRANT HANDLER HELP IF IMPORT INSERT
            INSTALL KILL LOAD LOCK LOOP OPTIMIZE PREPARE PURGE RELEASE RENAME REPAIR REPEAT REPLACE RESET RESIGNAL
            RESTART REVOKE ROLLBACK SAVEPOINT SELECT SET SHOW SHUTDOWN SIGNAL START STOP TABLE TRUNCATE UNINSTALL
            UNLOCK UPDATE USE VALUES WHILE WITH XA""".split("\\s", -1));

    private StatementKeywords() {}

    /** The first word of {@code sql}, behind comments, if no statement begins with it. */
    static Optional<String> unknownFirstWord(String sql) {
        SqlTokens tokens = new SqlTokens(sql, true);
        while (tokens.advanceWithComments() != SqlTokens.Kind.END) {
            if (tokens.opensExecutableComment()) {
                return Optional.empty(); // engines execute such comments
            }
            if (tokens.kind() == SqlTokens.Kind.COMMENT || tokens.isQuoted()) {
                continue;
            }
            for (int at = tokens.begin(); at < tokens.mark(); at++) {
                if (Character.isLetter(sql.charAt(at))) {
                    return Optional.of(wordAt(sql, at)).filter(word -> !FIRST.contains(word.toUpperCase(Locale.ROOT)));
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
