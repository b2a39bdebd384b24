package io.shareddb.log.archive;

import io.shareddb.log.LogEntry;
import io.shareddb.log.LogStart;
import io.shareddb.log.position.Families;
import io.shareddb.log.position.PositionCodec;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The transaction history of a stopped node: the transactions in its log, and how many of them the node knew to be
 * committed. Not thread-safe.
 */
public final class StoppedHistory implements Consumer<LogEntry> {
    private final History history;
    private long committedIndex;
    private long committedSeq;

    /**
     * Creates a history that is positioned at {@code start}. The caller then passes the later entries to
     * {@link #accept}.
     *
     * @param directory the directory of the node's archive
     * @param start the latest snapshot of the node's log
     */
    public StoppedHistory(Path directory, Collection<? extends PositionCodec> families, Optional<LogStart> start) {
        Families known = new Families(families);
        this.history = start.map(marker -> Marker.read(marker.payload().duplicate(), known))
                .orElseGet(() -> new History(known));
        this.committedIndex = history.nextIndex() - 1;
        this.committedSeq = history.seq();
        try (CheckpointIndex index = CheckpointIndex.open(directory)) {
            index.last(checkpoint -> true, 0)
                    .filter(checkpoint -> checkpoint.nextIndex() - 1 > committedIndex)
                    .ifPresent(checkpoint -> {
                        committedIndex = checkpoint.nextIndex() - 1;
                        committedSeq = checkpoint.seq();
                    });
        }
    }

    @Override
    public void accept(LogEntry entry) {
        history.apply(entry, transaction -> {});
    }

    /** Returns the sequence number of the last transaction in the log, whether or not it is committed. */
    public long seq() {
        return history.seq();
    }

    /**
     * Returns the last transaction that the node recorded as committed. Later transactions may have been committed too.
     * The result exceeds {@link #seq} if the log has lost transactions.
     */
    public long committedSeq() {
        return committedSeq;
    }
}
