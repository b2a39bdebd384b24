package io.shareddb.engine.sql;

import java.util.Locale;

/**
 * The JSON representation of a column's values. Clients of the API derive it from the column's type name, so every
 * family reports numbers and bytes under the names that {@link #of} knows.
 */
public enum ColumnFormat {
    /** A number if its magnitude is at most 2^53, and otherwise a string. */
    INTEGER,
    /** A string, so that no digit is lost. */
    DECIMAL,
    /** A number. */
    FLOAT,
    /** The bits as an unsigned {@link #INTEGER}. */
    BIT,
    /** A Base64 string. */
    BINARY,
    /** JSON text, as a string. */
    JSON,
    /** A string. Dates and times use the engine's format. */
    TEXT;

    /** Returns the representation for an engine type such as {@code int(10) unsigned}. */
    public static ColumnFormat of(String type) {
        String name = type.toLowerCase(Locale.ROOT);
        int end = 0;
        while (end < name.length() && name.charAt(end) >= 'a' && name.charAt(end) <= 'z') {
            end++;
        }
        return switch (name.substring(0, end)) {
            case "tinyint", "smallint", "mediumint", "int", "integer", "bigint", "year" -> INTEGER;
            case "decimal", "numeric" -> DECIMAL;
            case "float", "double", "real" -> FLOAT;
            case "bit" -> BIT;
            case "json" -> JSON;
            case "binary",
                    "varbinary",
                    "tinyblob",
                    "blob",
                    "mediumblob",
                    "longblob",
                    "vector",
                    "geometry",
                    "point",
                    "linestring",
                    "polygon",
                    "multipoint",
                    "multilinestring",
                    "multipolygon",
                    "geometrycollection",
                    "geomcollection" -> BINARY;
            default -> TEXT;
        };
    }

    /** Returns whether the text of a value determines how it compares and sorts, as keyset pagination requires. */
    public boolean isOrdered() {
        return this == INTEGER || this == DECIMAL || this == TEXT || this == BINARY;
    }
}
