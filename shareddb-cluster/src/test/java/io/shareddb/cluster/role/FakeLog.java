package io.shareddb.cluster.role;

import io.shareddb.log.AppendException;
import io.shareddb.log.LogCursor;
import io.shareddb.log.LogListener;
import io.shareddb.log.LogSegment;
import io.shareddb.log.LogStart;
import io.shareddb.log.LogState;
import io.shareddb.log.LogTimings;
import io.shareddb.log.MemberChange;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.ReplicatedLog;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A replicated log whose leadership is controlled by the test. */
final class FakeLog implements ReplicatedLog {
    static final NodeId LOCAL_ID = new NodeId("a");

    long term = 1;
    Optional<NodeId> leader = Optional.empty();
    List<NodeId> voters = new ArrayList<>(List.of(LOCAL_ID, new NodeId("b"), new NodeId("c")));
    long lastIndex = 10;
    long commitIndex = 10;
    boolean barrierSucceeds;
    long leaderCommitIndex;
    boolean transfersSucceed;
    CompletableFuture<Void> transferResult = CompletableFuture.completedFuture(null);
    final List<NodeId> transfers = new ArrayList<>();
    Consumer<NodeId> onTransfer = to -> {};

    @Override
    public void start(LogListener listener) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Position> append(long inTerm, ByteBuffer payload) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Long> readBarrier() {
        return barrierSucceeds
                ? CompletableFuture.completedFuture(Math.max(commitIndex, leaderCommitIndex))
                : CompletableFuture.failedFuture(
                        new AppendException(AppendException.Reason.NOT_LEADER, "no leader is known"));
    }

    @Override
    public LogState state() {
        Members members = Members.ofVoters(voters);
        return new LogState(term, leader, false, commitIndex, commitIndex, 1, lastIndex, members, members, Map.of());
    }

    @Override
    public LogCursor read(long fromIndex) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<LogSegment> segments() {
        return List.of();
    }

    @Override
    public CompletionStage<Optional<LogStart>> latestSnapshot() {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<LogStart> currentSnapshot() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void compact(long index) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Void> transferLeadership(NodeId to, Duration timeout) {
        transfers.add(to);
        if (!transfersSucceed) {
            return CompletableFuture.failedFuture(new IllegalStateException(to + " is behind"));
        }
        onTransfer.accept(to);
        return transferResult;
    }

    @Override
    public CompletionStage<Members> changeMembers(MemberChange change) {
        throw new UnsupportedOperationException();
    }

    @Override
    public LogTimings timings() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
}
