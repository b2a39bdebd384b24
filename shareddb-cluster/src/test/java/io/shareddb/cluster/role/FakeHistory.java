package io.shareddb.cluster.role;

import io.shareddb.log.NodeId;
import io.shareddb.log.history.CommitPoint;
import io.shareddb.log.history.PositionResolution;
import io.shareddb.log.history.ReadableHistory;
import io.shareddb.log.history.TransactionCursor;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A transaction history backed by a list of GTIDs. The capture timestamps are one second apart. */
final class FakeHistory implements ReadableHistory {
    private final ToyFamily family = new ToyFamily();
    private final List<String> history = new ArrayList<>();
    private final NavigableMap<Long, CompletableFuture<Void>> waiters = new TreeMap<>();
    private final Runnable onCommit;
    private long epoch;
    private long firstSeq = 1;
    private String leader = "another";

    FakeHistory(Runnable onCommit) {
        this.onCommit = onCommit;
    }

    void commit(String... transactionIds) {
        onCommit.run();
        history.addAll(List.of(transactionIds));
        waiters.headMap((long) history.size(), true).values().forEach(waiter -> waiter.complete(null));
    }

    /** Returns whether a caller has started to wait for {@code seq}. */
    boolean hasWaiter(long seq) {
        return waiters.containsKey(seq);
    }

    void openEpoch(long newEpoch) {
        openEpoch(newEpoch, "another");
    }

    void openEpoch(long newEpoch, String newLeader) {
        epoch = newEpoch;
        leader = newLeader;
    }

    /** Simulates retention by dropping the transactions before {@code seq}. */
    void dropBelow(long seq) {
        firstSeq = seq;
    }

    @Override
    public CommitPoint committed() {
        String position = history.isEmpty() ? "" : history.get(history.size() - 1);
        return new CommitPoint(
                history.size(),
                epoch,
                family.name(),
                family.parsePosition(position),
                history.size() * 1000L,
                history.size(),
                0);
    }

    @Override
    public boolean isCommitted(TransactionId transactionId) {
        return history.contains(transactionId.text());
    }

    @Override
    public CompletionStage<Boolean> whenCommitted(TransactionId transactionId) {
        return CompletableFuture.completedFuture(isCommitted(transactionId));
    }

    @Override
    public CompletionStage<Void> whenSeq(long seq) {
        return history.size() >= seq
                ? CompletableFuture.completedFuture(null)
                : waiters.computeIfAbsent(seq, any -> new CompletableFuture<>());
    }

    @Override
    public PositionResolution resolve(EnginePosition position) {
        if (position.text().isEmpty()) {
            return new PositionResolution(1, false, firstSeq > 1);
        }
        int index = history.indexOf(position.text());
        return index < 0
                ? new PositionResolution(1, true, false)
                : new PositionResolution(index + 2, false, index + 2 < firstSeq);
    }

    @Override
    public OptionalLong seqOf(TransactionId transactionId) {
        int index = history.indexOf(transactionId.text());
        return index + 1 < firstSeq ? OptionalLong.empty() : OptionalLong.of(index + 1);
    }

    @Override
    public EnginePosition positionAt(long seq) {
        return family.parsePosition(seq == 0 ? "" : history.get((int) seq - 1));
    }

    @Override
    public Optional<NodeId> leaderOf(long anyEpoch) {
        return Optional.of(new NodeId(leader));
    }

    @Override
    public ByteBuffer formatOf(long anyEpoch) {
        throw new UnsupportedOperationException();
    }

    @Override
    public TransactionCursor read(long fromSeq) {
        return new TransactionCursor() {
            @Override
            public @Nullable TransactionRecord next(Duration timeout) {
                return fromSeq > history.size() ? null : new Transaction(fromSeq, history.get((int) fromSeq - 1));
            }

            @Override
            public void close() {}
        };
    }

    private record Transaction(long seq, String text) implements TransactionRecord {
        @Override
        public long epoch() {
            return 1;
        }

        @Override
        public TransactionId transactionId() {
            return new ToyFamily().parseTransactionId(text);
        }

        @Override
        public long timestampMillis() {
            return seq * 1000;
        }

        @Override
        public long eventBytes() {
            return 0;
        }

        @Override
        public Iterator<ByteBuffer> events() {
            return List.<ByteBuffer>of().iterator();
        }
    }
}
