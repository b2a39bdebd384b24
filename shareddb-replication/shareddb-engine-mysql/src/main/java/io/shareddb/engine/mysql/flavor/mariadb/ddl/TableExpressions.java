package io.shareddb.engine.mysql.flavor.mariadb.ddl;

import io.shareddb.engine.mysql.sql.DdlParser;
import io.shareddb.engine.mysql.sql.TextTooLargeException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Builds SQL expressions that inspect a table at the time when they are evaluated.
 *
 * @param schema an SQL expression for the database name
 * @param name an SQL expression for the table name
 */
record TableExpressions(String schema, String name) {
    /** The column name in backticks, for use with {@link #columnList}. */
    static final String QUOTED_COLUMN = "'`',REPLACE(column_name,'`','``'),'`'";

    private static final int MAX_NAME_BYTES = 1_000;

    /**
     * Creates the expressions for the named table.
     *
     * @param database the database name, or empty for the session's default database
     */
    static TableExpressions of(String database, String name, boolean backslashEscapes) {
        TextTooLargeException.check(database.length() + (long) name.length(), MAX_NAME_BYTES, "bytes for a name");
        return new TableExpressions(
                database.isEmpty() ? "DATABASE()" : SqlBlock.literal(database, backslashEscapes),
                SqlBlock.literal(name, backslashEscapes));
    }

    /**
     * Returns the {@code FROM} and {@code WHERE} clauses for this table. The view needs an alias, because routine
     * variables shadow columns of the same name.
     */
    private String fromClause(String view) {
        return " FROM information_schema." + view + " i WHERE i.table_schema=" + schema + " AND i.table_name=" + name;
    }

    /**
     * Returns a condition that is true if {@code view} in {@code information_schema} has a row for this table that
     * meets {@code condition}.
     */
    String has(String view, String condition) {
        return "EXISTS (SELECT 1" + fromClause(view) + " AND " + condition + ")";
    }

    /** Returns a condition that is true for a temporary table. It is never true before MariaDB 11.2. */
    String isTemporary() {
        return has("tables", "i.table_type='TEMPORARY'");
    }

    static String anyTemporary(List<DdlParser.Rename> renames, boolean backslashEscapes) {
        return renames.stream()
                .map(rename ->
                        of(rename.database(), rename.name(), backslashEscapes).isTemporary())
                .collect(Collectors.joining(" OR ", "(", ")"));
    }

    String isPartitioned() {
        return has("partitions", "partition_name IS NOT NULL");
    }

    /** Returns a condition that is true if the storage engine cannot add a column in place. */
    String isAlwaysCopied() {
        return has("tables", "engine<>'InnoDB'");
    }

    String isVersioned() {
        return has("tables", "table_type='SYSTEM VERSIONED'");
    }

    /** Returns a condition that is true if an index uniquely identifies every row. */
    String hasUniqueKey() {
        return has(
                "statistics",
                "non_unique=0 GROUP BY index_name"
                        + " HAVING index_name='PRIMARY' OR SUM(nullable='YES' OR sub_part IS NOT NULL OR"
                        + " index_type='HASH')=0");
    }

    /** Returns a condition that is true if every engine reads the rows in the same order. */
    String isOrdered() {
        return "(" + has("tables", "engine='InnoDB'") + " AND " + hasUniqueKey() + ")";
    }

    /** Returns an expression for the next {@code AUTO_INCREMENT} value, which is NULL if the table has none. */
    String nextAutoIncrement() {
        return "(SELECT MAX(auto_increment)" + fromClause("tables") + ")";
    }

    String usesSequence() {
        return has("columns", "column_default LIKE '%nextval(%'");
    }

    /**
     * Returns a condition that is true if the table has a matching trigger. It is never true for an account without the
     * {@code TRIGGER} privilege.
     *
     * @param event a {@code LIKE} pattern for the trigger event
     */
    String hasTrigger(String event) {
        return "EXISTS (SELECT 1 FROM information_schema.triggers WHERE event_object_schema=" + schema
                + " AND event_object_table=" + name + " AND event_manipulation LIKE '" + event + "')";
    }

    /** Returns a condition that is true if the table is the parent or the child of a foreign key. */
    String hasForeignKey() {
        return "(" + has("key_column_usage", "referenced_table_name IS NOT NULL")
                + " OR EXISTS (SELECT 1 FROM information_schema.referential_constraints WHERE unique_constraint_schema="
                + schema + " AND referenced_table_name=" + name + "))";
    }

    /**
     * Returns an expression that evaluates {@code expression} for the non-generated columns that meet {@code
     * condition}, and joins the results with commas. Its value is NULL if no column matches.
     */
    String columnList(String expression, String condition) {
        return "(SELECT GROUP_CONCAT(" + expression + ")" + fromClause("columns") + " AND is_generated='NEVER' AND "
                + condition + ")";
    }

    /**
     * Returns an expression for a column to partition by, which must be part of every unique key. Its value is NULL if
     * there is no such column.
     */
    String partitionColumn() {
        return columnList(
                QUOTED_COLUMN + " LIMIT 1",
                "data_type NOT REGEXP 'blob|text|json|geometry|point|linestring|polygon|vector'"
                        + " AND IFNULL(character_octet_length,0)<3000 AND NOT EXISTS (SELECT 1 FROM"
                        + " information_schema.statistics s"
                        + " WHERE s.table_schema=" + schema + " AND s.table_name=" + name + " AND s.non_unique=0"
                        + " GROUP BY s.index_name HAVING SUM(s.column_name=i.column_name AND s.sub_part IS NULL)=0)");
    }
}
