package io.shareddb.api.compat;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;

/** What this node's log still holds. Thread-safe; methods read files. */
public interface LoggedTransactions {
    /**
     * From the oldest transaction to the newest, in milliseconds since 1970.
     *
     * @param first of the oldest
     * @param last of the newest
     */
    record Dates(
            @JsonProperty("min_timestamp") long first,
            @JsonProperty("max_timestamp") long last) {}

    /**
     * One transaction.
     *
     * @param query kinds of statements and tables: the log holds rows, not statements
     * @param timestamp when it was committed, milliseconds since 1970
     */
    record Entry(long seq, String query, long timestamp) {}

    /** Empty if the log holds none. */
    Optional<Dates> dates();

    /** Those from {@code startMillis} on and before {@code endMillis}, {@code most} at most, in order. */
    List<Entry> between(long startMillis, long endMillis, int most);
}
