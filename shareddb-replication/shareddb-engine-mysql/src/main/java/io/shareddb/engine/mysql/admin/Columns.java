package io.shareddb.engine.mysql.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Describes how to copy the column values of a table without loss. Values are exported and loaded in the engine's own
 * byte representation. This requires a session without result conversion ({@code character_set_results=NULL}) and a
 * file without a character set ({@code CHARACTER SET binary}).
 *
 * @param names the quoted column names; generated columns are omitted, but see {@link #GENERATED}
 * @param expressions the expression that is selected for each column
 * @param loads the conversion for each column on load: an empty string for none, or an expression in which {@code ?}
 *     stands for the bytes
 * @param types the lower-case types from {@code information_schema.columns.data_type}
 */
public record Columns(List<String> names, List<String> expressions, List<String> loads, List<String> types) {
    /**
     * The type of the placeholder in a table that has only generated columns. Its value is always the keyword
     * {@code DEFAULT}, so the rows are counted and copied like those of any other table.
     */
    public static final String GENERATED = "generated";

    /** Loads the bytes from the file unchanged. */
    private static final String PLAIN = "";

    /** Loads the bytes as text. */
    private static final String TEXT = "CONVERT(? USING utf8mb4)";

    /** Returns the non-generated columns of {@code table}, plus the period columns if it is system-versioned. */
    public static Columns of(AdminSession session, TableName table) {
        Builder columns = new Builder();
        boolean periods = false;
        String generated = "";
        for (Map<String, @Nullable String> row :
                session.rows("SELECT column_name AS n, data_type AS t, generation_expression AS g FROM"
                        + " information_schema.columns WHERE table_schema=" + Quoting.string(table.database())
                        + " AND table_name=" + Quoting.string(table.name()) + " ORDER BY ordinal_position")) {
            String generation = AdminSession.text(row, "g");
            boolean period = generation.matches("(?i)ROW (START|END)");
            periods |= period;
            if (period || generation.isEmpty()) {
                columns.add(Quoting.name(AdminSession.text(row, "n")), AdminSession.text(row, "t"));
            } else {
                generated = Quoting.name(AdminSession.text(row, "n"));
            }
        }
        if (table.versioned() && !periods) {
            List.of("row_start", "row_end").forEach(hidden -> columns.add(hidden, "timestamp"));
        }
        if (columns.names.isEmpty() && !generated.isEmpty()) {
            columns.add(generated, GENERATED);
        }
        return columns.build();
    }

    /** Collects columns in order. Not thread-safe. */
    public static final class Builder {
        private final List<String> names = new ArrayList<>();
        private final List<String> expressions = new ArrayList<>();
        private final List<String> loads = new ArrayList<>();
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
                case GENERATED -> as("'DEFAULT'", "DEFAULT");
                case "float" -> // The six displayed digits would lose precision.
                    as("CAST(CAST(" + name + " AS DOUBLE) AS BINARY)", PLAIN);
                case "bit", "enum", "set" -> // Copied as numbers, because labels and bits are ambiguous.
                    as("CAST(CAST(" + name + " AS UNSIGNED) AS BINARY)", "CAST(" + TEXT + " AS UNSIGNED)");
                case "json" -> // MySQL's JSON type does not accept binary strings.
                    as("CAST(" + name + " AS BINARY)", TEXT);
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
                        "longblob" -> as(name, PLAIN);
                default -> // Other types, including addresses and UUIDs, are cast to their binary form.
                    as("CAST(" + name + " AS BINARY)", PLAIN);
            }
            return this;
        }

        private void as(String expression, String load) {
            expressions.add(expression);
            loads.add(load);
        }

        public Columns build() {
            return new Columns(List.copyOf(names), List.copyOf(expressions), List.copyOf(loads), List.copyOf(types));
        }
    }
}
