package io.shareddb.cluster.simulation;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.LogState;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.segment.MemoryDisk;
import io.shareddb.log.simulation.SimulatedNetwork;
import io.shareddb.log.simulation.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one schedule on a cluster of complete simulated nodes. The seed determines every event. For some seconds, faults
 * are injected while clients write. In the recovery phase that follows, every node must resume service without help and
 * hold the same data.
 */
final class ClusterSimulation {
    private static final int FIRST_PORT = 7_000;
    private static final int MAX_NODES = 9;
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(30);

    /** The time in which a node reacts to the end of a hang, for example with an election. */
    private static final Duration SETTLING_TIME = Duration.ofSeconds(1);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final long seed;
    private final Random random;
    private final VirtualTime time = new VirtualTime();
    private final DeterministicScheduler scheduler = new DeterministicScheduler(time);
    private final SimulatedNetwork network;
    private final Ledger ledger = new Ledger(scheduler);
    private final List<ModelNode> nodes = new ArrayList<>();
    private final List<NodeId> lostNodes = new ArrayList<>(); // Nodes that have lost their volumes.
    private final ModelNode.Environment environment;
    private final int writeIntervalMillis;
    private final int faultIntervalMillis;
    private final boolean changesMembership;
    private final boolean recordsVoters;
    private boolean recoveryPhase;
    private int pendingFaults;
    private int lastNodeNumber;
    private int writes;
    private int faults;

    /**
     * Creates the schedule for {@code seed}.
     *
     * @param directory the location of the captures' indexes, which are real files
     * @param trace receives a description of each event
     */
    ClusterSimulation(long seed, Path directory, ModelEngine.Features engineFeatures, Consumer<String> trace) {
        this.seed = seed;
        this.random = new Random(seed);
        this.network = new SimulatedNetwork(time, random);
        int size = random.nextInt(8) == 0 ? 5 : random.nextInt(12) == 0 ? 1 : 3;
        this.changesMembership = size > 1 && random.nextInt(2) == 0;
        this.writeIntervalMillis = 4 + random.nextInt(60);
        this.faultIntervalMillis = 200 + random.nextInt(2_500);
        this.lastNodeNumber = size;
        List<Member> founders =
                IntStream.rangeClosed(1, size).mapToObj(i -> member(i, i)).toList();
        ModelNode.ScheduleConfig config = new ModelNode.ScheduleConfig(
                1024 + random.nextInt(8192),
                10 + random.nextInt(60),
                random.nextInt(2) == 0 ? 4_000 : 1L << 30,
                random.nextInt(3) == 0 ? 20 : 10_000,
                random.nextInt(3) == 0 ? Optional.of(Duration.ofSeconds(5)) : Optional.empty(),
                engineFeatures);
        this.environment = new ModelNode.Environment(
                scheduler,
                time,
                network,
                random,
                ledger,
                directory,
                new Membership("simulation", "simulation", founders, null, List.of()),
                this::nodeAt,
                event -> trace.accept(String.format(Locale.ROOT, "%10.4f %s", time.nanos() / 1e9, event)),
                config);
        this.recordsVoters = random.nextInt(3) == 0;
        founders.forEach(member -> newNode(member, true));
        if (random.nextInt(3) == 0) {
            nodes.get(random.nextInt(size)).conditions().leaderPriority = 1;
        }
    }

    private ModelNode newNode(Member member, boolean founder) {
        ModelNode node = new ModelNode(environment, member, founder);
        node.conditions().recordsVoters = recordsVoters;
        nodes.add(node);
        return node;
    }

    /** Returns a member whose id contains {@code number} and whose ports are derived from {@code addressSlot}. */
    private static Member member(int number, int addressSlot) {
        int port = FIRST_PORT + addressSlot * 10;
        return new Member(
                new NodeId("n" + number), "node" + number, "127.0.0.1", port, port + 1, port + 2, NodeKind.FULL);
    }

    private @Nullable ModelNode nodeAt(PeerAddress address) {
        for (int i = nodes.size() - 1; i >= 0; i--) { // The newest node at an address wins.
            ModelNode node = nodes.get(i);
            if (node.member().clusterAddress().equals(address)) {
                return node.isUp() ? node : null;
            }
        }
        return null;
    }

    /**
     * Runs the schedule and returns the number of acknowledged rows. Throws an {@link AssertionError} if an invariant
     * is violated.
     */
    int run() {
        scheduler.run(this::runSchedule);
        return ledger.acknowledgedCount();
    }

    int faults() {
        return faults;
    }

    private void trace(String event) {
        environment.trace().accept(event);
    }

    private void runSchedule() {
        nodes.forEach(node -> after(random.nextInt(300), () -> startIfDown(node)));
        network.setFaultRates(0, 0, 0.001);
        after(100, this::write);
        scheduler.sleep(Duration.ofMillis(random.nextInt(4) == 0 ? random.nextInt(2_000) : 3_000));
        network.setFaultRates(
                random.nextInt(3) == 0 ? 0.05 * random.nextDouble() : 0,
                random.nextInt(3) == 0 ? 0.1 * random.nextDouble() : 0,
                random.nextInt(2) == 0 ? 0.05 * random.nextDouble() : 0.001);
        nodes.forEach(this::injectPowerLossOnWrites);
        injectFaults();
        restartFailedNodes();
        scheduler.sleep(Duration.ofMillis(2_000 + random.nextInt(20_000)));
        runRecoveryPhase();
    }

    private void after(int millis, Runnable action) {
        time.after(millis * 1_000_000L, action);
    }

    // ---- clients

    private void write() {
        if (recoveryPhase) {
            return;
        }
        int burst = random.nextInt(10) == 0 ? 1 + random.nextInt(20) : 1;
        for (int i = 0; i < burst; i++) {
            write(nodes.get(random.nextInt(nodes.size())));
        }
        after(1 + random.nextInt(2 * writeIntervalMillis), this::write);
    }

    /** Simulates a write by a client of the given node. A write that the leader rejects immediately has no effect. */
    private void write(ModelNode contactedNode) {
        ModelNode leader = contactedNode.isUp()
                ? nodes.stream()
                        .filter(node -> node.isUp() && node.role().view().writable())
                        .max(Comparator.comparingLong(node -> node.role().view().epoch()))
                        .orElse(contactedNode)
                : contactedNode;
        ModelNode target = random.nextInt(10) == 0 ? contactedNode : leader; // A deposed leader can receive writes too.
        String key = "k" + ++writes;
        int rows = random.nextInt(12) == 0 ? 2 + random.nextInt(12) : 1;
        target.write(IntStream.range(0, rows).mapToObj(i -> key + "." + i).toList());
    }

    // ---- faults

    private void injectFaults() {
        if (recoveryPhase) {
            return;
        }
        faults++;
        ModelNode node = nodes.get(random.nextInt(nodes.size()));
        if (random.nextInt(2) == 0) { // Prefer the leader, where faults have the most effect.
            node = nodes.stream()
                    .filter(other -> other.isUp() && other.role().view().writable())
                    .findFirst()
                    .orElse(node);
        }
        injectFault(node);
        if (random.nextInt(3) == 0) {
            network.heal();
        }
        after(random.nextInt(faultIntervalMillis), this::injectFaults);
    }

    private void injectFault(ModelNode node) {
        if (environment.config().engineFeatures().hanging() && random.nextInt(8) == 0) {
            hang(node);
            return;
        }
        if (random.nextInt(12) == 0) {
            spoilDisk(node);
            return;
        }
        switch (random.nextInt(changesMembership ? 20 : 16)) {
            case 0, 1 -> {
                node.killOperator();
                restart(node);
            }
            case 2, 3 -> {
                trace(node.id() + ": the engine crashes");
                node.engine().crash();
            }
            case 4 -> {
                node.killOperator();
                node.engine().crash();
                restart(node);
            }
            case 5, 6 -> losePower(node);
            case 7 -> nodes.forEach(this::losePower);
            case 8 -> {
                trace(node.id() + " is isolated");
                network.isolate(node.id(), nodes.stream().map(ModelNode::id).toList());
            }
            case 9 -> {
                NodeId other = nodes.get(random.nextInt(nodes.size())).id();
                trace(node.id() + " cannot reach " + other);
                network.cut(node.id(), other);
            }
            case 10 -> node.disk().failAfter(random.nextInt(30), random.nextInt(300));
            case 11 -> transfer(node);
            case 12 -> {
                node.stop();
                restart(node);
            }
            case 13 -> drain(node);
            case 14 -> loseEngineFiles(node);
            case 15 -> network.reportRefused(node.id(), 0.5);
            case 16, 17 -> join();
            case 18 -> remove(node);
            default -> replace(node);
        }
    }

    /** Lets the node's disk report for a while that it is full or has failed. Its writes still succeed. */
    private void spoilDisk(ModelNode node) {
        NodeConditions conditions = node.conditions();
        if (random.nextBoolean()) {
            trace(node.id() + ": the disk is full");
            conditions.diskFull = true;
        } else {
            trace(node.id() + ": the disk's probe fails");
            conditions.diskFailure = Optional.of("Input/output error");
        }
        Duration duration = Duration.ofMillis(random.nextInt(8_000));
        pendingFaults++;
        time.after(duration.plus(SETTLING_TIME).toNanos(), () -> pendingFaults--);
        time.after(duration.toNanos(), () -> {
            conditions.diskFull = false;
            conditions.diskFailure = Optional.empty();
        });
    }

    private void hang(ModelNode node) {
        Duration duration = Duration.ofMillis(random.nextInt(15_000));
        pendingFaults++;
        time.after(duration.plus(SETTLING_TIME).toNanos(), () -> pendingFaults--);
        switch (random.nextInt(6)) {
            case 0, 1 -> node.hangLog(duration);
            case 2 -> nodes.forEach(each -> each.hangLog(duration));
            case 3 -> node.hangEngineDisk(duration);
            default -> hangEngine(node, duration);
        }
    }

    private void hangEngine(ModelNode node, Duration duration) {
        trace(node.id() + ": the engine hangs");
        node.engine().hang();
        if (random.nextBoolean()) {
            time.after(duration.toNanos(), node.engine()::resume);
        }
    }

    /** Restarts the nodes whose disk has failed, either as a new process or after a power loss. */
    private void restartFailedNodes() {
        for (ModelNode node : List.copyOf(nodes)) {
            if (node.hasFailed()) {
                if (random.nextBoolean()) {
                    node.killOperator();
                    restart(node);
                } else {
                    losePower(node);
                }
            }
        }
        if (!recoveryPhase) {
            after(100, this::restartFailedNodes);
        }
    }

    private void losePower(ModelNode node) {
        MemoryDisk.Tearing[] tearings = MemoryDisk.Tearing.values();
        node.losePower(tearings[random.nextInt(tearings.length)]);
        restart(node);
    }

    private void restart(ModelNode node) {
        network.reportRefused(node.id(), 0.6);
        after(random.nextInt(random.nextInt(5) == 0 ? 8_000 : 600), () -> startIfDown(node));
    }

    private void startIfDown(ModelNode node) {
        if (!node.isUp() && !isGone(node)) {
            node.start();
        }
    }

    private boolean isGone(ModelNode node) {
        return node.wasRemoved() || lostNodes.contains(node.id());
    }

    private void transfer(ModelNode node) {
        if (node.isUp()) {
            trace(node.id() + " is asked to transfer leadership");
            var _ = node.role().transferLeadership(Optional.empty(), random.nextBoolean());
        }
    }

    private void drain(ModelNode node) {
        if (node.isUp()) {
            trace(node.id() + " is drained");
            node.role().drain(true);
            after(random.nextInt(3_000), () -> {
                if (node.isUp()) {
                    node.role().drain(false);
                }
            });
        }
    }

    /**
     * Deletes the engine's files, but only if at least two other nodes can provide a snapshot.
     */
    private void loseEngineFiles(ModelNode node) {
        long servingNodes = nodes.stream()
                .filter(other -> other != node && other.isUp())
                .filter(ModelNode::isServing)
                .count();
        if (servingNodes >= 2) {
            trace(node.id() + ": the engine's files are lost");
            node.engine().loseFiles();
        }
    }

    /** Injects occasional power losses just before and after the node writes a state document. */
    private void injectPowerLossOnWrites(ModelNode node) {
        Consumer<String> maybeLosePower = name -> {
            if (!recoveryPhase && node.isUp() && random.nextInt(150) == 0) {
                trace(node.id() + " loses power while writing " + name);
                losePower(node);
                throw new SimulatedProcess.TerminatedError();
            }
        };
        node.store().beforeWrite = maybeLosePower;
        node.store().afterWrite = maybeLosePower;
    }

    // ---- members

    private Optional<ModelNode> leader() {
        return nodes.stream()
                .filter(node ->
                        node.isUp() && node.log().filter(LogState::ready).isPresent())
                .max(Comparator.comparingLong(
                        node -> node.log().map(LogState::term).orElse(0L)));
    }

    private void join() {
        if (nodes.size() < MAX_NODES) {
            add(member(++lastNodeNumber, lastNodeNumber));
        }
    }

    private void add(Member member) {
        trace(member.id() + " joins at " + member.clusterAddress());
        ModelNode node = newNode(member, false);
        injectPowerLossOnWrites(node);
        node.start();
    }

    private void remove(ModelNode node) {
        leader().ifPresent(leader -> {
            Members members = leader.log().orElseThrow().committedMembers();
            // Otherwise too few voters may remain.
            boolean noVoterLost = lostNodes.stream().noneMatch(members::isVoter);
            if (noVoterLost && members.isVoter(node.id()) && members.voters().size() > 2) {
                trace(node.id() + " is being removed");
                var _ = leader.membership().remove(node.id(), false);
            }
        });
    }

    /** Simulates a lost volume: a new node starts at the same address. This happens only if a quorum keeps its data. */
    private void replace(ModelNode node) {
        if (nodes.size() >= MAX_NODES || node.wasRemoved()) {
            return;
        }
        leader().ifPresent(leader -> {
            Members members = leader.log().orElseThrow().committedMembers();
            long followingVoters = nodes.stream()
                    .filter(other -> other != leader) // The leader may still be in promotion.
                    .filter(other -> members.isVoter(other.id()) && other.state() == NodeState.FOLLOWING)
                    .filter(other -> canCatchUp(other, leader))
                    .count();
            // Otherwise a pending change may leave this node as one of two voters.
            boolean noChangePending = leader.log().orElseThrow().members().equals(members);
            if (node != leader
                    && noChangePending
                    && members.isVoter(node.id())
                    && followingVoters == members.voters().size() - 1
                    && followingVoters > 1) {
                trace(node.id() + " loses its volume");
                replaceWithEmptyNode(node);
            }
        });
    }

    /** A node that has just restarted follows before it learns that the leader lacks the entries that it needs. */
    private static boolean canCatchUp(ModelNode follower, ModelNode leader) {
        LogState log = leader.log().orElseThrow();
        return log.matchIndex().getOrDefault(follower.id(), 0L) >= log.firstIndex() - 1;
    }

    private void replaceWithEmptyNode(ModelNode node) {
        node.killOperator();
        node.engine().crash();
        int addressSlot = (node.member().clientPort() - FIRST_PORT) / 10;
        int number = ++lastNodeNumber;
        lostNodes.add(node.id());
        after(random.nextInt(2_000), () -> add(member(number, addressSlot)));
    }

    // ---- recovery

    /**
     * Stops injecting faults, then checks that within minutes every node serves without help and all nodes hold the
     * same data.
     */
    private void runRecoveryPhase() {
        trace("the faults end");
        recoveryPhase = true;
        network.heal();
        network.setFaultRates(0, 0, 0);
        nodes.forEach(node -> {
            node.disk().failAfter(Integer.MAX_VALUE, 0);
            if (node.isUp()) {
                node.role().drain(false);
            }
        });
        boolean served = scheduler.await(this::restartDownNodesAndCheckAllServe, RECOVERY_TIMEOUT, POLL_INTERVAL);
        ledger.check(
                served,
                () -> "some nodes are not serving after " + RECOVERY_TIMEOUT + " without faults: " + describe());
        int acknowledgedBefore = ledger.acknowledgedCount();
        boolean written =
                scheduler.await(() -> isWriteAcknowledged(acknowledgedBefore), PROGRESS_TIMEOUT, POLL_INTERVAL);
        ledger.check(written, () -> "no write was acknowledged after the faults ended: " + describe());
        scheduler.sleep(Duration.ofSeconds(2)); // Let pending client requests finish.
        boolean applied = scheduler.await(this::allEnginesCaughtUp, PROGRESS_TIMEOUT, POLL_INTERVAL);
        ledger.check(applied, () -> "some engines have not reached seq " + ledger.lastSeq() + ": " + describe());
        members().forEach(ModelNode::checkHistory);
        ledger.checkAcknowledged();
        members().forEach(node -> ledger.checkContent(node.id(), node.engine().disk()));
        trace("finished: " + ledger.describe());
    }

    /** Returns whether all nodes serve. Nodes that are down are restarted, which is the only intervention. */
    private boolean restartDownNodesAndCheckAllServe() {
        for (ModelNode node : List.copyOf(nodes)) {
            if (node.hasFailed()) {
                node.killOperator();
            }
            startIfDown(node);
        }
        // A node serves until it has noticed a hang, which may outlast the other faults.
        return pendingFaults == 0
                && nodes.stream()
                        .allMatch(node -> isGone(node)
                                || (node.isServing() && node.engine().isResponsive()))
                && leader().filter(ModelNode::isServing)
                        .filter(this::isPreferred)
                        .isPresent();
    }

    /** Returns whether no other voter has a higher priority than {@code leader}. */
    private boolean isPreferred(ModelNode leader) {
        Members members = leader.log().orElseThrow().members();
        return nodes.stream()
                .filter(node -> !isGone(node) && members.isVoter(node.id()))
                .allMatch(node -> node.conditions().leaderPriority <= leader.conditions().leaderPriority);
    }

    private boolean isWriteAcknowledged(int acknowledgedBefore) {
        boolean written = ledger.acknowledgedCount() > acknowledgedBefore;
        if (!written) {
            leader().ifPresent(this::write);
        }
        return written;
    }

    private List<ModelNode> members() {
        Members members =
                leader().flatMap(ModelNode::log).map(LogState::committedMembers).orElseThrow();
        return nodes.stream()
                .filter(node -> members.contains(node.id()) && !lostNodes.contains(node.id()))
                .toList();
    }

    private boolean allEnginesCaughtUp() {
        return leader().isPresent() // A node that has just become a voter may be the preferred leader.
                && members().stream()
                        .allMatch(node -> ledger.matches(node.engine().disk()));
    }

    private String describe() {
        StringBuilder text =
                new StringBuilder("seed ").append(seed).append(", ").append(ledger.describe());
        nodes.forEach(node -> text.append("\n  ").append(node.describe()));
        return text.toString();
    }
}
