package io.shareddb.cluster.membership;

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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A fake log that supports only membership changes. The test controls whether it leads. */
final class FakeMembershipLog implements ReplicatedLog {
    final NodeId selfId;
    final List<String> changes = new ArrayList<>();
    final Map<NodeId, Long> matchIndexes = new HashMap<>();
    Members members;
    boolean isLeader = true;
    boolean acceptsChanges = true;
    long commitIndex = 5_000;
    long firstIndex = 1;
    List<LogSegment> files = List.of(new LogSegment(1, 64 << 20));
    Optional<LogStart> start = Optional.empty();

    FakeMembershipLog(NodeId selfId, List<NodeId> voters) {
        this.selfId = selfId;
        this.members = Members.ofVoters(voters);
    }

    @Override
    public LogState state() {
        return new LogState(
                3,
                isLeader ? Optional.of(selfId) : Optional.empty(),
                isLeader,
                commitIndex,
                commitIndex,
                firstIndex,
                commitIndex,
                members,
                members,
                matchIndexes);
    }

    @Override
    public CompletionStage<Members> changeMembers(MemberChange change) {
        changes.add(change.kind() + " " + change.node());
        if (!acceptsChanges || change.expectedIndex() != members.index()) {
            return CompletableFuture.failedFuture(
                    new AppendException(AppendException.Reason.OVERLOADED, "cannot change members now"));
        }
        List<NodeId> all = new ArrayList<>(members.all());
        List<NodeId> voters = new ArrayList<>(members.voters());
        switch (change.kind()) {
            case ADD -> all.add(change.node());
            case PROMOTE -> voters.add(change.node());
            case DEMOTE -> voters.remove(change.node());
            case REMOVE -> {
                all.remove(change.node());
                voters.remove(change.node());
            }
        }
        members = new Members(members.index() + 10, all, voters);
        return CompletableFuture.completedFuture(members);
    }

    @Override
    public void start(LogListener listener) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Position> append(long term, ByteBuffer payload) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Long> readBarrier() {
        throw new UnsupportedOperationException();
    }

    @Override
    public LogCursor read(long fromIndex) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<LogSegment> segments() {
        return files;
    }

    @Override
    public CompletionStage<Optional<LogStart>> latestSnapshot() {
        return CompletableFuture.completedFuture(start);
    }

    @Override
    public CompletionStage<LogStart> currentSnapshot() {
        return CompletableFuture.completedFuture(
                new LogStart(new Position(3, commitIndex), members, ByteBuffer.wrap(new byte[] {5})));
    }

    @Override
    public void compact(long index) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Void> transferLeadership(NodeId to, Duration timeout) {
        throw new UnsupportedOperationException();
    }

    @Override
    public LogTimings timings() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
}
