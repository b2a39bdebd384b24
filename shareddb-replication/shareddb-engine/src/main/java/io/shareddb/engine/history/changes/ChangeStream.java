package io.shareddb.engine.history.changes;

import io.shareddb.log.history.TransactionRecord;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decodes transactions of any size for one reader, within a bounded share of the heap. Not thread-safe. */
public interface ChangeStream {
    /** The name of a table. */
    record Table(String database, String name) {}

    /** A column, with the name of its type in the engine's dialect. */
    record Column(String name, String type) {}

    /** Receives the changes of a transaction, in order. */
    interface Listener {
        /**
         * Receives the definition of a table before its first row, and again whenever it may have changed.
         *
         * @param key the names of the primary key's columns
         */
        void onSchema(Table table, List<Column> columns, List<String> key) throws IOException;

        /**
         * Receives a changed row. The maps contain the logged columns in order, with the values that {@link RowChange}
         * describes.
         *
         * @param before the old values; null for an insert
         * @param after the new values; null for a delete
         */
        void onRow(
                Table table,
                @Nullable Map<String, @Nullable Object> before,
                @Nullable Map<String, @Nullable Object> after)
                throws IOException;

        /** Receives a statement that was logged as text, without its passwords. */
        void onStatement(String database, String sql) throws IOException;

        /** Called for changes that cannot be decoded. {@code table} is null if the table is unknown. */
        void onOmitted(@Nullable Table table, String reason) throws IOException;
    }

    /**
     * Passes the selected changes of {@code transaction} to {@code listener}. Performs file I/O.
     *
     * @return whether the transaction only prepares its changes for the second phase of a two-phase commit
     */
    boolean decode(TransactionRecord transaction, Listener listener) throws IOException, InterruptedException;
}
