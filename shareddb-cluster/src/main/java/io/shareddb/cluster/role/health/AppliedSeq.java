package io.shareddb.cluster.role.health;

import io.shareddb.log.history.CommitPoint;
import io.shareddb.log.history.PositionResolution;
import io.shareddb.log.history.ReadableHistory;
import io.shareddb.log.history.TransactionCursor;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.log.position.EnginePosition;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Converts an engine's position to a sequence number and a lag, and caches the last result. Reads history files. Not
 * thread-safe.
 */
public final class AppliedSeq {
    /**
     * The replication progress of an engine.
     *
     * @param seq the sequence number of the last transaction that the engine holds
     * @param lagSeconds how long the next transaction has been waiting, or 0 if there is none
     */
    public record Progress(long seq, double lagSeconds) {
        static final Progress NONE = new Progress(0, 0);
    }

    private final ReadableHistory history;
    private @Nullable String lastPosition;
    private long lastSeq;
    private long waitingSeq; // The transaction whose timestamp is cached.
    private long waitingSinceMillis;
    private long newestSeq;
    private long newestSeenMillis;

    AppliedSeq(ReadableHistory history) {
        this.history = history;
    }

    /**
     * Returns the progress at {@code position}. If the history does not contain that position, the last known sequence
     * number is used. The time is monotonic, so the lag does not depend on the skew between this node and the leader.
     */
    Progress progressAt(EnginePosition position, long nowMillis) throws InterruptedException {
        CommitPoint committed = history.committed();
        if (position.equals(committed.position())) {
            lastPosition = position.text();
            lastSeq = committed.seq();
            return new Progress(lastSeq, 0);
        }
        if (!position.text().equals(lastPosition)) {
            PositionResolution resolution = history.resolve(position);
            if (!resolution.diverged()) {
                lastPosition = position.text();
                lastSeq = resolution.nextSeq() - 1;
            }
        }
        return new Progress(lastSeq, lagSeconds(committed, nowMillis));
    }

    private double lagSeconds(CommitPoint committed, long nowMillis) throws InterruptedException {
        if (lastSeq >= committed.seq()) {
            return 0;
        }
        if (committed.seq() != newestSeq) {
            newestSeq = committed.seq();
            newestSeenMillis = nowMillis;
        }
        long next = lastSeq + 1;
        if (next != waitingSeq) {
            try (TransactionCursor cursor = history.read(next)) {
                TransactionRecord record = cursor.next(Duration.ZERO);
                long backlogMillis = record == null ? 0 : committed.timestampMillis() - record.timestampMillis();
                waitingSinceMillis = newestSeenMillis - Math.max(0, backlogMillis);
            } catch (IllegalStateException e) { // Retention has dropped the transaction.
                waitingSinceMillis = newestSeenMillis;
            }
            waitingSeq = next;
        }
        return Math.max(0, nowMillis - waitingSinceMillis) / 1000.0;
    }
}
