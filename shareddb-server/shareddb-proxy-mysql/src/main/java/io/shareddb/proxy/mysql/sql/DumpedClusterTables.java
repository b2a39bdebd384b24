package io.shareddb.proxy.mysql.sql;

import java.util.regex.Pattern;

/**
 * Recognizes the statements with which a dump would replace the cluster's tokens, logouts and audit log. Loading them
 * would restore revoked tokens and erase audit entries. Application secrets are loaded normally. Stateless.
 */
public final class DumpedClusterTables {
    /** The statement that is executed instead. It changes nothing and raises a warning. */
    public static final String REPLACEMENT =
            "SIGNAL SQLSTATE '01000' SET MYSQL_ERRNO = 1235, MESSAGE_TEXT = 'Shared DB skipped"
                    + " the tables that the cluster manages itself: API tokens, logouts and the audit log'";

    private static final String DATABASE = "shareddb";
    private static final String DROP_DATABASE = "/*!40000 DROP DATABASE IF EXISTS `" + DATABASE + "`*/";

    /** Matches the statements as mariadb-dump and mysqldump write them. A qualified table name does not match. */
    private static final Pattern STATEMENT = Pattern.compile(
            "(?:DROP TABLE IF EXISTS|CREATE TABLE|LOCK TABLES|/\\*!40000 ALTER TABLE|(?:INSERT|REPLACE)[ A-Z]* INTO)"
                    + " `(?:tokens|logouts|requests|audit|audit_head|restore_steps)`(?!\\.)");

    private DumpedClusterTables() {}

    /**
     * Returns whether {@code sql} would replace a cluster table in a session whose default database is
     * {@code database}.
     */
    public static boolean matches(String sql, String database) {
        return sql.equals(DROP_DATABASE)
                || (database.equals(DATABASE) && STATEMENT.matcher(sql).lookingAt());
    }
}
