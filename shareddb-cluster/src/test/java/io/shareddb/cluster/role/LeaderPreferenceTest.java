package io.shareddb.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerStatus;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LeaderPreferenceTest {
    private final RoleFixture node = new RoleFixture();
    private final LeaderPreference preference = new LeaderPreference(RoleFixture.LOCAL_ID, 1, Duration.ofSeconds(10));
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

    private List<PeerStatus> peer(int priority) {
        node.addDonor();
        PeerStatus peer = node.peers.get(0);
        NodeStatus status = Objects.requireNonNull(peer.lastKnown()).withLeaderPriority(priority);
        return List.of(new PeerStatus(peer.member(), true, status, Duration.ZERO, ""));
    }

    private OptionalInt secondsUntilSwitchover(List<PeerStatus> peers, int limit) {
        return IntStream.range(0, limit)
                .filter(second -> preference
                        .poll(Duration.ofSeconds(seconds++).toNanos(), Optional.of(node.log.state()), peers)
                        .isPresent())
                .findFirst();
    }
}
