package io.shareddb.api.admin.query;

import java.util.Locale;

/** How values of a column are written in JSON. */
public enum ColumnForm {
    /** A number up to 2^53 on either side, beyond that a string. */
    INTEGER,
    /** A string, so that no digit is lost. */
    DECIMAL,
    /** A number. */
    FLOAT,
    /** Its bits as an unsigned {@link #INTEGER}. */
    BIT,
    /** Base64. */
    BINARY,
    /** JSON text, as a string. */
    JSON,
    /** A string; dates and times as the engine writes them. */
    TEXT;

    /** Of a type as the engine writes it, for example {@code int(10) unsigned}. */
    public static ColumnForm of(String type) {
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

    /** Values of equal columns compare and sort as their text says, so that one can go on behind a row. */
    boolean isOrdered() {
        return this == INTEGER || this == DECIMAL || this == TEXT;
    }
}
