package io.shareddb.log.history;

import io.shareddb.log.LogEntry;
import io.shareddb.log.LogStart;
import io.shareddb.log.position.PositionCodec;
import io.shareddb.log.position.PositionCodecs;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The transaction history of a stopped node: the transactions in its log, and how many of them the node knew to be
 * committed. Not thread-safe.
 */
public final class OfflineHistory implements Consumer<LogEntry> {
    private final TransactionSequencer sequencer;
    private long committedIndex;
    private long committedSeq;

    /**
     * Creates a history that is positioned at {@code start}. The caller then passes the later entries to
     * {@link #accept}.
     *
     * @param directory the directory of the node's history
     * @param start the latest snapshot of the node's log
     */
    public OfflineHistory(Path directory, Collection<? extends PositionCodec> families, Optional<LogStart> start) {
        PositionCodecs codecs = new PositionCodecs(families);
        this.sequencer = start.map(
                        snapshot -> SnapshotMetadata.read(snapshot.payload().duplicate(), codecs))
                .orElseGet(() -> new TransactionSequencer(codecs));
        this.committedIndex = sequencer.nextIndex() - 1;
        this.committedSeq = sequencer.seq();
        try (CheckpointIndex index = CheckpointIndex.open(directory)) {
            index.findLast(checkpoint -> true, 0)
                    .filter(checkpoint -> checkpoint.nextIndex() - 1 > committedIndex)
                    .ifPresent(checkpoint -> {
                        committedIndex = checkpoint.nextIndex() - 1;
                        committedSeq = checkpoint.seq();
                    });
        }
    }

    @Override
    public void accept(LogEntry entry) {
        sequencer.apply(entry, transaction -> {});
    }

    /** Returns the sequence number of the last transaction in the log, whether or not it is committed. */
    public long seq() {
        return sequencer.seq();
    }

    /** Returns the capture time of transaction {@link #seq}, in milliseconds since 1970; 0 before the first. */
    public long timestampMillis() {
        return sequencer.commitPoint().timestampMillis();
    }

    /**
     * Returns the last transaction that the node recorded as committed. Later transactions may have been committed too.
     * The result exceeds {@link #seq} if the log has lost transactions.
     */
    public long committedSeq() {
        return committedSeq;
    }
}
