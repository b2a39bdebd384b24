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
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests each policy of a member with scripted events, on a simulated cluster of three complete nodes. */
class MemberPoliciesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration A_WHILE = Duration.ofSeconds(5);

    private final Random random = new Random(1);
    private final VirtualTime time = new VirtualTime();
    private final DeterministicScheduler scheduler = new DeterministicScheduler(time);
    private final Ledger ledger = new Ledger(scheduler);
    private final List<ModelNode> nodes = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private final ModelNode.Environment environment;

    MemberPoliciesTest(@TempDir Path directory) {
        List<Member> founders = List.of(member(1), member(2), member(3));
        environment = new ModelNode.Environment(
                scheduler,
                time,
                new SimulatedNetwork(time, random),
                random,
                ledger,
                directory,
                new Membership("simulation", "simulation", founders, null, List.of()),
                this::nodeAt,
                events::add,
                new ModelNode.ScheduleConfig(
                        8192, 50, 1L << 30, 1, Optional.empty(), new ModelEngine.Features(false, false, false)));
        founders.forEach(member -> nodes.add(new ModelNode(environment, member, true)));
    }

    @Test
    void leaderWithFullDiskHandsOverToANodeWithSpace() {
        run(() -> {
            ModelNode first = leader();

            first.conditions().diskFull = true;

            await(() -> nodes.stream().anyMatch(node -> !node.equals(first) && leads(node)));
        });
    }

    @Test
    void leaderStaysIfNoQuorumHasSpace() {
        run(() -> {
            ModelNode first = leader();
            long epoch = first.role().view().epoch();
            follower(0).conditions().diskFull = true;
            scheduler.sleep(A_WHILE);

            first.conditions().diskFull = true;
            scheduler.sleep(A_WHILE);

            assertThat(leader().role().view().epoch()).isEqualTo(epoch);
        });
    }

    @Test
    void leaderWithFailedDiskHandsOverToTheNodeWithAWorkingDisk() {
        run(() -> {
            ModelNode first = leader();
            ModelNode healthy = follower(1);
            follower(0).conditions().diskFailure = Optional.of("Input/output error");
            scheduler.sleep(A_WHILE);

            first.conditions().diskFailure = Optional.of("Input/output error");

            await(() -> leads(healthy));
        });
    }

    @Test
    void leadershipReturnsToThePreferredNodeAfterItsRestart() {
        run(() -> {
            ModelNode preferred = follower(1);
            preferred.conditions().leaderPriority = 1;
            await(() -> leads(preferred));

            preferred.killOperator();
            await(() -> nodes.stream().anyMatch(MemberPoliciesTest::leads));
            preferred.start();

            await(() -> leads(preferred));
        });
    }

    @Test
    void leaderThatRefusesASettingYieldsToTheNodeThatHasIt() {
        run(() -> {
            ModelNode able = follower(1);
            follower(0).conditions().refusesSetting = true;

            leader().conditions().refusesSetting = true;

            await(() -> leads(able));
        });
    }

    @Test
    void newNodeVotesOnlyAfterTheLeadersEngineListsIt() {
        nodes.forEach(node -> node.conditions().recordsVoters = true);
        run(() -> {
            ModelNode leader = leader();
            assertThat(leader.conditions().recordedVoters()).containsExactly("n1", "n2", "n3");
            leader.conditions().refusesVoters = true;
            ModelNode lost = follower(0);
            lost.killOperator();
            var _ = leader.membership().remove(lost.id(), false);
            ModelNode joiner = new ModelNode(environment, member(4), false);
            nodes.add(joiner);

            joiner.start();
            await(joiner::isServing);
            scheduler.sleep(A_WHILE);
            assertThat(isVoter(joiner)).isFalse();

            leader.conditions().refusesVoters = false;
            await(() -> isVoter(joiner));
            assertThat(leader.conditions().recordedVoters()).contains("n4");
        });
    }

    @Test
    void reseedCopiesOnlyFromAnAllowedDonor() {
        run(() -> {
            ModelNode damaged = follower(0);
            damaged.donors().restrictTo(Set.of(leader().id().value())); // The other follower would rank first.

            var _ = damaged.role().reseed("its data differs");
            await(() -> !damaged.isServing());
            await(damaged::isServing);

            assertThat(events)
                    .filteredOn(event -> event.contains("gets a copy"))
                    .containsOnly(damaged.id() + " gets a copy from " + leader().id());
        });
    }

    /** Runs {@code script} on a cluster that serves and has committed some rows. */
    private void run(Runnable script) {
        scheduler.run(() -> {
            nodes.forEach(ModelNode::start);
            await(() -> nodes.stream().allMatch(ModelNode::isServing));
            IntStream.range(0, 5).forEach(row -> leader().write(List.of("k" + row)));
            scheduler.sleep(A_WHILE);
            script.run();
            ledger.checkAcknowledged();
        });
    }

    private void await(BooleanSupplier condition) {
        assertThat(scheduler.await(condition, TIMEOUT, Duration.ofMillis(10)))
                .as(() -> nodes.stream().map(ModelNode::describe).collect(Collectors.joining("\n")))
                .isTrue();
    }

    private static boolean leads(ModelNode node) {
        return node.isServing() && node.role().view().writable();
    }

    private ModelNode leader() {
        return nodes.stream().filter(MemberPoliciesTest::leads).findFirst().orElseThrow();
    }

    private ModelNode follower(int index) {
        return nodes.stream().filter(node -> !leads(node)).toList().get(index);
    }

    private boolean isVoter(ModelNode node) {
        return leader().log().orElseThrow().members().isVoter(node.id());
    }

    private @Nullable ModelNode nodeAt(PeerAddress address) {
        return nodes.stream()
                .filter(node -> node.isUp() && node.member().clusterAddress().equals(address))
                .findFirst()
                .orElse(null);
    }

    private static Member member(int number) {
        int port = 7_000 + number * 10;
        return new Member(
                new NodeId("n" + number), "node" + number, "127.0.0.1", port, port + 1, port + 2, NodeKind.FULL);
    }
}
