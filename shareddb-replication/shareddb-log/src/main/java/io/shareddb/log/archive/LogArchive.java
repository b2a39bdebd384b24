package io.shareddb.log.archive;

import io.shareddb.log.LogCorruptException;
import io.shareddb.log.LogEntry;
import io.shareddb.log.LogListener;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.archive.encoding.EventCompression;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.Families;
import io.shareddb.log.position.Gtid;
import io.shareddb.log.position.InitialPosition;
import io.shareddb.log.position.PositionCodec;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transaction history in a {@link ReplicatedLog}. The archive numbers transactions as they commit, and indexes them
 * for later lookups. Pass it to {@link ReplicatedLog#start}.
 *
 * <p>Thread-safe. Only the log thread may call the methods of {@link LogListener}. Lookups run on the caller's thread
 * and read files.
 */
public final class LogArchive implements TransactionArchive, LogListener, AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(LogArchive.class);
    private static final int CHECKPOINT_TRANSACTIONS = 512;
    private static final long CHECKPOINT_BYTES = 2 << 20;

    private final ReplicatedLog log;
    private final LeadershipListener listener;
    private final Families families;
    private final CheckpointIndex index;
    private final Lookup lookup;
    private final CommitWaiters commits = new CommitWaiters();
    private final ThresholdWaiters seqs = new ThresholdWaiters();
    private final ThresholdWaiters indexes = new ThresholdWaiters();

    /** Accessed only by the log thread. */
    private History history;

    private final List<Gtid> inEntry = new ArrayList<>(); // The transactions of the entry that is being applied.
    private long transactionsSinceCheckpoint;
    private long bytesSinceCheckpoint;

    private final List<CommitObserver> observers = new CopyOnWriteArrayList<>();

    private volatile Committed committed;

    private volatile OpenEpoch openEpoch = OpenEpoch.NONE;
    private volatile boolean leading;
    private volatile boolean failed;

    /**
     * The state of the open epoch.
     *
     * @param epoch the open epoch, or 0 if there is none
     * @param opening the generation of that epoch
     * @param batches the number of batches that were accepted in this generation
     * @param base the position at which the epoch opened
     */
    record OpenEpoch(long epoch, long opening, long batches, EnginePosition base) {
        static final OpenEpoch NONE = new OpenEpoch(0, 0, 0, InitialPosition.POSITION);
    }

    /**
     * Opens or creates the index in {@code directory}.
     *
     * @param families the codecs of the engine families that may write in this cluster
     * @param log the log, which must not be started yet
     */
    public LogArchive(
            Path directory,
            Collection<? extends PositionCodec> families,
            ReplicatedLog log,
            LeadershipListener listener) {
        EventCompression.load();
        this.log = log;
        this.listener = listener;
        this.families = new Families(families);
        this.index = CheckpointIndex.open(directory);
        this.lookup = new Lookup(log, index, this.families);
        this.history = new History(this.families);
        this.committed = history.committed();
    }

    // ---- Log thread

    @Override
    public void onCommitted(LogEntry entry) {
        if (failed || entry.position().index() < history.nextIndex()) {
            return;
        }
        try {
            apply(entry);
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    private void apply(LogEntry entry) {
        long epochBefore = history.epoch();
        long openingBefore = history.opening();
        history.apply(entry, transaction -> {
            transactionsSinceCheckpoint++;
            bytesSinceCheckpoint += transaction.eventBytes();
            inEntry.add(transaction.gtid());
            notifyObservers(transaction);
        });
        boolean opened = history.epoch() != epochBefore || history.opening() != openingBefore;
        publish(opened);
        long seq = history.seq() - inEntry.size();
        for (Gtid gtid : inEntry) {
            commits.committed(gtid, ++seq); // Notify waiters only after publishing, so that they can see their commit.
        }
        inEntry.clear();
        if (opened
                || transactionsSinceCheckpoint >= CHECKPOINT_TRANSACTIONS
                || bytesSinceCheckpoint >= CHECKPOINT_BYTES) {
            checkpoint();
        }
        if (opened && history.epoch() != epochBefore) {
            commits.end();
        }
    }

    private void notifyObservers(LoggedTransaction transaction) {
        Fragment whole = transaction.whole();
        ByteBuffer events = whole == null ? null : whole.events(); // This call decompresses the events.
        for (CommitObserver observer : observers) {
            observer.committed(transaction.seq(), events == null ? null : events.duplicate());
        }
    }

    private void publish(boolean opened) {
        EnginePosition base = opened ? history.position() : openEpoch.base();
        EpochHeader header = history.header();
        if (opened && header != null) {
            learn(header); // Cache the header now, because a checkpoint may not be possible at this entry.
        }
        openEpoch = new OpenEpoch(history.epoch(), history.opening(), history.nextBatch() - 1, base);
        committed = history.committed();
        seqs.reached(history.seq());
        indexes.reached(history.nextIndex() - 1);
    }

    private void checkpoint() {
        if (history.unfinished() == null) {
            index.add(history.checkpoint(), history.header());
            transactionsSinceCheckpoint = 0;
            bytesSinceCheckpoint = 0;
        }
    }

    private void fail(RuntimeException cause) {
        failed = true;
        logger.error("archive stopped before log entry {}", history.nextIndex(), cause);
        commits.end();
        // The entry was read intact from disk, so the log of any other node would contain the same bytes.
        listener.onFatal(new IllegalStateException(
                "log entry " + history.nextIndex() + " cannot be applied: " + cause.getMessage(), cause));
    }

    @Override
    public ByteBuffer takeMarker() {
        if (failed) {
            throw new IllegalStateException("archive stopped before log entry " + history.nextIndex());
        }
        return Marker.write(history);
    }

    @Override
    public void onMarker(Position position, ByteBuffer marker, long firstIndex) {
        History restored = Marker.read(marker, families);
        if (restored.nextIndex() != position.index() + 1) {
            throw new IllegalArgumentException(
                    "marker of log entry " + (restored.nextIndex() - 1) + " (expected: " + position.index() + ")");
        }
        history = restored;
        if (history.unfinished() != null) {
            // A reader cannot start within a transaction. Force a checkpoint as soon as it ends.
            transactionsSinceCheckpoint = CHECKPOINT_TRANSACTIONS;
        }
        checkpoint();
        index.dropBelow(firstIndex);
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
        commits.end();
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
        commits.end();
        listener.onFatal(cause);
    }

    // ---- Any thread

    /**
     * Returns the latest position that is known to be committed. Before the log has started, this is the position of
     * the last checkpoint. Does not read files.
     *
     * @param family the codec of this node's engine
     */
    public EnginePosition knownPosition(PositionCodec family) {
        Committed now = committed;
        if (now.epoch() != 0) {
            return family.position(now.position().text());
        }
        return index.last(checkpoint -> checkpoint.epoch() != 0, 0)
                .map(checkpoint -> family.position(checkpoint.position()))
                .orElseGet(() -> family.position(""));
    }

    @Override
    public Committed committed() {
        return committed;
    }

    /** Adds an observer. It receives every transaction only if it is added before the log starts. */
    public void addObserver(CommitObserver observer) {
        observers.add(observer);
    }

    /**
     * Returns the sequence number of {@code gtid} if it is one of the last 65,536 transactions, or else 0. Does not
     * block.
     */
    public long recentSeq(Gtid gtid) {
        return commits.seqOf(gtid);
    }

    /**
     * Returns the generation of the open epoch. An epoch reopens with a new generation when its leader's engine
     * restarts.
     */
    public long opening() {
        return openEpoch.opening();
    }

    /** Returns the current state of the open epoch. */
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
    public boolean isCommitted(Gtid gtid) {
        if (commits.isRecent(gtid)) {
            return true;
        }
        Optional<Gtid> oldest = commits.oldest();
        EnginePosition base = openEpoch.base();
        return oldest.isPresent()
                && base != InitialPosition.POSITION
                && !base.contains(gtid)
                && base.plus(oldest.get()).contains(gtid);
    }

    @Override
    public CompletionStage<Boolean> whenCommitted(Gtid gtid) {
        if (isCommitted(gtid)) {
            return CompletableFuture.completedFuture(true);
        }
        if (!leading || failed) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> future = commits.waitFor(gtid);
        if (isCommitted(gtid)) {
            commits.answer(gtid, true);
        } else if (!leading || failed) {
            commits.answer(gtid, false);
        }
        return future;
    }

    @Override
    public CompletionStage<Void> whenSeq(long seq) {
        return committed.seq() >= seq ? CompletableFuture.completedFuture(null) : seqs.whenReached(seq);
    }

    /**
     * Returns a stage that completes on the log thread when the archive has applied all entries up to {@code logIndex}.
     */
    public CompletionStage<Void> whenApplied(long logIndex) {
        return committed.logIndex() >= logIndex
                ? CompletableFuture.completedFuture(null)
                : indexes.whenReached(logIndex);
    }

    @Override
    public Resolution resolve(EnginePosition position) {
        return lookup.resolve(position, committed);
    }

    @Override
    public OptionalLong seqOf(Gtid gtid) {
        return lookup.seqOf(gtid, committed);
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
                .orElseThrow(() -> new NoSuchElementException("epoch " + epoch + " is not in the archive"));
    }

    /** Returns the version of the engine that wrote in {@code epoch}, as reported in its greeting. */
    public String engineVersionOf(long epoch) {
        return index.header(epoch)
                .map(EpochHeader::engineVersion)
                .orElseThrow(() -> new NoSuchElementException("epoch " + epoch + " is not in the archive"));
    }

    @Override
    public TransactionCursor read(long fromSeq) {
        return new ArchiveCursor(this, log, lookup.historyBefore(checkpoint -> checkpoint.seq() < fromSeq), fromSeq);
    }

    /**
     * Returns the snapshot metadata for a node that is reseeded with the data as of {@code seq}. A log that starts at
     * this snapshot contains all transactions that the data lacks. Reads files.
     *
     * @throws IllegalStateException if retention has dropped the transaction
     */
    public ArchiveMarker markerAt(long seq) {
        return lookup.markerAt(seq);
    }

    /** Returns the sequence number of the oldest transaction that can still be read. */
    public long firstSeq() {
        return index.first(log.state().firstIndex())
                .map(checkpoint -> checkpoint.seq() + 1)
                .orElse(committed.seq() + 1);
    }

    /**
     * Returns a sequence number after which all retained transactions follow that were captured at or after
     * {@code millis} since 1970. The result is at least one less than {@link #firstSeq}.
     */
    public long seqBefore(long millis) {
        long known = index.last(
                        checkpoint -> checkpoint.timestampMillis() < millis,
                        log.state().firstIndex())
                .map(Checkpoint::seq)
                .orElse(0L);
        return Math.max(known, firstSeq() - 1);
    }

    /**
     * Returns the index of the last log entry that is known to be older than {@code millis} since 1970, or 0 if there
     * is none.
     */
    public long indexBefore(long millis) {
        return index.last(
                        checkpoint -> checkpoint.timestampMillis() < millis,
                        log.state().firstIndex())
                .map(checkpoint -> checkpoint.nextIndex() - 1)
                .orElse(0L);
    }

    /**
     * Deletes the log segments that contain nothing after {@code seq} and {@code lastIndex}. Reads and writes files.
     *
     * @param seq the last transaction that may be deleted
     * @param lastIndex the last log entry that may be deleted
     */
    public void release(long seq, long lastIndex) {
        Predicate<Checkpoint> released =
                checkpoint -> checkpoint.seq() <= seq && checkpoint.nextIndex() - 1 <= lastIndex;
        Optional<Checkpoint> keep = index.last(released, log.state().firstIndex());
        if (keep.isPresent()) {
            index.force();
            log.releaseUpTo(keep.get().nextIndex() - 1);
            index.dropBelow(log.state().firstIndex());
        }
    }

    /**
     * Writes a final checkpoint, which records how far the history is known to be committed, and closes the index.
     * Close the log first, so that its thread has stopped.
     */
    @Override
    public void close() {
        commits.end();
        if (!failed) {
            checkpoint();
        }
        index.close();
    }

    /**
     * Caches an epoch header that was read from the log, so that its format is available even if the index has lost it.
     */
    void learn(EpochHeader header) {
        index.learn(header);
    }
}
