package io.shareddb.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.log.NodeId;
import io.shareddb.log.simulation.SimulatedNetwork;
import io.shareddb.log.simulation.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Shows that the cluster works with an engine family other than MySQL. Three nodes run the real role, Raft log and
 * history in virtual time. Each engine is a {@link ModelEngine}: a map from keys to the transactions that wrote them,
 * with {@link ModelSnapshot} as its snapshot format.
 */
class ToyEngineTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1); // Measured in virtual time.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** An empty engine that lacks more transactions than this gets a snapshot instead of a replay. */
    private static final long REPLAY_LIMIT = 2;

    private final Random random = new Random(1);
    private final VirtualTime time = new VirtualTime();
    private final DeterministicScheduler scheduler = new DeterministicScheduler(time);
    private final Ledger ledger = new Ledger(scheduler);
    private final List<ModelNode> nodes = new ArrayList<>();
    private final List<String> trace = new ArrayList<>();

    @TempDir
    Path directory;

    @Test
    void capturesFailsOverAndReseeds() {
        scheduler.run(() -> {
            startThreeNodes(1L << 30);

            // Capture: the leader's writes reach the followers through the log.
            ModelNode first = awaitLeader();
            write(first, "a");
            write(first, "b");
            awaitKeysOnRunningNodes("a", "b");

            // Failover: another node accepts writes in a later epoch.
            long firstEpoch = first.role().view().epoch();
            first.killOperator();
            first.engine().crash();
            ModelNode second = awaitLeader();
            assertThat(second.role().view().epoch()).isGreaterThan(firstEpoch);
            write(second, "c");
            awaitKeysOnRunningNodes("a", "b", "c");

            // Reseed: the former leader returns without its engine's data, loads a snapshot and follows again.
            String snapshot = first.id() + " gets a copy from ";
            assertThat(trace).noneMatch(line -> line.startsWith(snapshot));
            first.engine().loseFiles();
            first.start();
            await("the reseeded node serves", first::isServing);
            assertThat(trace).anyMatch(line -> line.startsWith(snapshot));
            write(awaitLeader(), "d");
            awaitKeysOnRunningNodes("a", "b", "c", "d");

            nodes.forEach(ModelNode::checkHistory);
            ledger.checkAcknowledged();
            nodes.forEach(node -> ledger.checkContent(node.id(), node.engine().disk()));
        });
        assertThat(ledger.lastSeq()).isEqualTo(4);
    }

    @Test
    void nodeMissingCompactedEntriesRejoinsUnderNewId() {
        scheduler.run(() -> {
            startThreeNodes(4_000);
            ModelNode leader = awaitLeader();
            ModelNode lagging = nodes.get((nodes.indexOf(leader) + 1) % nodes.size());
            NodeId formerId = lagging.id();
            long nextIndex = lagging.log().orElseThrow().lastIndex() + 1;
            lagging.killOperator();

            // Compaction needs a checkpoint (one per 512 transactions) that precedes the last two segments.
            String[] keys = IntStream.range(0, 1_000).mapToObj(i -> "k" + i).toArray(String[]::new);
            for (String key : keys) {
                write(leader, key);
            }
            await(
                    "no running node retains entry " + nextIndex,
                    () -> nodes.stream()
                            .flatMap(node -> node.log().stream())
                            .allMatch(log -> log.firstIndex() > nextIndex));

            lagging.start();

            await("the node serves under a new id", () -> !lagging.id().equals(formerId) && lagging.isServing());
            awaitKeysOnRunningNodes(keys);
            assertThat(leader.log().orElseThrow().committedMembers().all())
                    .contains(lagging.id())
                    .doesNotContain(formerId);
        });
    }

    private void startThreeNodes(long retainedLogBytes) {
        List<Member> founders =
                IntStream.rangeClosed(1, 3).mapToObj(ToyEngineTest::member).toList();
        ModelNode.Environment environment = new ModelNode.Environment(
                scheduler,
                time,
                new SimulatedNetwork(time, random),
                random,
                ledger,
                directory,
                new Membership("simulation", "simulation", founders, null, List.of()),
                this::runningNodeAt,
                trace::add,
                new ModelNode.ScheduleConfig(
                        8192, 50, retainedLogBytes, REPLAY_LIMIT, Optional.empty(), ModelEngine.Features.NONE));
        founders.forEach(member -> nodes.add(new ModelNode(environment, member, true)));
        nodes.forEach(ModelNode::start);
        await("every node serves", () -> nodes.stream().allMatch(ModelNode::isServing));
    }

    private static Member member(int number) {
        int port = 7000 + 10 * number;
        return new Member(
                new NodeId("n" + number), "node" + number, "127.0.0.1", port, port + 1, port + 2, NodeKind.FULL);
    }

    private @Nullable ModelNode runningNodeAt(PeerAddress address) {
        return nodes.stream()
                .filter(node -> node.isUp() && node.member().clusterAddress().equals(address))
                .findFirst()
                .orElse(null);
    }

    private Optional<ModelNode> leader() {
        return nodes.stream()
                .filter(node -> node.isServing() && node.role().view().writable())
                .findFirst();
    }

    private ModelNode awaitLeader() {
        await("a node accepts writes", () -> leader().isPresent());
        return leader().orElseThrow();
    }

    private void write(ModelNode leader, String key) {
        int before = ledger.acknowledgedCount();
        assertThat(leader.write(List.of(key))).isTrue();
        await(key + " is acknowledged", () -> ledger.acknowledgedCount() > before);
    }

    private void awaitKeysOnRunningNodes(String... keys) {
        Set<String> expected = Set.of(keys);
        await(
                "every running engine holds " + List.of(keys),
                () -> nodes.stream()
                        .filter(ModelNode::isUp)
                        .allMatch(node -> node.engine().disk().rows().keySet().equals(expected)));
    }

    private void await(String description, BooleanSupplier condition) {
        assertThat(scheduler.await(condition, TIMEOUT, POLL_INTERVAL))
                .as("%s; trace: %s", description, trace)
                .isTrue();
    }
}
