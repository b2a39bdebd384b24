package io.shareddb.log.history;

import io.shareddb.log.LeadershipListener;
import io.shareddb.log.LogCorruptException;
import io.shareddb.log.LogEntry;
import io.shareddb.log.LogListener;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.ReadDemand;
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.RetainedLog;
import io.shareddb.log.history.encoding.EventCompression;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.InitialPosition;
import io.shareddb.log.position.LogMark;
import io.shareddb.log.position.PositionCodec;
import io.shareddb.log.position.PositionCodecs;
import io.shareddb.log.position.TransactionId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transaction history in a {@link ReplicatedLog}. This class numbers transactions as they commit, and indexes them
 * for later lookups. Pass it to {@link ReplicatedLog#start}.
 *
 * <p>Thread-safe. Only the log thread may call the methods of {@link LogListener}. Lookups run on the caller's thread
 * and read files.
 */
public final class LogHistory implements ReadableHistory, LogListener, AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(LogHistory.class);
    private static final long RECENT_COMMIT_WAIT_MILLIS = 500;
    private static final int CHECKPOINT_INTERVAL_TRANSACTIONS = 512;
    private static final long CHECKPOINT_INTERVAL_BYTES = 2 << 20;

    private final RetainedLog log;
    private final LeadershipListener listener;
    private final PositionCodecs codecs;
    private final CheckpointIndex index;
    private final HistoryLookup lookup;
    private final Expediter expediter;
    private final CommitWaiters commitWaiters = new CommitWaiters();
    private final ThresholdWaiters seqWaiters = new ThresholdWaiters();
    private final ThresholdWaiters indexWaiters = new ThresholdWaiters();

    /** Accessed only by the log thread. */
    private TransactionSequencer sequencer;

    /** The transactions of the entry that is being applied. */
    private final List<TransactionId> entryIds = new ArrayList<>();

    private long transactionsSinceCheckpoint;
    private long bytesSinceCheckpoint;

    private final List<CommitObserver> observers = new CopyOnWriteArrayList<>();
    private final List<Runnable> commitListeners = new CopyOnWriteArrayList<>();

    private volatile @Nullable EntryObserver entryObserver;
    private volatile CommitPoint committed;

    private volatile OpenEpoch openEpoch = OpenEpoch.NONE;
    private volatile boolean leading;
    private volatile boolean failed;

    /**
     * The state of the open epoch.
     *
     * @param epoch the open epoch, or 0 if there is none
     * @param generation the generation of that epoch
     * @param batchCount the number of batches that were accepted in this generation
     * @param base the position at which the epoch opened
     */
    record OpenEpoch(long epoch, long generation, long batchCount, EnginePosition base) {
        static final OpenEpoch NONE = new OpenEpoch(0, 0, 0, InitialPosition.POSITION);
    }

    /**
     * Opens or creates the index in {@code directory}.
     *
     * @param codecs the codecs of the engine families that may write in this cluster
     * @param log the log, which must not be started yet
     */
    public LogHistory(
            Path directory, Collection<? extends PositionCodec> codecs, RetainedLog log, LeadershipListener listener) {
        EventCompression.load();
        this.log = log;
        this.listener = listener;
        this.codecs = new PositionCodecs(codecs);
        this.index = CheckpointIndex.open(directory);
        this.lookup = new HistoryLookup(log, index, this.codecs);
        this.expediter = new Expediter(log::expedite);
        this.sequencer = new TransactionSequencer(this.codecs);
        this.committed = sequencer.commitPoint();
    }

    // ---- Log thread

    @Override
    public void onAppended(LogEntry entry) {
        EntryObserver observer = entryObserver;
        if (observer == null) {
            return;
        }
        long index = entry.position().index();
        ByteBuffer payload = entry.payload();
        if (!payload.hasRemaining()) {
            observer.onFragments(index, List.of());
        } else if (!(LogPayload.read(payload) instanceof Batch batch)) {
            observer.onEpoch(index);
        } else if (batch.isNote()) {
            observer.onNote(index, batch.fragments().get(0).events());
        } else {
            observer.onFragments(index, batch.fragments());
        }
    }

    @Override
    public void onCommitted(LogEntry entry) {
        if (failed || entry.position().index() < sequencer.nextIndex()) {
            return;
        }
        try {
            apply(entry);
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    void apply(LogEntry entry) {
        long epochBefore = sequencer.epoch();
        long generationBefore = sequencer.generation();
        sequencer.apply(entry, transaction -> {
            transactionsSinceCheckpoint++;
            bytesSinceCheckpoint += transaction.eventBytes();
            entryIds.add(transaction.transactionId());
            notifyObservers(transaction);
        });
        boolean epochOpened = sequencer.epoch() != epochBefore || sequencer.generation() != generationBefore;
        publish(epochOpened);
        // Notify waiters only after publishing, so that they can see their commit.
        long seq = sequencer.seq() - entryIds.size();
        for (TransactionId transactionId : entryIds) {
            commitWaiters.onCommitted(transactionId, ++seq);
        }
        entryIds.clear();
        if (epochOpened
                || transactionsSinceCheckpoint >= CHECKPOINT_INTERVAL_TRANSACTIONS
                || bytesSinceCheckpoint >= CHECKPOINT_INTERVAL_BYTES) {
            writeCheckpoint();
        }
        if (epochOpened && sequencer.epoch() != epochBefore) {
            commitWaiters.abortAll();
        }
    }

    private void notifyObservers(LoggedTransaction transaction) {
        commitListeners.forEach(Runnable::run);
        if (observers.isEmpty()) {
            return;
        }
        Fragment onlyFragment = transaction.onlyFragment();
        ByteBuffer events = onlyFragment == null ? null : onlyFragment.events(); // This call decompresses the events.
        for (CommitObserver observer : observers) {
            observer.onCommitted(transaction.seq(), events == null ? null : events.duplicate());
        }
    }

    private void publish(boolean epochOpened) {
        EnginePosition base = epochOpened ? sequencer.position() : openEpoch.base();
        EpochHeader header = sequencer.header();
        if (epochOpened && header != null) {
            cacheHeader(header); // Cache the header now, because a checkpoint may not be possible at this entry.
        }
        openEpoch = new OpenEpoch(sequencer.epoch(), sequencer.generation(), sequencer.nextBatch() - 1, base);
        EntryObserver observer = entryObserver;
        if (observer != null) {
            observer.onCommitted(sequencer.nextIndex() - 1, sequencer.seq());
        }
        committed = sequencer.commitPoint();
        seqWaiters.advanceTo(sequencer.seq());
        indexWaiters.advanceTo(sequencer.nextIndex() - 1);
    }

    private void writeCheckpoint() {
        if (sequencer.partialTransaction() == null) {
            index.add(sequencer.checkpoint(), sequencer.header());
            transactionsSinceCheckpoint = 0;
            bytesSinceCheckpoint = 0;
        }
    }

    private void fail(RuntimeException cause) {
        failed = true;
        logger.error("history stopped before log entry {}", sequencer.nextIndex(), cause);
        commitWaiters.abortAll();
        // This is not disk corruption: the entry was read intact, so all other nodes have the same bytes.
        listener.onFatal(new IllegalStateException(
                "log entry " + sequencer.nextIndex() + " cannot be applied: " + cause.getMessage(), cause));
    }

    @Override
    public ByteBuffer takeSnapshot() {
        if (failed) {
            throw new IllegalStateException("history stopped before log entry " + sequencer.nextIndex());
        }
        return SnapshotMetadata.write(sequencer);
    }

    @Override
    public void onSnapshot(Position position, ByteBuffer metadata, long firstIndex) {
        TransactionSequencer restored = SnapshotMetadata.read(metadata, codecs);
        if (restored.nextIndex() != position.index() + 1) {
            throw new IllegalArgumentException(
                    "snapshot of log entry " + (restored.nextIndex() - 1) + " (expected: " + position.index() + ")");
        }
        sequencer = restored;
        if (sequencer.partialTransaction() != null) {
            // A reader cannot start within a transaction. Force a checkpoint as soon as it ends.
            transactionsSinceCheckpoint = CHECKPOINT_INTERVAL_TRANSACTIONS;
        }
        writeCheckpoint();
        index.removeBefore(firstIndex);
        index.force();
        publish(true);
    }

    @Override
    public void onLeader(long term) {
        leading = true;
        listener.onLeader(term);
    }

    @Override
    public void onNotLeader(long term) {
        leading = false;
        commitWaiters.abortAll();
        listener.onNotLeader(term);
    }

    @Override
    public void onLeaderChanged(Optional<NodeId> leader, long term) {
        listener.onLeaderChanged(leader, term);
    }

    @Override
    public void onReseedRequired(long firstAvailable) {
        listener.onReseedRequired(firstAvailable);
    }

    @Override
    public void onDamaged(LogCorruptException cause) {
        listener.onDamaged(cause);
    }

    @Override
    public void onFatal(Throwable cause) {
        failed = true;
        commitWaiters.abortAll();
        listener.onFatal(cause);
    }

    // ---- Any thread

    /**
     * Returns the latest position that is known to be committed. Before the log has started, this is the position of
     * the last checkpoint. Does not read files.
     *
     * @param codec the codec of this node's engine
     */
    public EnginePosition knownPosition(PositionCodec codec) {
        CommitPoint current = committed;
        if (current.epoch() != 0) {
            return codec.parsePosition(current.position().text());
        }
        return index.findLast(checkpoint -> checkpoint.epoch() != 0, 0)
                .map(checkpoint -> codec.parsePosition(checkpoint.position()))
                .orElseGet(() -> codec.parsePosition(""));
    }

    @Override
    public CommitPoint committed() {
        return committed;
    }

    /** Adds an observer. It receives every transaction only if it is added before the log starts. */
    public void addObserver(CommitObserver observer) {
        observers.add(observer);
    }

    /** Runs {@code listener} on the log's thread for each transaction. Unlike an observer, it needs no events. */
    public void addCommitListener(Runnable listener) {
        commitListeners.add(listener);
    }

    /** Sets the observer of entries. Must be called before the log starts. */
    public void setEntryObserver(EntryObserver observer) {
        entryObserver = observer;
    }

    /** Returns a log entry that carries {@code note} to each node's {@link EntryObserver}, and is no transaction. */
    public static ByteBuffer encodeNote(ByteBuffer note) {
        return Batch.ofNote(note).encode();
    }

    /**
     * Returns the sequence number of {@code transactionId} if it is one of the last 65,536 transactions, or else 0.
     * Does not block.
     */
    public long recentSeq(TransactionId transactionId) {
        return commitWaiters.seqOf(transactionId);
    }

    /**
     * Passes the open epoch and its generation to {@code factory}. An epoch reopens with a new generation when its
     * leader's engine restarts.
     */
    public <T> T generation(BiFunction<Long, Long, T> factory) {
        OpenEpoch current = openEpoch;
        return factory.apply(current.epoch(), current.generation());
    }

    OpenEpoch openEpoch() {
        return openEpoch;
    }

    /**
     * {@inheritDoc}
     *
     * <p>The result is exact for the last 65,536 transactions. An older transaction counts as committed if it follows
     * the base of the open epoch.
     */
    @Override
    public boolean isCommitted(TransactionId transactionId) {
        if (commitWaiters.isRecent(transactionId)) {
            return true;
        }
        Optional<TransactionId> oldest = commitWaiters.oldest();
        EnginePosition base = openEpoch.base();
        return oldest.isPresent()
                && base != InitialPosition.POSITION
                && !base.contains(transactionId)
                && base.plus(oldest.get()).contains(transactionId);
    }

    @Override
    public CompletionStage<Boolean> whenCommitted(TransactionId transactionId) {
        if (isCommitted(transactionId)) {
            return CompletableFuture.completedFuture(true);
        }
        if (!leading || failed) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> future = commitWaiters.whenCommitted(transactionId);
        if (isCommitted(transactionId)) {
            commitWaiters.complete(transactionId, true);
        } else if (!leading || failed) {
            commitWaiters.complete(transactionId, false);
        }
        return future;
    }

    @Override
    public CompletionStage<Void> whenSeq(long seq) {
        return committed.seq() >= seq ? CompletableFuture.completedFuture(null) : seqWaiters.whenReached(seq);
    }

    /**
     * Returns a stage that completes on the log thread when the history has applied all entries up to {@code logIndex}.
     */
    public CompletionStage<Void> whenApplied(long logIndex) {
        return committed.logIndex() >= logIndex
                ? CompletableFuture.completedFuture(null)
                : indexWaiters.whenReached(logIndex);
    }

    /** Parses a position of the family that wrote the history. Returns empty if no family has written yet. */
    public Optional<EnginePosition> parsePosition(String text) {
        return codecs.find(committed.family()).map(codec -> codec.parsePosition(text));
    }

    /**
     * Reports the demand of this node's readers. The leader and the threads that call {@link #awaitBatch} shorten their
     * batches accordingly. Does not block.
     */
    public void expedite(ReadDemand demand) {
        expediter.request(demand);
    }

    /**
     * Waits up to half a second for transaction {@code seq}, which the leader may have committed but held back for this
     * node's next batch. Returns at once if the history has reached it.
     */
    public void awaitRecentCommit(long seq) throws InterruptedException {
        if (committed.seq() >= seq) {
            return;
        }
        expedite(ReadDemand.WAITING);
        CompletableFuture<Void> arrived = whenSeq(seq).toCompletableFuture();
        try {
            arrived.get(RECENT_COMMIT_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) { // The caller reports that the transaction is missing.
            arrived.cancel(false);
        }
    }

    @Override
    public Duration batchInterval() {
        return expediter.batchInterval();
    }

    @Override
    public void awaitBatch(Duration delay) throws InterruptedException {
        expediter.await(delay);
    }

    @Override
    public PositionResolution resolve(EnginePosition position) {
        return lookup.resolve(position, committed);
    }

    @Override
    public OptionalLong seqOf(TransactionId transactionId) {
        return lookup.seqOf(transactionId, committed);
    }

    @Override
    public EnginePosition positionAt(long seq) {
        return lookup.positionAt(seq, committed);
    }

    @Override
    public Optional<NodeId> leaderOf(long epoch) {
        return index.header(epoch).map(header -> new NodeId(header.leader()));
    }

    @Override
    public ByteBuffer formatOf(long epoch) {
        return index.header(epoch)
                .map(header -> header.format().duplicate())
                .orElseThrow(() -> new NoSuchElementException("epoch " + epoch + " is not in the history"));
    }

    @Override
    public TransactionCursor read(long fromSeq) {
        return new HistoryCursor(this, log, lookup.sequencerBefore(checkpoint -> checkpoint.seq() < fromSeq), fromSeq);
    }

    /**
     * Starts to export the committed entries. The export begins at {@code fromIndex}, or at the oldest possible entry
     * if retention has deleted that one. The caller closes the result.
     */
    public LogExporter export(long fromIndex) {
        long start = Math.max(
                fromIndex,
                index.findFirst(log.firstIndex()).map(Checkpoint::nextIndex).orElse(fromIndex));
        return new LogExporter(log, lookup.sequencerBefore(checkpoint -> checkpoint.nextIndex() <= start), start);
    }

    /** Compares {@code mark} with the committed entries. Reads files. */
    public LogMark.Relation relationTo(LogMark mark) throws InterruptedException {
        LogMark own = committed.mark();
        if (mark.index() > own.index()) {
            return LogMark.Relation.AHEAD;
        }
        if (mark.index() < own.index()) {
            try (LogExporter exporter = export(mark.index() + 1)) {
                if (exporter.firstIndex() > mark.index() + 1) {
                    return LogMark.Relation.DROPPED;
                }
                own = exporter.seek()
                        .orElseThrow(() -> new IllegalStateException("the log is closed"))
                        .mark();
            }
        }
        return mark.equals(own) ? LogMark.Relation.CONTAINED : LogMark.Relation.DIVERGED;
    }

    /** Returns the sequence number of the oldest transaction that can still be read. */
    public long firstSeq() {
        return index.findFirst(log.firstIndex())
                .map(checkpoint -> checkpoint.seq() + 1)
                .orElse(committed.seq() + 1);
    }

    /**
     * Returns the sequence number after which a search for {@code millis} since 1970 can start, unless a clock was
     * set back; only {@link TimeSearch} allows for that. The result is not less than {@link #firstSeq} - 1.
     */
    public long seqBefore(long millis) {
        long checkpointSeq = index.findLast(checkpoint -> checkpoint.timestampMillis() < millis, log.firstIndex())
                .map(Checkpoint::seq)
                .orElse(0L);
        return Math.max(checkpointSeq, firstSeq() - 1);
    }

    /** Returns the checkpoints, oldest first. The first ones may precede the retained log. */
    public List<Checkpoint> checkpoints() {
        return index.all();
    }

    /**
     * Deletes the log segments that contain nothing after {@code seq} and {@code lastIndex}. Reads and writes files.
     *
     * @param seq the last transaction that may be deleted
     * @param lastIndex the last log entry that may be deleted
     */
    public void compact(long seq, long lastIndex) {
        Predicate<Checkpoint> deletable =
                checkpoint -> checkpoint.seq() <= seq && checkpoint.nextIndex() - 1 <= lastIndex;
        Optional<Checkpoint> firstRetained = index.findLast(deletable, log.firstIndex());
        if (firstRetained.isPresent()) {
            index.force();
            log.compact(firstRetained.get().nextIndex() - 1);
            index.removeBefore(log.firstIndex());
        }
    }

    /**
     * Writes a final checkpoint, which records how far the history is known to be committed, and closes the index.
     * Close the log first, so that its thread has stopped.
     */
    @Override
    public void close() {
        commitWaiters.abortAll();
        if (!failed) {
            writeCheckpoint();
        }
        index.close();
    }

    /**
     * Caches an epoch header that was read from the log, so that its format is available even if the index has lost it.
     */
    void cacheHeader(EpochHeader header) {
        index.cacheHeader(header);
    }

    /** Derives state from the bytes of committed transactions, which the history itself does not interpret. */
    @FunctionalInterface
    public interface CommitObserver {
        /**
         * Receives each transaction in log order, before the history publishes the commit. Runs on the log thread and
         * must not block. An exception stops the history. Transactions that a snapshot covers are not reported.
         *
         * @param seq the transaction's sequence number
         * @param events all events of the transaction, which must not be modified; null if it has more than one
         *     {@link Fragment}
         */
        void onCommitted(long seq, @Nullable ByteBuffer events);
    }

    /**
     * Receives the content of each entry before this node acknowledges it, and therefore possibly before its commit. An
     * entry replaces those at or after its index. Runs on the log thread and must not block.
     */
    public interface EntryObserver {
        /** Receives an entry that opens an epoch, unless the history rejects it. */
        void onEpoch(long index);

        /** Receives an entry with parts of transactions, which the history may drop. An internal entry has none. */
        void onFragments(long index, List<Fragment> fragments);

        /** Receives an entry from {@link LogHistory#encodeNote}. */
        void onNote(long index, ByteBuffer note);

        /**
         * Called before the history publishes the commit of the entries up to {@code index}, which end with transaction
         * {@code seq}. After a start, this includes entries that the observer has not received.
         */
        void onCommitted(long index, long seq);
    }
}
