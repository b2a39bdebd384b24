package io.shareddb.replication.engine.mariadb;

import io.shareddb.replication.engine.parser.DynamicSql;

/**
 * Makes the engine itself look at statements that are put together where no proxy sees them: in routines, events and
 * blocks. An {@code ALTER TABLE} that would leave other rows on each node is replaced by an error. The check is plain
 * SQL, so a dump of such a routine works on any MariaDB. Stateless.
 */
final class DynamicSqlGuard {
    private static final String MESSAGE =
            "Shared DB cannot replicate this ALTER TABLE from dynamic SQL; send it as a statement of its own";
    private static final String REFUSAL =
            "SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO=1290, MESSAGE_TEXT='" + MESSAGE + "'";

    private DynamicSqlGuard() {}

    /** {@code sql} with a check around each expression that needs one and has none yet. */
    static String addTo(String sql, boolean backslashEscapes) {
        StringBuilder out = new StringBuilder(sql.length());
        int from = 0;
        for (DynamicSql.Source source : DynamicSql.unknownSources(sql, backslashEscapes)) {
            String expression = sql.substring(source.begin(), source.end());
            if (!expression.contains(MESSAGE)) {
                out.append(sql, from, source.begin()).append(checked(expression, backslashEscapes));
                from = source.end();
            }
        }
        return out.append(sql, from, sql.length()).toString();
    }

    /** The first condition spares long statements of other kinds the second one. */
    private static String checked(String expression, boolean backslashEscapes) {
        String bytes = "CAST(" + expression + " AS BINARY)";
        return "IF(" + bytes + " REGEXP " + ExactAlter.literal("(?i)ALTER\\s", backslashEscapes)
                + " AND REGEXP_REPLACE(" + bytes + ", " + ExactAlter.literal(DynamicSql.QUOTED, backslashEscapes)
                + ", ' x ') REGEXP " + ExactAlter.literal(DynamicSql.OPEN_ALTER, backslashEscapes)
                + ", " + ExactAlter.literal(REFUSAL, backslashEscapes) + ", " + expression + ")";
    }
}
