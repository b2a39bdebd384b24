package io.shareddb.engine.sql;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** The JSON representation of a column's values. */
public enum ColumnFormat {
    /** A number if its magnitude is at most 2^53, and otherwise a string. */
    INTEGER,
    /** A string, so that no digit is lost. */
    DECIMAL,
    /** A number, or one of the strings {@code NaN}, {@code Infinity} and {@code -Infinity}. */
    FLOAT,
    /** True or false. */
    BOOLEAN,
    /** The bits as an unsigned {@link #INTEGER}. */
    BIT,
    /** A Base64 string. */
    BINARY,
    /** JSON text, as a string. */
    JSON,
    /** A string. Dates and times use the engine's format. */
    TEXT;

    /** Returns the lowercase name that the API uses. */
    @JsonValue
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns whether the text of a value determines how it compares and sorts, as keyset pagination requires. */
    public boolean isOrdered() {
        return this == INTEGER || this == DECIMAL || this == TEXT || this == BINARY;
    }
}
