package io.shareddb.api.compat;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;

/** The transaction history in this node's log. Thread-safe; methods read files. */
public interface LoggedTransactions {
    /**
     * The time range of the history, in milliseconds since the Unix epoch.
     *
     * @param first the time of the oldest transaction
     * @param last the time of the newest transaction
     */
    record DateRange(
            @JsonProperty("min_timestamp") long first,
            @JsonProperty("max_timestamp") long last) {}

    /**
     * One transaction.
     *
     * @param query a summary of the statement types and tables; the log holds rows, not statements
     * @param timestamp the commit time, in milliseconds since the Unix epoch
     */
    record Entry(long seq, String query, long timestamp) {}

    /** Returns the time range of the history, or empty if the log holds no transactions. */
    Optional<DateRange> dateRange();

    /**
     * Returns up to {@code limit} transactions in order, from {@code startMillis} (inclusive) to {@code endMillis}
     * (exclusive).
     */
    List<Entry> between(long startMillis, long endMillis, int limit);
}
