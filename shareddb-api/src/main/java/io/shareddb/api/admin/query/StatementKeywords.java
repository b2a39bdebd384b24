package io.shareddb.api.admin.query;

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
        int start = 0;
        while (start < sql.length() && !Character.isLetter(sql.charAt(start))) {
            if (sql.startsWith("/*!", start) || sql.startsWith("/*M!", start)) {
                return Optional.empty(); // engines execute such comments
            }
            start = Math.max(start + 1, NamedParameters.endOfLiteral(sql, start));
        }
        int end = start;
        while (end < sql.length() && Character.isLetterOrDigit(sql.charAt(end))) {
            end++;
        }
        return Optional.of(sql.substring(start, end))
                .filter(word -> !word.isEmpty() && !FIRST.contains(word.toUpperCase(Locale.ROOT)));
    }
}
