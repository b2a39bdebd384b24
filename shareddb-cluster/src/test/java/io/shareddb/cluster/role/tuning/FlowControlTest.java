package io.shareddb.cluster.role.tuning;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FlowControlTest {
    private long nanos;
    private final FlowControl flowControl = new FlowControl(() -> nanos);

    @BeforeEach
    void turnOn() {
        flowControl.setMaxLag(Optional.of(Duration.ofSeconds(3)));
    }

    private void report(NodeKind kind, NodeState state, long appliedSeq, NodeState localState, long committedSeq) {
        Member peer = new Member(new NodeId("b"), "node2", "127.0.0.1", 1, 2, 3, kind);
        flowControl.onPeerStatus(peer, status(state, appliedSeq), status(localState, committedSeq));
    }

    private static NodeStatus status(NodeState state, long seq) {
        return new NodeStatus(state, "", 1, null, state == NodeState.LEADING, true, seq, seq, 0, 1, null, null, null);
    }

    /** Lets a follower that applies 1,000 transactions per second fall three seconds behind. */
    private void fallBehind(NodeKind kind) {
        report(kind, NodeState.FOLLOWING, 0, NodeState.LEADING, 0);
        for (long applied = 0; applied <= 2000; applied += 1000) {
            nanos += Duration.ofSeconds(1).toNanos();
            report(kind, NodeState.FOLLOWING, applied, NodeState.LEADING, applied + 3000);
        }
    }

    /** Returns the delays of simultaneous commits, in milliseconds. */
    private long[] delays(int commits) {
        return LongStream.range(0, commits)
                .map(_ -> Duration.ofNanos(flowControl.reserveDelayNanos()).toMillis())
                .toArray();
    }

    @Test
    void responsesAreReleasedInGroupsAtTheApplyRate() {
        fallBehind(NodeKind.FULL);

        long[] delays = delays(105);

        assertThat(delays).isSorted().containsOnly(0, 10, 20, 30, 40, 50, 60, 70, 80, 90, 100);
    }

    @Test
    void delayIsBoundedAndDoesNotAccumulate() {
        fallBehind(NodeKind.FULL);

        assertThat(delays(5000)).isSorted().endsWith(FlowControl.MAX_DELAY.toMillis());
        nanos += FlowControl.MAX_DELAY.plusMillis(10).toNanos();
        assertThat(delays(1)).containsOnly(0);
    }

    @Test
    void limitExpiresWithoutReports() {
        fallBehind(NodeKind.FULL);
        nanos += FlowControlPolicy.LIMIT_TTL.toNanos();

        assertThat(delays(100)).containsOnly(0);
    }

    @Test
    void replicaCausesNoDelay() {
        fallBehind(NodeKind.REPLICA);

        assertThat(delays(100)).containsOnly(0);
    }

    @ParameterizedTest
    @CsvSource({
        "RESEEDING, LEADING",
        "STALLED, LEADING",
        "STARTING, LEADING",
        "DRAINING, LEADING",
        "FOLLOWING, FOLLOWING"
    })
    void changeOfStateLiftsTheLimit(NodeState peerState, NodeState localState) {
        fallBehind(NodeKind.FULL);
        report(NodeKind.FULL, peerState, 2000, localState, 5000);

        assertThat(delays(100)).containsOnly(0);
    }

    @Test
    void settingTurnsFlowControlOff() {
        fallBehind(NodeKind.FULL);
        flowControl.setMaxLag(Optional.empty());
        assertThat(delays(100)).containsOnly(0);

        fallBehind(NodeKind.FULL);
        assertThat(delays(100)).containsOnly(0);
    }
}
