package io.shareddb.proxy.mysql.sql;

import java.util.regex.Pattern;

/**
 * Recognizes the statements with which a dump would replace the cluster's tokens, logouts and audit log. Loading them
 * would bring revoked tokens back and erase audit entries. Secrets belong to applications and are loaded. Stateless.
 */
public final class DumpedClusterTables {
    /** Is executed instead: it changes nothing and leaves a warning. */
    public static final String REPLACEMENT =
            "SIGNAL SQLSTATE '01000' SET MYSQL_ERRNO = 1290, MESSAGE_TEXT = 'Shared DB skipped"
                    + " the tables that the cluster manages itself: API tokens, logouts and the audit log'";

    private static final String DATABASE = "shareddb";
    private static final String DROP_DATABASE = "/*!40000 DROP DATABASE IF EXISTS `" + DATABASE + "`*/";

    /** As mariadb-dump and mysqldump write them. A table that is named with its database does not match. */
    private static final Pattern STATEMENT = Pattern.compile(
            "(?:DROP TABLE IF EXISTS|CREATE TABLE|LOCK TABLES|/\\*!40000 ALTER TABLE|(?:INSERT|REPLACE)[ A-Z]* INTO)"
                    + " `(?:tokens|logouts|requests|audit|audit_head|restore_steps)`(?!\\.)");

    private DumpedClusterTables() {}

    /** Whether {@code sql} is such a statement in a session whose default database is {@code database}. */
    public static boolean matches(String sql, String database) {
        return sql.equals(DROP_DATABASE)
                || (database.equals(DATABASE) && STATEMENT.matcher(sql).lookingAt());
    }
}
