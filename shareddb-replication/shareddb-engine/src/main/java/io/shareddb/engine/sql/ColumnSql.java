package io.shareddb.engine.sql;

import java.util.Optional;

/** The SQL expressions with which the data browser reads, compares and sorts one column. Immutable. */
public interface ColumnSql {
    /** Returns the quoted column name. */
    String quotedName();

    /** Returns the expression that equals the column's displayed value, which may be rounded. */
    String displayedValue();

    /** Returns a condition with one parameter, which is true if the value contains the text of that parameter. */
    String contains();

    /** Returns the expression to which {@code LIKE} applies. */
    default String text() {
        return quotedName();
    }

    /** Returns whether the engine converts a text parameter to the column's type, and rejects malformed text. */
    boolean parsesText();

    /** Returns whether the column's type is meant for long text, bytes or JSON. */
    boolean holdsLongValues();

    /** Returns the first {@code length} characters or bytes of the value. */
    String prefix(int length);

    /**
     * Returns two select expressions: the value, and its length in bytes. A value of more than {@code maxBytes} is cut
     * to {@code prefixLength} characters or bytes.
     */
    String valueAndLength(int maxBytes, int prefixLength);

    /** Returns whether different values can have the same Unicode text, such as {@code ?} for unmapped bytes. */
    default boolean mayLoseCharacters() {
        return false;
    }

    /**
     * Returns the value's Unicode text in a form that is compared byte by byte. Requires {@link #mayLoseCharacters}.
     */
    default String exactText() {
        return text();
    }

    /**
     * Returns a condition that holds if the value's Unicode text converts back to the same bytes. Requires {@link
     * #mayLoseCharacters}.
     */
    default String roundTripCondition() {
        return "TRUE";
    }

    /** Returns the term for {@code ORDER BY}. It must treat NULL as less than all other values. */
    String sortTerm(boolean descending);

    /** Returns whether comparisons of the column agree with its sort order, as keyset pagination requires. */
    boolean comparesAsSorted();

    /**
     * Returns the value in seconds since the Unix epoch if the column is an instant that is displayed in local time,
     * and otherwise empty. Local time is ambiguous when daylight saving time ends.
     */
    default Optional<String> epochSeconds() {
        return Optional.empty();
    }

    /**
     * Returns an approximate range condition that lets the engine use an index to find the rows after {@code seconds},
     * a value of {@link #epochSeconds}. Returns empty if there is no such condition.
     */
    default Optional<String> indexBound(long seconds, boolean descending) {
        return Optional.empty();
    }
}
