package io.shareddb.engine.history.changes;

import io.shareddb.log.history.TransactionRecord;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Decodes the transactions that one engine family has written to the log. A decoder needs no engine, so
 * witnesses have one too. Thread-safe; methods that take a transaction perform blocking file I/O.
 *
 * <p>Tables are named {@code database.table}. A key is the text of the primary key's values, joined with commas.
 */
public interface ChangeDecoder {

    /** Signals that a transaction has a format that this version does not support. */
    final class UnknownFormatException extends RuntimeException {
        private static final long serialVersionUID = 1;

        public UnknownFormatException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /**
     * Returns an overview of the transaction, after reading at most about {@code maxBytes} of it.
     *
     * @throws UnknownFormatException if a statement cannot be decoded
     */
    TransactionOverview overview(TransactionRecord transaction, long maxBytes);

    /**
     * Reads the whole transaction, and decodes at most the primary keys of its rows.
     *
     * @param wantsKeys receives the table of each batch of rows, and returns whether to decode their keys
     * @param keys receives the table and each key that a row had before or after a change
     */
    TransactionOverview scan(
            TransactionRecord transaction, Predicate<String> wantsKeys, BiConsumer<String, String> keys);

    /**
     * Returns the possible representations of a key that a user has entered, in the form that {@link #scan} reports.
     */
    List<String> keyRepresentations(String key);

    /**
     * Returns the row changes of the transaction in order.
     *
     * @param skip the number of changes to skip
     * @param limit the maximum number of changes to return
     * @param maxBytes the approximate heap limit for the result; fewer changes are returned if it is reached
     * @throws UnknownFormatException if the transaction cannot be decoded
     */
    List<RowChange> changes(TransactionRecord transaction, long skip, int limit, long maxBytes);

    /**
     * Returns the changes of one row in order.
     *
     * @param key the primary key as a user entered it; it may match the row before or after a change
     * @param maxBytes the approximate heap limit for the result; the first change is always returned
     */
    List<RowChange> changesOfRow(TransactionRecord transaction, String table, String key, long maxBytes);

    /** Returns names that a user has entered in the spelling of the log. Only a running engine can change them. */
    String storedNames(String tables);

    /** Describes the changes without any data, for example {@code UPDATE shop.orders, INSERT shop.log}. */
    String summarize(TransactionRecord transaction);

    /** Returns whether {@code table} belongs to a database that holds permissions or audit records. */
    boolean isSystemTable(String table);

    /** Returns whether {@code table} is a copy that a restore fills, and then renames or drops. */
    boolean isStagingTable(String table);

    /**
     * Creates the decoder for one reader of the change stream.
     *
     * @param tables a list such as {@code shop.orders,crm.*}; empty text selects all tables
     * @throws IllegalArgumentException if a name is malformed or belongs to a system database
     */
    ChangeStream openStream(String tables);
}
