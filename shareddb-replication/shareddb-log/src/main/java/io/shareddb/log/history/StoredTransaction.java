package io.shareddb.log.history;

import io.shareddb.log.LogCorruptException;
import io.shareddb.log.LogCursor;
import io.shareddb.log.LogEntry;
import io.shareddb.log.RetainedLog;
import io.shareddb.log.position.TransactionId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Queue;

/**
 * A committed transaction in the history. If the transaction has several fragments, they are read from the log on
 * demand. Immutable.
 */
final class StoredTransaction implements TransactionRecord {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    private final RetainedLog log;
    private final LoggedTransaction transaction;

    StoredTransaction(RetainedLog log, LoggedTransaction transaction) {
        this.log = log;
        this.transaction = transaction;
    }

    @Override
    public long seq() {
        return transaction.seq();
    }

    @Override
    public long epoch() {
        return transaction.epoch();
    }

    @Override
    public TransactionId transactionId() {
        return transaction.transactionId();
    }

    @Override
    public long timestampMillis() {
        return transaction.timestampMillis();
    }

    @Override
    public long eventBytes() {
        return transaction.eventBytes();
    }

    @Override
    public Iterator<ByteBuffer> events() {
        Fragment onlyFragment = transaction.onlyFragment();
        return onlyFragment != null ? List.of(onlyFragment.events()).iterator() : new FragmentIterator();
    }

    /** Iterates over the fragments, and holds only those of one log entry in memory at a time. */
    private final class FragmentIterator implements Iterator<ByteBuffer> {
        private final Queue<Fragment> buffered = new ArrayDeque<>();
        private int nextEntry;

        @Override
        public boolean hasNext() {
            while (buffered.isEmpty() && nextEntry < transaction.entryIndexes().size()) {
                loadEntry(nextEntry++);
            }
            return !buffered.isEmpty();
        }

        @Override
        public ByteBuffer next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return buffered.remove().events();
        }

        private void loadEntry(int entryNumber) {
            long index = transaction.entryIndexes().get(entryNumber);
            if (!(LogPayload.read(readPayload(index)) instanceof Batch batch)) {
                throw new LogCorruptException("log entry " + index + " is not a batch");
            }
            List<Fragment> fragments = batch.fragments();
            for (int i = entryNumber == 0 ? firstFragmentIndex(fragments) : 0; i < fragments.size(); i++) {
                Fragment fragment = fragments.get(i);
                buffered.add(fragment);
                if (fragment.last()) {
                    break;
                }
            }
        }

        /**
         * Returns the index of the transaction's first fragment. The search runs backwards, because the engine resends
         * a transaction from its start after a broken connection.
         */
        private int firstFragmentIndex(List<Fragment> fragments) {
            for (int i = fragments.size() - 1; i >= 0; i--) {
                if (fragments.get(i).first()
                        && fragments
                                .get(i)
                                .transactionId()
                                .equals(transaction.transactionId().text())) {
                    return i;
                }
            }
            throw new LogCorruptException(
                    "log entry " + transaction.entryIndexes().get(0) + " does not begin transaction "
                            + transaction.transactionId().text());
        }

        private ByteBuffer readPayload(long index) {
            try (LogCursor cursor = log.read(index)) {
                LogEntry entry = cursor.next(READ_TIMEOUT);
                if (entry == null) {
                    throw new IllegalStateException("log entry " + index + " cannot be read");
                }
                return entry.payload();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while reading log entry " + index, e);
            }
        }
    }
}
