package io.shareddb.log.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.log.MemberChange;
import io.shareddb.log.NodeId;
import io.shareddb.log.raft.LogSettings;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests on virtual time who holds a lease and how long commits wait for one. Each reader reads after every event, and
 * {@link SimulatedNode#readWithLease} checks each of these reads.
 */
class ReadLeaseTest {
    private static final Duration NO_PAUSE = ofMillis(50);

    private final Random random = new Random(7);
    private final VirtualTime time = new VirtualTime();
    private final SimulatedNetwork network = new SimulatedNetwork(time, random);
    private final SafetyChecker checker = new SafetyChecker();
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final List<SimulatedNode> readers = new ArrayList<>();
    private final Set<NodeId> unleased = new HashSet<>(); // The readers that have had a read without a lease.
    private int entries;

    private void start(int size, Duration roundTrip) {
        List<NodeId> ids = IntStream.rangeClosed(1, size)
                .mapToObj(i -> new NodeId("n" + i))
                .toList();
        for (NodeId id : ids) {
            network.setDistance(id, roundTrip.dividedBy(2));
            LogSettings settings = LogSettings.of("leases", id, ids).withSegmentBytes(1 << 16);
            nodes.add(new SimulatedNode(id, settings, network, time, random, checker));
        }
        nodes.forEach(SimulatedNode::start);
        commit();
    }

    private void startWithReaders(int size, Duration roundTrip) {
        start(size, roundTrip);
        readers.addAll(nodes);
        run(ofSeconds(2));
        unleased.clear();
    }

    private Optional<SimulatedNode> findLeader() {
        return nodes.stream()
                .filter(node -> node.isUp() && node.leadingTerm() > 0)
                .reduce((one, other) -> one.leadingTerm() > other.leadingTerm() ? one : other);
    }

    private SimulatedNode leader() {
        return findLeader().orElseThrow();
    }

    private SimulatedNode follower() {
        return nodes.stream().filter(node -> node != leader()).findFirst().orElseThrow();
    }

    private void run(Duration duration) {
        long endNanos = time.nanos() + duration.toNanos();
        while (time.step(endNanos)) {
            read();
        }
    }

    private void runUntil(BooleanSupplier condition) {
        long deadline = time.nanos() + ofSeconds(10).toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(time.step(deadline)).as("the condition holds in time").isTrue();
            read();
        }
    }

    private void read() {
        for (SimulatedNode node : readers) {
            if (node.isUp() && !node.readWithLease()) {
                unleased.add(node.id());
            }
        }
    }

    /** Commits one entry, and returns the time that this took, including any election. */
    private Duration commit() {
        long startNanos = time.nanos();
        runUntil(() -> findLeader().isPresent());
        ByteBuffer payload = ByteBuffer.wrap(("entry " + ++entries).getBytes(StandardCharsets.UTF_8));
        CompletableFuture<?> committed =
                leader().log().append(leader().leadingTerm(), payload).toCompletableFuture();
        runUntil(committed::isDone);
        assertThat(committed).isCompleted();
        return Duration.ofNanos(time.nanos() - startNanos);
    }

    /** Commits an entry every 20 ms, and returns the duration of each commit. */
    private List<Duration> commitFor(Duration period) {
        List<Duration> durations = new ArrayList<>();
        for (long endNanos = time.nanos() + period.toNanos(); time.nanos() < endNanos; run(ofMillis(20))) {
            durations.add(commit());
        }
        return durations;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void everyReaderKeepsItsLeaseBesideCommits(int size) {
        startWithReaders(size, Duration.ZERO);

        assertThat(commitFor(ofSeconds(5))).allMatch(duration -> duration.compareTo(ofMillis(3)) < 0);
        assertThat(unleased).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {80, 200})
    void equallyDistantNodesKeepTheirLeasesAndCommitInOneRoundTrip(int roundTripMillis) {
        startWithReaders(3, ofMillis(roundTripMillis));

        assertThat(Collections.max(commitFor(ofSeconds(20)))).isLessThan(ofMillis(roundTripMillis + 3));
        assertThat(unleased).isEmpty();
    }

    @Test
    void crashedFollowerPausesCommitsOnce() {
        startWithReaders(3, Duration.ZERO);

        follower().kill();

        assertThat(commitFor(ofSeconds(5)))
                .filteredOn(duration -> duration.compareTo(NO_PAUSE) > 0)
                .singleElement()
                .satisfies(pause -> assertThat(pause).isLessThan(ofMillis(300)));
        assertThat(unleased).isEmpty();
    }

    @Test
    void followerWithoutReadersDelaysNothing() {
        start(3, Duration.ZERO);
        readers.add(leader());
        run(ofSeconds(1));

        follower().kill();

        assertThat(Collections.max(commitFor(ofSeconds(1)))).isLessThan(NO_PAUSE);
    }

    @Test
    void followerThatStopsReleasesItsLease() {
        startWithReaders(3, Duration.ZERO);
        SimulatedNode follower = follower();

        follower.log().close();
        follower.kill();

        assertThat(commit()).isLessThan(NO_PAUSE);
    }

    @Test
    void followerThatFreezesAgainAndAgainPausesCommitsEverMoreRarely() {
        startWithReaders(3, Duration.ZERO);
        SimulatedNode follower = follower();
        List<Duration> durations = new ArrayList<>();

        for (int freeze = 0; freeze < 100; freeze++) {
            follower.pause(ofSeconds(1));
            durations.addAll(commitFor(ofSeconds(2)));
        }

        assertThat(durations)
                .filteredOn(duration -> duration.compareTo(NO_PAUSE) > 0)
                .hasSizeBetween(1, 5);
    }

    @ParameterizedTest
    @ValueSource(ints = {6, 30, 160})
    void distantFollowerGetsNoLeaseAndDelaysNoCommit(int roundTripMillis) {
        start(3, Duration.ZERO);
        SimulatedNode follower = follower();
        network.setDistance(follower.id(), ofMillis(roundTripMillis / 2));
        readers.addAll(nodes);
        run(ofSeconds(1));
        unleased.clear();

        assertThat(Collections.max(commitFor(ofSeconds(20)))).isLessThan(ofMillis(5));
        assertThat(unleased).containsExactly(follower.id());

        network.setDistance(follower.id(), Duration.ZERO);
        run(ofSeconds(1));
        assertThat(follower.readWithLease()).as("after it has come near").isTrue();
    }

    @Test
    void followerThatIsLateForEveryCommitLosesItsLease() {
        startWithReaders(3, Duration.ZERO);
        SimulatedNode follower = follower();
        List<Duration> durations = new ArrayList<>();

        for (int entry = 0; entry < 4_000; entry++) {
            follower.pause(ofMillis(10)); // Its disk is slow.
            durations.add(commit());
            run(ofMillis(20));
        }

        assertThat(durations)
                .filteredOn(duration -> duration.compareTo(ofMillis(5)) > 0)
                .hasSizeBetween(16, 200);
        assertThat(unleased).containsExactly(follower.id());
    }

    @Test
    void recoveredFollowerGetsItsLeaseBack() {
        startWithReaders(3, Duration.ZERO);
        follower().pause(ofSeconds(1));
        commitFor(ofSeconds(12));
        unleased.clear();

        commitFor(ofSeconds(1));

        assertThat(unleased).isEmpty();
    }

    @Test
    void leasesEndWithoutReads() {
        startWithReaders(3, Duration.ZERO);
        readers.clear();

        run(ofSeconds(50));
        assertThat(nodes).allMatch(SimulatedNode::readWithLease);
        run(ofSeconds(130)); // The requests of followers keep the leader active for another minute.
        assertThat(nodes).noneMatch(SimulatedNode::readWithLease);
    }

    @Test
    void followerReleasesItsLeaseAfterManyEntriesWithoutReads() {
        startWithReaders(3, Duration.ZERO);
        readers.clear();

        IntStream.range(0, 1_500).forEach(entry -> commit());

        assertThat(follower().readWithLease()).isFalse();
        assertThat(leader().readWithLease()).isTrue();
    }

    @Test
    void electionWaitsForTheLeaseOfAnIsolatedLeader() {
        startWithReaders(3, Duration.ZERO);
        SimulatedNode former = leader();
        long startNanos = time.nanos();

        network.isolate(former.id(), nodes.stream().map(SimulatedNode::id).toList());
        network.reportRefused(former.id(), 1);
        runUntil(() -> findLeader().filter(leader -> leader != former).isPresent());

        assertThat(former.leadingTerm()).as("it has not noticed").isPositive();
        assertThat(former.readWithLease()).isFalse();
        assertThat(Duration.ofNanos(time.nanos() - startNanos)).isBetween(ofMillis(150), ofMillis(400));
    }

    @Test
    void transferOfLeadershipWaitsForNoLease() {
        startWithReaders(5, Duration.ZERO);
        SimulatedNode successor = follower();
        long startNanos = time.nanos();

        var _ = leader().log().transferLeadership(successor.id(), ofSeconds(1));
        runUntil(() -> successor.leadingTerm() > 0);
        commit();

        assertThat(Duration.ofNanos(time.nanos() - startNanos)).isLessThan(NO_PAUSE);
    }

    @Test
    void removalOfAHolderDelaysNoCommit() {
        startWithReaders(3, Duration.ZERO);

        leader().changeMembership(MemberChange.Kind.REMOVE, follower().id());

        assertThat(Collections.max(commitFor(ofSeconds(1)))).isLessThan(NO_PAUSE);
        assertThat(leader().log().state().committedMembers().voters()).hasSize(2);
    }

    @Test
    void leaseEndsWhileItsMachineIsSuspended() {
        startWithReaders(3, Duration.ZERO);
        SimulatedNode follower = follower();
        network.isolate(follower.id(), nodes.stream().map(SimulatedNode::id).toList());

        follower.suspend(ofSeconds(1));
        commitFor(ofSeconds(1));

        assertThat(follower.readWithLease()).isFalse();
    }

    @Test
    void restartedVoterKeepsThePromisesThatItHasForgotten() {
        startWithReaders(3, Duration.ZERO);
        SimulatedNode former = leader();
        List<SimulatedNode> others =
                nodes.stream().filter(node -> node != former).toList();
        long startNanos = time.nanos();

        network.isolate(former.id(), nodes.stream().map(SimulatedNode::id).toList());
        for (SimulatedNode node : others) {
            node.kill();
            node.disk().kill();
            node.start();
        }
        runUntil(() -> others.stream().anyMatch(node -> node.leadingTerm() > 0));

        assertThat(Duration.ofNanos(time.nanos() - startNanos)).isGreaterThan(ofMillis(750));
    }
}
