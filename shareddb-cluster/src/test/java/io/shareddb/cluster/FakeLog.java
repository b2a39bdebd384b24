package io.shareddb.cluster;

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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A replicated log without entries. The test controls its leadership, its membership and its indexes. */
public final class FakeLog implements ReplicatedLog {
    public static final NodeId LOCAL_ID = new NodeId("a");

    public long term = 1;
    public Optional<NodeId> leader = Optional.empty();

    public long firstIndex = 1;
    public long lastIndex = 10;
    public long commitIndex = 10;
    public final Map<NodeId, Long> matchIndexes = new HashMap<>();
    public final Set<NodeId> outOfSync = new HashSet<>();
    public List<LogSegment> files = List.of(new LogSegment(1, 64 << 20));
    public Optional<LogStart> start = Optional.empty();

    public CompletableFuture<Void> pingResult = CompletableFuture.completedFuture(null);

    public boolean barrierSucceeds;
    public long leaderCommitIndex;

    public Members members = Members.ofVoters(List.of(LOCAL_ID, new NodeId("b"), new NodeId("c")));
    public boolean acceptsChanges = true;
    public final List<String> changes = new ArrayList<>();

    public boolean transfersSucceed;
    public CompletableFuture<Void> transferResult = CompletableFuture.completedFuture(null);
    public final List<NodeId> transfers = new ArrayList<>();
    public Consumer<NodeId> onTransfer = to -> {};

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
    public CompletionStage<Void> ping() {
        return pingResult;
    }

    @Override
    public LogState state() {
        boolean ready = leader.equals(Optional.of(LOCAL_ID));
        return new LogState(
                term, leader, ready, commitIndex, commitIndex, firstIndex, lastIndex, members, members, matchIndexes);
    }

    @Override
    public Set<NodeId> followersInSync() {
        return members.all().stream()
                .filter(member -> !member.equals(LOCAL_ID) && !outOfSync.contains(member))
                .collect(Collectors.toSet());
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
                new LogStart(new Position(term, commitIndex), members, ByteBuffer.wrap(new byte[] {5})));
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
    public LogTimings timings() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
}
