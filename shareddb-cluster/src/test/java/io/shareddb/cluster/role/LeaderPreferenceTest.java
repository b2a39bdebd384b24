package io.shareddb.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.NodeStatus.EngineSummary;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.role.successor.LeaderPreference;
import io.shareddb.engine.role.NodeState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderPreferenceTest {
    private final RoleFixture node = new RoleFixture();
    private final LeaderPreference preference = new LeaderPreference(RoleFixture.LOCAL_ID, Duration.ofSeconds(10));
    private NodeStatus self = status(1, "11.4.5");
    private long seconds;

    @Test
    void equalPriorityKeepsTheLeader() {
        assertThat(secondsUntilSwitchover(peer(1), 1_000)).isEmpty();
    }

    @Test
    void outageOfThePreferredNodeRestartsTheDelay() {
        assertThat(secondsUntilSwitchover(peer(2), 9)).isEmpty();
        assertThat(secondsUntilSwitchover(List.of(), 1)).isEmpty();
        assertThat(secondsUntilSwitchover(peer(2), 100)).hasValue(10);
    }

    @Test
    void delayDoublesWithEachAttemptUntilTheClusterIsStable() {
        for (int delay : List.of(10, 20, 40)) {
            assertThat(secondsUntilSwitchover(peer(2), 100)).hasValue(delay);
            secondsUntilSwitchover(List.of(), 1);
        }
        secondsUntilSwitchover(List.of(), 2_000);
        assertThat(secondsUntilSwitchover(peer(2), 100)).hasValue(10);
    }

    @ParameterizedTest
    @CsvSource({
        "10.11.14, 11.4.5, 2, false",
        "8.0.40, 8.4.3, 2, false",
        "8.4.3, 8.4.7, 2, true",
        "8.4.7, 8.4.3, 1, false",
        "11.4.5, 10.11.14, 0, true",
        "9.6.0, 8.4.3, 1, true"
    })
    void olderSeriesLeadsWhateverThePriority(String own, String other, int otherPriority, boolean handsOver) {
        self = status(1, own);
        assertThat(secondsUntilSwitchover(peer(otherPriority, other), 100).isPresent())
                .isEqualTo(handsOver);
    }

    private List<PeerStatus> peer(int priority) {
        return peer(priority, "11.4.5");
    }

    private List<PeerStatus> peer(int priority, String version) {
        node.addDonor();
        return List.of(new PeerStatus(node.peers.get(0).member(), true, status(priority, version), Duration.ZERO, ""));
    }

    private static NodeStatus status(int priority, String version) {
        EngineSummary engine = new EngineSummary("engine", version, 1, 3306);
        return new NodeStatus(NodeState.FOLLOWING, "", 1, null, false, true, 9, 9, 0, 1, engine, null, null)
                .withLeaderPriority(priority);
    }

    private OptionalInt secondsUntilSwitchover(List<PeerStatus> peers, int limit) {
        return IntStream.range(0, limit)
                .filter(second -> preference
                        .poll(Duration.ofSeconds(seconds++).toNanos(), Optional.of(node.log.state()), self, peers)
                        .isPresent())
                .findFirst();
    }
}
