package io.shareddb.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.cluster.member.RestartPlan;
import io.shareddb.cluster.member.RestartPlan.State;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.NodeStatus.Condition;
import io.shareddb.cluster.restart.RollingRestart;
import io.shareddb.engine.StartValues;
import io.shareddb.engine.role.Clients.Work;
import io.shareddb.log.NodeId;
import io.shareddb.log.simulation.SimulatedNetwork;
import io.shareddb.log.simulation.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests rolling restarts with scripted events, on a simulated cluster whose clients write all the time. */
class RollingRestartTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration A_WHILE = Duration.ofSeconds(10);
    private static final Work LONG_READ = new Work("session 7 has been reading", Duration.ZERO, Work.Kind.STATEMENT);

    private final Random random = new Random(1);
    private final VirtualTime time = new VirtualTime();
    private final DeterministicScheduler scheduler = new DeterministicScheduler(time);
    private final Ledger ledger = new Ledger(scheduler);
    private final List<ModelNode> nodes = new ArrayList<>();
    private final List<CompletableFuture<Integer>> oldEngines = new ArrayList<>();
    private final Set<Long> epochs = new HashSet<>();
    private final Path directory;
    private int writes;

    RollingRestartTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5})
    void everyEngineRestartsWithTheLeaderLast(int size) {
        run(size, () -> {
            ModelNode leader = leader();
            begin(false);

            assertThat(awaitEnd(State.DONE).restarted()).hasSize(size).endsWith(leader.id());
            assertThat(oldEngines).allMatch(CompletableFuture::isDone);
            assertThat(epochs).hasSizeLessThanOrEqualTo(2);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "0, ''",
        "0, stops",
        "0, starts",
        "1, ''",
        "1, stops",
        "1, starts",
        "2, ''",
        "2, hands",
        "2, stops",
        "2, starts"
    })
    void restartSurvivesTheDeathOfItsCoordinator(int turn, String step) {
        run(3, () -> {
            ModelNode coordinator = node(begin(false).remaining().get(turn));
            await(() ->
                    plan(coordinator).filter(plan -> plan.step() == turn).isPresent() && hasReached(coordinator, step));
            coordinator.killOperator();
            scheduler.sleep(A_WHILE);
            coordinator.start();

            awaitEnd(State.DONE);
            assertThat(oldEngines).allMatch(CompletableFuture::isDone);
        });
    }

    @ParameterizedTest
    @CsvSource({"0, stops", "0, starts", "1, stops", "1, starts"})
    void restartSurvivesTheDeathOfTheLeader(int turn, String step) {
        run(3, () -> {
            ModelNode leader = leader();
            ModelNode coordinator = node(begin(false).remaining().get(turn));
            await(() -> hasReached(coordinator, step));
            leader.killOperator();
            scheduler.sleep(A_WHILE);
            leader.start();

            assertThat(awaitEnd(State.DONE).restarted()).hasSize(3);
        });
    }

    @Test
    void noEngineStopsWhileAnotherNodeIsDown() {
        run(3, () -> {
            RestartPlan plan = begin(false);
            ModelNode first = node(plan.remaining().getFirst());
            ModelNode second = node(plan.remaining().get(1));
            second.killOperator();
            scheduler.sleep(A_WHILE);
            assertThat(activity(first)).contains(second.member().name() + " is unreachable");
            assertThat(oldEngines).noneMatch(CompletableFuture::isDone);

            second.start();
            awaitEnd(State.DONE);
        });
    }

    @Test
    void restartFailsIfItsCoordinatorStaysAway() {
        run(3, () -> {
            ModelNode first = node(begin(false).remaining().getFirst());
            first.killOperator();
            writes = -1;
            scheduler.sleep(RollingRestart.TURN_TIMEOUT.plus(A_WHILE));
            first.start();

            assertThat(awaitEnd(State.FAILED).failure()).contains("has been unreachable for 10 minutes");
        });
    }

    @Test
    void valueWithWhichTheEngineDoesNotStartStopsTheRestart() {
        run(3, () -> {
            StartValues values = new StartValues(directory);
            values.set(Map.of("page_size", "7"));
            nodes.forEach(node -> node.engine().startValues(values));
            begin(false);

            assertThat(awaitEnd(State.FAILED).failure()).contains("did not start after the change of page_size");
            assertThat(oldEngines).filteredOn(CompletableFuture::isDone).hasSize(1);
        });
    }

    @Test
    void followerFinishesItsReadsAndAnyNodeCanCancel() {
        run(3, () -> {
            nodes.forEach(node -> node.proxy().reads(List.of(LONG_READ)));
            RestartPlan plan = begin(false);
            ModelNode first = node(plan.remaining().getFirst());
            scheduler.sleep(A_WHILE);
            assertThat(first.role().view().vacating()).isTrue();
            assertThat(activity(first)).contains("session 7");
            assertThatThrownBy(() -> begin(false)).hasMessageContaining("is still running");

            node(plan.remaining().get(1)).restart().cancel(plan.request().id());
            awaitEnd(State.CANCELLED);
            await(() -> !first.role().view().vacating());
            assertThat(oldEngines).noneMatch(CompletableFuture::isDone);

            begin(true);
            assertThat(awaitEnd(State.DONE).generation()).isEqualTo(2);
        });
    }

    @Test
    void leadershipMovesToAFollowerThatHasFinishedItsReads() {
        run(3, () -> {
            List<NodeId> order = begin(false).remaining();
            ModelNode second = node(order.get(1));
            await(() -> hasReached(second, "starts"));
            nodes.stream()
                    .filter(node -> !leads(node))
                    .forEach(node -> node.proxy().reads(List.of(LONG_READ)));
            scheduler.sleep(A_WHILE);
            assertThat(leader().id()).isEqualTo(order.getLast());

            second.proxy().reads(List.of());
            awaitEnd(State.DONE);
            assertThat(leader()).isEqualTo(second);
            await(() -> nodes.stream().noneMatch(node -> node.role().view().vacating()));
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void twoNodesThatStartARestartAtOnceAgreeOnOne(int size) {
        run(size, () -> {
            List<NodeId> order = nodes.stream().map(ModelNode::id).toList();
            nodes.getFirst().restart().start(request("op-1", false), order);
            nodes.getLast().restart().start(request("op-2", false), order.reversed());

            assertThat(awaitEnd(State.DONE).request().id()).isEqualTo("op-2");
        });
    }

    private void run(int size, Runnable script) {
        List<Member> founders = IntStream.rangeClosed(1, size)
                .mapToObj(RollingRestartTest::member)
                .toList();
        var environment = new ModelNode.Environment(
                scheduler,
                time,
                new SimulatedNetwork(time, random),
                random,
                ledger,
                directory,
                new Membership("simulation", "simulation", founders, null, List.of()),
                this::nodeAt,
                _ -> {},
                new ModelNode.ScheduleConfig(8192, 50, 1L << 30, 10_000, Optional.empty(), ModelEngine.Features.NONE));
        founders.forEach(member -> nodes.add(new ModelNode(environment, member, true)));
        scheduler.run(() -> {
            nodes.forEach(ModelNode::start);
            await(() -> nodes.stream().allMatch(ModelNode::isServing));
            scheduler.sleep(Duration.ofSeconds(2));
            nodes.forEach(node -> oldEngines.add(node.engine().whenExited().toCompletableFuture()));
            writeAndCheck();
            script.run();
            writes = -1;
            await(() -> nodes.stream()
                    .allMatch(node ->
                            node.isServing() && ledger.matches(node.engine().disk())));
            ledger.checkAcknowledged();
        });
    }

    /** Repeats until {@code writes} is negative. */
    private void writeAndCheck() {
        if (writes < 0) {
            return;
        }
        nodes.stream().filter(RollingRestartTest::leads).forEach(leader -> {
            epochs.add(leader.role().view().epoch());
            leader.write(List.of("k" + writes++));
        });
        long restarting = nodes.stream()
                .filter(node -> node.isUp() && status(node).conditions().contains(Condition.RESTARTING))
                .count();
        ledger.check(restarting <= 1, () -> "two engines restart at once: " + describe());
        time.after(Duration.ofMillis(200).toNanos(), this::writeAndCheck);
    }

    /** An engine can start between two polls, so the activity does not always show that step. */
    private boolean hasReached(ModelNode coordinator, String step) {
        return step.equals("starts")
                ? oldEngines.get(nodes.indexOf(coordinator)).isDone()
                : activity(coordinator).contains(step);
    }

    private RestartPlan begin(boolean force) {
        List<NodeId> order = nodes.stream()
                .sorted(Comparator.comparing(RollingRestartTest::leads))
                .map(ModelNode::id)
                .toList();
        return leader().restart().start(request("op-1", force), order);
    }

    private static RestartPlan.Request request(String id, boolean force) {
        return new RestartPlan.Request(id, "admin", null, null, "1970-01-01T00:00:00Z", force);
    }

    private RestartPlan awaitEnd(State expected) {
        await(() -> nodes.stream().map(RollingRestartTest::plan).distinct().count() == 1
                && !plan(nodes.getFirst()).orElseThrow().running());
        RestartPlan ended = plan(nodes.getFirst()).orElseThrow();
        assertThat(ended.state()).as(ended.failure()).isEqualTo(expected);
        return ended;
    }

    private void await(BooleanSupplier condition) {
        assertThat(scheduler.await(condition, TIMEOUT, Duration.ofMillis(20)))
                .as(this::describe)
                .isTrue();
    }

    private String describe() {
        return nodes.stream()
                .map(node -> node.describe() + (node.isUp() ? " " + status(node).restart() : ""))
                .collect(Collectors.joining("\n"));
    }

    private static Optional<RestartPlan> plan(ModelNode node) {
        return node.restart().plan();
    }

    private static NodeStatus status(ModelNode node) {
        return node.report().status();
    }

    private static String activity(ModelNode node) {
        return Objects.requireNonNull(status(node).restart()).activity();
    }

    private static boolean leads(ModelNode node) {
        return node.isServing() && node.role().view().writable();
    }

    private ModelNode leader() {
        return nodes.stream().filter(RollingRestartTest::leads).findFirst().orElseThrow();
    }

    private ModelNode node(NodeId id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
    }

    private @Nullable ModelNode nodeAt(PeerAddress address) {
        return nodes.stream()
                .filter(node -> node.isUp() && node.member().clusterAddress().equals(address))
                .findFirst()
                .orElse(null);
    }

    private static Member member(int number) {
        int port = 7_000 + number * 10;
        return new Member(new NodeId("n" + number), "node" + number, "127.0.0.1", port, port + 1, port + 2);
    }
}
