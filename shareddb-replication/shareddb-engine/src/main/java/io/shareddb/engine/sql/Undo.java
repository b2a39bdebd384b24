package io.shareddb.engine.sql;

import io.shareddb.engine.history.changes.TransactionOverview.TableCounts;
import io.shareddb.log.history.TransactionRecord;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Undoes the row changes of a committed transaction in a new transaction. Thread-safe. */
@FunctionalInterface
public interface Undo {
    /**
     * Executes or previews an undo. Blocks.
     *
     * @throws RefusedException if conflicts or other obstacles prevent the undo
     */
    Result run(Request request) throws SQLException;

    /**
     * The transaction to undo, and the connections to use.
     *
     * @param format the format description of the transaction's epoch
     * @param dryRun whether to find the conflicts without writing any data
     * @param session the caller's session, which may replay logged changes
     * @param catalog a connection whose account can see all table definitions
     */
    record Request(
            TransactionRecord transaction,
            ByteBuffer format,
            OnConflict onConflict,
            boolean dryRun,
            SqlSession session,
            Connection catalog) {}

    /** The policy for rows that were changed again after the transaction that is being undone. */
    enum OnConflict {
        /** Refuses the entire undo. */
        REFUSE,
        /** Keeps the conflicting rows and undoes the changes to all other rows. */
        KEEP,
        /** Undoes the changes to the conflicting rows too, which discards the later changes. */
        OVERWRITE;

        public static Optional<OnConflict> of(String text) {
            return Arrays.stream(values())
                    .filter(value -> value.name().toLowerCase(Locale.ROOT).equals(text))
                    .findFirst();
        }
    }

    /**
     * The result of an undo or of its preview.
     *
     * @param seq the sequence number up to which the transaction history contains the undo; null for a preview
     * @param allowed whether the undo can be executed
     * @param checks human-readable findings
     * @param rows the number of rows that the undo changes
     * @param tables the affected tables and their row counts
     * @param conflicts the first 100 conflicts
     * @param notes warnings about data that may not be restored; also included in the checks
     */
    record Result(
            @Nullable String seq,
            boolean allowed,
            List<Check> checks,
            long rows,
            List<TableCounts> tables,
            List<Conflict> conflicts,
            List<String> notes) {}

    /**
     * One finding about an undo.
     *
     * @param level {@code ok}, {@code warn} or {@code error}
     */
    record Check(String level, String text) {}

    /**
     * A row that no longer has the state in which the transaction left it.
     *
     * @param key the row's primary key
     * @param column the column that differs; null if the row was deleted or inserted again
     * @param old the value that the transaction left
     * @param current the current value
     */
    record Conflict(
            String table,
            String key,
            @Nullable String column,
            @Nullable String old,
            @Nullable String current) {}

    /** Signals that a transaction was not undone, or only in part. The message gives the reason. */
    final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final int conflicts;

        public RefusedException(String reason, int conflicts) {
            super(reason);
            this.conflicts = conflicts;
        }

        /** Returns the number of conflicts that prevent the undo, or 0 if there is another obstacle. */
        public int conflicts() {
            return conflicts;
        }
    }
}
