package io.shareddb.log.raft;

import static io.shareddb.log.raft.ScriptedNode.N1;
import static io.shareddb.log.raft.ScriptedNode.N2;
import static io.shareddb.log.raft.ScriptedNode.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.ReadDemand;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what the leader {@code n1} sends to its followers, of which {@code n2} answers first. */
class ReplicatorTest {
    private static final long INTERVAL_MILLIS = ReadDemand.STANDBY_INTERVAL.toMillis();

    private final ScriptedNode node = new ScriptedNode(1_000, N1, N2, N3);

    @BeforeEach
    void lead() {
        node.winElection();
        replicateToAll();
        node.advance(INTERVAL_MILLIS * Replicator.BURST_REQUESTS);
        replicateToAll();
    }

    private void replicateToAll() {
        node.replicateTo(N2);
        node.replicateTo(N3);
    }

    private CompletableFuture<Position> append() {
        return append(ScriptedNode.payload("entry"));
    }

    private CompletableFuture<Position> append(ByteBuffer payload) {
        CompletableFuture<Position> result = node.log().append(1, payload).toCompletableFuture();
        node.advance(0);
        return result;
    }

    /** Commits entries without letting time pass, until the leader has begun to form batches. */
    private void commitUntilBatching() {
        for (int i = 0; i <= Replicator.BURST_REQUESTS; i++) {
            var _ = append();
            replicateToAll();
        }
    }

    private List<AppendEntriesRequest> sentTo(NodeId follower) {
        return node.takeSent(follower, AppendEntriesRequest.class);
    }

    private static List<Long> indexes(List<AppendEntriesRequest> requests) {
        return requests.stream()
                .flatMap(request -> request.getLogEntries().stream())
                .map(LogEntry::getIndex)
                .toList();
    }

    @Test
    void loneCommitReachesAllFollowersWithoutDelay() {
        var _ = append();
        node.acknowledge(N2, node.takeLastSent(N2, AppendEntriesRequest.class));

        long index = node.state().lastIndex();
        List<AppendEntriesRequest> toSlower = sentTo(N3);
        assertThat(indexes(toSlower)).containsExactly(index);
        assertThat(toSlower.get(toSlower.size() - 1).getCommitIndex()).isEqualTo(index);
        assertThat(sentTo(N2)).extracting(AppendEntriesRequest::getCommitIndex).containsExactly(index);
    }

    @Test
    void entriesArePipelinedUpToTheLimit() {
        long before = node.state().lastIndex();
        for (int i = 0; i < Replicator.MAX_IN_FLIGHT + 2; i++) {
            var _ = append();
        }

        List<AppendEntriesRequest> inFlight = sentTo(N2);
        assertThat(indexes(inFlight)).containsExactly(before + 1, before + 2, before + 3, before + 4);

        node.acknowledge(N2, inFlight.get(0));
        assertThat(indexes(sentTo(N2))).containsExactly(before + 5, before + 6);
    }

    @Test
    void underLoadACommitCostsOneRequestAndTheSlowerFollowerGetsABatch() {
        commitUntilBatching();
        long slowerHas = node.state().matchIndex().getOrDefault(N3, 0L);

        CompletableFuture<Position> commit = append();
        List<AppendEntriesRequest> toFaster = sentTo(N2);
        node.acknowledge(N2, toFaster.get(0));

        assertThat(commit).isCompleted();
        assertThat(toFaster).hasSize(1);
        assertThat(sentTo(N2)).isEmpty();
        assertThat(sentTo(N3)).isEmpty();

        node.advance(INTERVAL_MILLIS);
        long last = node.state().lastIndex();
        assertThat(sentTo(N2)).extracting(AppendEntriesRequest::getCommitIndex).containsExactly(last);
        assertThat(sentTo(N3)).singleElement().satisfies(batch -> {
            assertThat(batch.getPreviousLogIndex()).isEqualTo(slowerHas);
            assertThat(batch.getLogEntries()).hasSize((int) (last - slowerHas));
            assertThat(batch.getCommitIndex()).isEqualTo(last);
        });
    }

    @Test
    void stalledFollowerDelaysOnlyOneCommit() {
        commitUntilBatching();

        CompletableFuture<Position> delayed = append();
        node.advance(2 * Replicator.STALL_CHECK_INTERVAL.toMillis());
        node.replicateTo(N3);
        CompletableFuture<Position> next = append();
        node.replicateTo(N3);

        assertThat(delayed).isCompleted();
        assertThat(next).isCompleted();
    }

    @Test
    void followerIsNotDelayedInFavorOfAWitness() {
        node.addWitness(N2);
        commitUntilBatching();

        var _ = append();

        assertThat(indexes(sentTo(N3))).containsExactly(node.state().lastIndex());
    }

    @Test
    void largeEntryIsNotDelayed() {
        commitUntilBatching();

        var _ = append(ByteBuffer.allocate(64 << 10));

        assertThat(indexes(sentTo(N3))).contains(node.state().lastIndex());
    }

    @Test
    void readBarrierIsNotDelayed() {
        commitUntilBatching();

        CompletableFuture<Long> barrier = node.log().readBarrier().toCompletableFuture();
        node.replicateTo(N3);

        assertThat(barrier).isCompletedWithValue(node.state().lastIndex());
    }

    @Test
    void expeditedFollowerLearnsEachCommitAtOnceUntilThePeriodEnds() {
        commitUntilBatching();

        node.receiveExpedite(N3, ReadDemand.WAITING);
        var unused = append();
        node.replicateTo(N2);

        assertThat(node.takeLastSent(N3, AppendEntriesRequest.class).getCommitIndex())
                .isEqualTo(node.state().lastIndex());

        for (long millis = 0; millis < ReadDemand.WAITING.period().toMillis(); millis += 100) {
            node.advance(100);
            replicateToAll();
        }
        commitUntilBatching();
        unused = append();
        assertThat(sentTo(N3)).isEmpty();
    }

    @Test
    void leaderCanExpediteACommitToAllFollowers() {
        commitUntilBatching();
        var _ = append();
        node.replicateTo(N2);

        node.log().expedite(ReadDemand.WAITING);

        long last = node.state().lastIndex();
        assertThat(sentTo(N2)).extracting(AppendEntriesRequest::getCommitIndex).containsExactly(last);
        assertThat(sentTo(N3)).extracting(AppendEntriesRequest::getCommitIndex).containsExactly(last);
    }

    @Test
    void followerWithReadersGetsItsBatchesSooner() {
        long readingMillis = ReadDemand.READING.batchInterval().toMillis();
        commitUntilBatching();
        var unused = append();
        node.replicateTo(N2);
        node.advance(2 * readingMillis);
        assertThat(sentTo(N3)).isEmpty();

        node.receiveExpedite(N3, ReadDemand.READING);
        node.replicateTo(N3);
        commitUntilBatching();
        unused = append();
        node.replicateTo(N2);
        assertThat(sentTo(N3)).isEmpty();

        node.advance(readingMillis);
        assertThat(indexes(sentTo(N3))).endsWith(node.state().lastIndex());
    }

    @ParameterizedTest
    @EnumSource(ReadDemand.class)
    void followerSendsItsDemandToTheLeader(ReadDemand demand) {
        node.receiveHeartbeat(N2, 2);

        node.log().expedite(demand);

        assertThat(node.takeSent(N2, InboundMessage.Expedite.class))
                .containsExactly(new InboundMessage.Expedite(demand));
    }

    @Test
    void lostRequestIsSentAgainWhenItsSuccessorIsRejected() {
        long before = node.state().lastIndex();
        CompletableFuture<Position> lost = append();
        CompletableFuture<Position> rejected = append();

        node.reject(N2, node.takeLastSent(N2, AppendEntriesRequest.class), before);
        node.replicateTo(N2);

        assertThat(lost).isCompleted();
        assertThat(rejected).isCompleted();
    }

    @Test
    void heartbeatRevealsThatTheLastRequestWasLost() {
        long before = node.state().lastIndex();
        CompletableFuture<Position> lost = append();
        node.forgetSent();

        node.advance(100);
        node.reject(N2, node.takeLastSent(N2, AppendEntriesRequest.class), before);
        node.replicateTo(N2);

        assertThat(lost).isCompleted();
    }
}
