package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.catalog.Column;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.sql.Quoting;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Describes how to copy the column values of a table without loss. Values are exported and loaded in the engine's own
 * byte representation. This requires a session without result conversion ({@code character_set_results=NULL}) and a
 * file without a character set ({@code CHARACTER SET binary}).
 *
 * @param names the quoted column names; generated columns are omitted, but see {@link #GENERATED}
 * @param selectExpressions the expression that is selected for each column
 * @param loadExpressions the conversion for each column on load: an empty string for none, or an expression in which
 *     {@code ?} stands for the bytes
 * @param types the lower-case types from {@code information_schema.columns.data_type}
 */
public record Columns(
        List<String> names, List<String> selectExpressions, List<String> loadExpressions, List<String> types) {
    /**
     * The type of the placeholder in a table that has only generated columns. Its value is always the keyword
     * {@code DEFAULT}, so the rows are counted and copied like those of any other table.
     */
    public static final String GENERATED = "generated";

    /** Loads the bytes from the file unchanged. */
    private static final String LOAD_UNCHANGED = "";

    /** Loads the bytes as text. */
    private static final String LOAD_AS_TEXT = "CONVERT(? USING utf8mb4)";

    /** Returns the non-generated columns of {@code table}, plus the period columns if it is system-versioned. */
    public static Columns of(AdminSession session, TableName table) {
        Builder columns = new Builder();
        boolean hasPeriodColumns = false;
        String lastGeneratedName = "";
        for (Column column : Catalog.of(session).columns(table.database(), table.name())) {
            hasPeriodColumns |= column.isPeriod();
            if (column.isPeriod() || !column.isGenerated()) {
                columns.add(Quoting.identifier(column.name()), column.dataType());
                if (column.extra().contains("auto_increment")) { // A SET clause that omits it would renumber a 0.
                    columns.loadExpressions.set(columns.names.size() - 1, LOAD_AS_TEXT);
                }
            } else {
                lastGeneratedName = Quoting.identifier(column.name());
            }
        }
        if (table.isVersioned() && !hasPeriodColumns) {
            List.of("row_start", "row_end").forEach(hidden -> columns.add(hidden, "timestamp"));
        }
        if (columns.names.isEmpty() && !lastGeneratedName.isEmpty()) {
            columns.add(lastGeneratedName, GENERATED);
        }
        return columns.build();
    }

    /** Returns these columns with each JSON value selected as it prints after a load, such as 1.5 for 1.50. */
    public Columns withJsonAsLoaded() {
        List<String> expressions = new ArrayList<>(selectExpressions);
        for (int i = 0; i < names.size(); i++) {
            if (types.get(i).equals("json")) {
                expressions.set(i, "CAST(CAST(CAST(" + names.get(i) + " AS CHAR CHARSET utf8mb4) AS JSON) AS BINARY)");
            }
        }
        return new Columns(names, List.copyOf(expressions), loadExpressions, types);
    }

    /** Collects columns in order. Not thread-safe. */
    public static final class Builder {
        private final List<String> names = new ArrayList<>();
        private final List<String> selectExpressions = new ArrayList<>();
        private final List<String> loadExpressions = new ArrayList<>();
        private final List<String> types = new ArrayList<>();

        /**
         * Adds a column.
         *
         * @param name the name for use in SQL, quoted if necessary
         * @param dataType the type from {@code information_schema.columns}
         */
        public Builder add(String name, String dataType) {
            names.add(name);
            types.add(dataType.toLowerCase(Locale.ROOT));
            switch (dataType.toLowerCase(Locale.ROOT)) {
                case GENERATED -> addExpressions("'DEFAULT'", "DEFAULT");
                case "float" -> // The six displayed digits would lose precision.
                    addExpressions("CAST(CAST(" + name + " AS DOUBLE) AS BINARY)", LOAD_UNCHANGED);
                case "bit", "enum", "set" -> // Copied as numbers, because labels and bits are ambiguous.
                    addExpressions(
                            "CAST(CAST(" + name + " AS UNSIGNED) AS BINARY)", "CAST(" + LOAD_AS_TEXT + " AS UNSIGNED)");
                case "json" -> // MySQL's JSON type does not accept binary strings.
                    addExpressions("CAST(" + name + " AS BINARY)", LOAD_AS_TEXT);
                case "tinyint",
                        "smallint",
                        "mediumint",
                        "int",
                        "bigint",
                        "decimal",
                        "double",
                        "date",
                        "time",
                        "datetime",
                        "timestamp",
                        "year", // The types above are always sent as text.
                        "point",
                        "linestring",
                        "polygon",
                        "multipoint",
                        "multilinestring",
                        "multipolygon",
                        "geometry",
                        "geomcollection",
                        "geometrycollection", // Geometries are sent as SRID and WKB.
                        "char", // Strings are sent as raw bytes, because the session converts nothing.
                        "varchar",
                        "tinytext",
                        "text",
                        "mediumtext",
                        "longtext",
                        "binary",
                        "varbinary",
                        "tinyblob",
                        "blob",
                        "mediumblob",
                        "longblob" -> addExpressions(name, LOAD_UNCHANGED);
                default -> // Other types, including addresses and UUIDs, are cast to their binary form.
                    addExpressions("CAST(" + name + " AS BINARY)", LOAD_UNCHANGED);
            }
            return this;
        }

        private void addExpressions(String selectExpression, String loadExpression) {
            selectExpressions.add(selectExpression);
            loadExpressions.add(loadExpression);
        }

        public Columns build() {
            return new Columns(
                    List.copyOf(names),
                    List.copyOf(selectExpressions),
                    List.copyOf(loadExpressions),
                    List.copyOf(types));
        }
    }
}
