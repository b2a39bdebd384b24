package io.shareddb.engine.mysql.flavor.mariadb.ddl;

import io.shareddb.engine.mysql.sql.DefinitionText;
import io.shareddb.engine.mysql.sql.TextTooLargeException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * SQL expressions that tell what a table is like when they are evaluated.
 *
 * @param schema an expression for its database
 * @param name one for its name
 */
record TableFacts(String schema, String name) {
    /** In {@link #columns}: a column's name in backticks. */
    static final String QUOTED_COLUMN = "'`',REPLACE(column_name,'`','``'),'`'";

    private static final int MAX_NAME_BYTES = 1_000;

    /** @param database empty for the session's */
    static TableFacts of(String database, String name, boolean backslashEscapes) {
        TextTooLargeException.check(database.length() + (long) name.length(), MAX_NAME_BYTES, "bytes for a name");
        return new TableFacts(
                database.isEmpty() ? "DATABASE()" : SqlBlock.literal(database, backslashEscapes),
                SqlBlock.literal(name, backslashEscapes));
    }

    /** With an alias, because variables of a routine hide columns of the same name. */
    private String from(String view) {
        return " FROM information_schema." + view + " i WHERE i.table_schema=" + schema + " AND i.table_name=" + name;
    }

    /** {@code view} of {@code information_schema} has a row about it that meets {@code condition}. */
    String has(String view, String condition) {
        return "EXISTS (SELECT 1" + from(view) + " AND " + condition + ")";
    }

    /** Never true before 11.2. */
    String isTemporary() {
        return has("tables", "i.table_type='TEMPORARY'");
    }

    static String anyTemporary(List<DefinitionText.Rename> renames, boolean backslashEscapes) {
        return renames.stream()
                .map(rename ->
                        of(rename.database(), rename.name(), backslashEscapes).isTemporary())
                .collect(Collectors.joining(" OR ", "(", ")"));
    }

    String isPartitioned() {
        return has("partitions", "partition_name IS NOT NULL");
    }

    /** Its engine adds no column in place. */
    String isAlwaysCopied() {
        return has("tables", "engine<>'InnoDB'");
    }

    String isVersioned() {
        return has("tables", "table_type='SYSTEM VERSIONED'");
    }

    /** An index tells all rows apart. */
    String hasKey() {
        return has(
                "statistics",
                "non_unique=0 GROUP BY index_name"
                        + " HAVING index_name='PRIMARY' OR SUM(nullable='YES' OR sub_part IS NOT NULL OR index_type='HASH')=0");
    }

    /** Every engine reads the rows in the same order. */
    String isOrdered() {
        return "(" + has("tables", "engine='InnoDB'") + " AND " + hasKey() + ")";
    }

    /** The next {@code AUTO_INCREMENT}, or NULL. */
    String counter() {
        return "(SELECT MAX(auto_increment)" + from("tables") + ")";
    }

    String usesSequence() {
        return has("columns", "column_default LIKE '%nextval(%'");
    }

    /**
     * Never true for an account without the privilege {@code TRIGGER}.
     *
     * @param event a pattern for {@code LIKE}
     */
    String hasTrigger(String event) {
        return "EXISTS (SELECT 1 FROM information_schema.triggers WHERE event_object_schema=" + schema
                + " AND event_object_table=" + name + " AND event_manipulation LIKE '" + event + "')";
    }

    /** As a parent or as a child. */
    String hasForeignKey() {
        return "(" + has("key_column_usage", "referenced_table_name IS NOT NULL")
                + " OR EXISTS (SELECT 1 FROM information_schema.referential_constraints WHERE unique_constraint_schema="
                + schema + " AND referenced_table_name=" + name + "))";
    }

    /** {@code each} for the columns that are not generated and meet {@code condition}, with commas; NULL for none. */
    String columns(String each, String condition) {
        return "(SELECT GROUP_CONCAT(" + each + ")" + from("columns") + " AND is_generated='NEVER' AND " + condition
                + ")";
    }

    /** A column to partition by, which every unique key has to contain; NULL if there is none. */
    String partitionColumn() {
        return columns(
                QUOTED_COLUMN + " LIMIT 1",
                "data_type NOT REGEXP 'blob|text|json|geometry|point|linestring|polygon|vector'"
                        + " AND IFNULL(character_octet_length,0)<3000 AND NOT EXISTS (SELECT 1 FROM information_schema.statistics s"
                        + " WHERE s.table_schema=" + schema + " AND s.table_name=" + name + " AND s.non_unique=0"
                        + " GROUP BY s.index_name HAVING SUM(s.column_name=i.column_name AND s.sub_part IS NULL)=0)");
    }
}
