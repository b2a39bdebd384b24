package io.shareddb.log.simulation;

import io.shareddb.log.MemberChange;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.raft.LogSettings;
import io.shareddb.log.segment.MemoryDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * One simulation run, fully determined by its seed. A cluster suffers a few seconds of faults. Then the faults stop,
 * and all members must deliver a final entry.
 */
final class Simulation {
    /** A hung disk blocks the log thread for many leader timeouts. */
    private static final int MAX_HANG_MILLIS = 5_000;

    private static final long MILLIS = 1_000_000;
    private static final long SECONDS = 1_000 * MILLIS;
    private static final int MAX_MEMBERS = 6;
    private static final int MAX_NODES = 12;
    private static final long CONVERGENCE_TIMEOUT_NANOS = 60 * SECONDS;

    private final Random random;
    private final VirtualTime time = new VirtualTime();
    private final SimulatedNetwork network;
    private final SafetyChecker checker = new SafetyChecker();
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final List<NodeId> ids = new ArrayList<>();
    private final int appendEveryMillis;
    private final int snapshotEvery;
    private final int segmentBytes;
    private final boolean changesMembership;
    private final int readerShare; // In thirds of the nodes.
    private final boolean suspendsMachines;
    private boolean faultsStopped;
    private long leasedReads;
    private int appends;
    private int crashes;

    Simulation(long seed) {
        this.random = new Random(seed);
        this.network = new SimulatedNetwork(time, random);
        int size = random.nextInt(5) == 0 ? 5 : 3;
        this.changesMembership = random.nextInt(3) > 0;
        List<NodeId> initialVoters = IntStream.rangeClosed(1, changesMembership ? random.nextInt(size) + 1 : size)
                .mapToObj(i -> new NodeId("n" + i))
                .toList();
        this.appendEveryMillis = 10 + random.nextInt(80);
        this.snapshotEvery = 10 + random.nextInt(30);
        this.segmentBytes = 1024 + random.nextInt(4096);
        this.readerShare = random.nextInt(4);
        this.suspendsMachines = random.nextBoolean();
        initialVoters.forEach(id -> addNode(id, initialVoters));
    }

    private SimulatedNode addNode(NodeId id, List<NodeId> voters) {
        LogSettings settings = new LogSettings(
                "simulation",
                id,
                voters,
                segmentBytes,
                snapshotEvery,
                200,
                1 << 20,
                random.nextInt(2_000),
                Duration.ofMillis(100),
                Duration.ofMillis(500));
        SimulatedNode node = new SimulatedNode(id, settings, network, time, random, checker);
        ids.add(id);
        nodes.add(node);
        return node;
    }

    /**
     * Runs the simulation and returns the number of acknowledged appends.
     *
     * @throws AssertionError if an invariant is violated
     */
    int run() {
        nodes.forEach(SimulatedNode::start);
        long faultPeriodNanos = (1 + random.nextInt(5)) * SECONDS;
        network.setFaultRates(
                random.nextInt(3) == 0 ? 0.1 * random.nextDouble() : 0,
                random.nextInt(3) == 0 ? 0.1 * random.nextDouble() : 0,
                random.nextInt(2) == 0 ? 0.1 * random.nextDouble() : 0.001);
        append();
        injectFault();
        if (changesMembership) {
            changeMembership();
        }
        runUntil(time.nanos() + faultPeriodNanos);
        awaitConvergence();
        return checker.acknowledgedCount();
    }

    /** Returns the number of membership changes that were observed as committed. */
    long memberChanges() {
        return checker.memberChanges();
    }

    /** Returns the number of reads that a node has served with a lease. */
    long leasedReads() {
        return leasedReads;
    }

    /** Reads after every event, so that no stale moment goes unnoticed. */
    private void read() {
        for (int i = 0; i < nodes.size(); i++) {
            SimulatedNode node = nodes.get(i);
            if (i % 3 < readerShare && node.isUp() && node.readWithLease()) {
                leasedReads++;
            }
        }
    }

    private void runUntil(long nanos) {
        while (time.step(nanos)) {
            handleNodeFailures();
            read();
            if (changesMembership && random.nextInt(50) == 0) {
                nodes.forEach(SimulatedNode::checkMembers);
            }
        }
    }

    /** Stops removed nodes, crashes nodes whose disk has failed, and reseeds nodes that require it. */
    private void handleNodeFailures() {
        for (SimulatedNode node : nodes) {
            if (node.wasRemoved()) {
                node.kill();
            } else if (node.hasFailed()) {
                crash(node);
            } else if (node.isUp() && node.needsReseed()) {
                node.kill();
                node.disk().kill();
                reseed(node);
            }
        }
    }

    private void append() {
        if (faultsStopped) {
            return;
        }
        List<SimulatedNode> leaders = nodes.stream()
                .filter(node -> node.isUp() && node.leadingTerm() > 0)
                .toList();
        SimulatedNode target = !leaders.isEmpty() && random.nextInt(10) > 0
                ? leaders.get(random.nextInt(leaders.size()))
                : nodes.get(random.nextInt(nodes.size()));
        int burst = random.nextInt(8) == 0 ? 1 + random.nextInt(20) : 1;
        for (int i = 0; i < burst && target.isUp(); i++) {
            target.append("entry " + ++appends + "x".repeat(random.nextInt(random.nextInt(20) == 0 ? 1_500 : 60)));
        }
        if (target.isUp() && random.nextInt(10) == 0) {
            target.readBarrier();
        }
        time.after(random.nextInt(2 * appendEveryMillis) * MILLIS, this::append);
    }

    private void injectFault() {
        if (faultsStopped) {
            return;
        }
        SimulatedNode node = nodes.get(random.nextInt(nodes.size()));
        switch (random.nextInt(15)) {
            case 0, 1 -> crash(node);
            case 2, 3, 4 -> node.disk().failAfter(random.nextInt(30), random.nextInt(300));
            case 5 -> nodes.forEach(this::crash); // All nodes lose power.
            case 6 -> network.isolate(node.id(), ids);
            case 7 -> network.cut(node.id(), ids.get(random.nextInt(ids.size())));
            case 8 -> network.reportRefused(node.id(), 0.5); // The node may in fact be alive.
            case 9 -> compact(node);
            case 10 -> transfer(node);
            case 11 -> node.pause(Duration.ofMillis(random.nextInt(random.nextInt(5) == 0 ? MAX_HANG_MILLIS : 1_000)));
            case 12 -> disturbClock(node);
            case 13 -> { // The others elect a leader at once, while this node still runs.
                network.isolate(node.id(), ids);
                network.reportRefused(node.id(), 1);
            }
            default -> network.heal();
        }
        if (random.nextInt(3) == 0) {
            network.heal();
        }
        time.after(random.nextInt(600) * MILLIS, this::injectFault);
    }

    /** A lease needs one clock that is right, so a run has only one of the two kinds of fault. */
    private void disturbClock(SimulatedNode node) {
        if (suspendsMachines) {
            node.suspend(Duration.ofMillis(random.nextInt(3_000)));
        } else {
            node.shiftWallClock(Duration.ofMillis(random.nextInt(20_000) - 10_000));
        }
    }

    private void compact(SimulatedNode node) {
        if (node.isUp()) {
            node.log().compact(random.nextInt(3) == 0 ? node.lastIndex() : minDeliveredIndex());
        }
    }

    private long minDeliveredIndex() {
        return nodes.stream()
                .mapToLong(SimulatedNode::lastIndex)
                .filter(index -> index > 0)
                .min()
                .orElse(0);
    }

    /** Asks a node that believes it is the leader to add, promote, demote or remove a member. */
    private void changeMembership() {
        if (faultsStopped) {
            return;
        }
        time.after(random.nextInt(800) * MILLIS, this::changeMembership);
        List<SimulatedNode> leaders = nodes.stream()
                .filter(node -> node.isUp() && node.leadingTerm() > 0)
                .toList();
        if (leaders.isEmpty()) {
            return;
        }
        SimulatedNode leader = leaders.get(random.nextInt(leaders.size()));
        Members members = leader.log().state().members();
        List<NodeId> learners =
                members.all().stream().filter(id -> !members.isVoter(id)).toList();
        if (!learners.isEmpty() && random.nextInt(3) > 0) {
            leader.changeMembership(MemberChange.Kind.PROMOTE, learners.get(random.nextInt(learners.size())));
        } else if (random.nextInt(5) == 0) {
            leader.changeMembership(
                    MemberChange.Kind.DEMOTE,
                    members.voters().get(random.nextInt(members.voters().size())));
        } else if (members.all().size() < MAX_MEMBERS && ids.size() < MAX_NODES && random.nextInt(5) > 0) {
            SimulatedNode newNode = addNode(new NodeId("n" + (ids.size() + 1)), members.voters());
            newNode.start();
            leader.changeMembership(MemberChange.Kind.ADD, newNode.id());
        } else if (members.all().size() > 1) {
            leader.changeMembership(
                    MemberChange.Kind.REMOVE,
                    members.all().get(random.nextInt(members.all().size())));
        }
    }

    private void transfer(SimulatedNode node) {
        if (node.isUp()) {
            NodeId to = ids.get(random.nextInt(ids.size()));
            var _ = node.log().transferLeadership(to, Duration.ofSeconds(1));
        }
    }

    private void crash(SimulatedNode node) {
        if (node.wasRemoved() || (!node.isUp() && !node.hasFailed())) {
            return;
        }
        crashes++;
        boolean reseed = node.needsReseed();
        node.kill();
        if (random.nextInt(3) == 0) {
            node.disk().kill();
        } else {
            MemoryDisk.Tearing[] tearings = MemoryDisk.Tearing.values();
            node.disk().crash(random, tearings[random.nextInt(tearings.length)]);
        }
        network.reportRefused(node.id(), 0.6);
        long delay = random.nextInt(4) == 0 ? random.nextInt(3_000) * MILLIS : random.nextInt(400) * MILLIS;
        time.after(delay, () -> restart(node, reseed));
    }

    private void restart(SimulatedNode node, boolean reseed) {
        if (node.isUp() || node.wasRemoved()) {
            return;
        }
        if (reseed) {
            reseed(node);
        } else {
            node.start();
        }
    }

    /** Reseeds the node from the node that has applied the most entries, and starts it. */
    private void reseed(SimulatedNode node) {
        nodes.stream()
                .filter(donor -> donor != node && donor.isUp() && donor.lastIndex() > 0)
                .max(Comparator.comparingLong(SimulatedNode::lastIndex))
                .ifPresent(node::reseed);
        node.start();
    }

    /** Stops injecting faults. Within a minute, a leader must commit a final entry and all members must deliver it. */
    private void awaitConvergence() {
        faultsStopped = true;
        network.heal();
        network.setFaultRates(0, 0, 0);
        nodes.forEach(node -> node.disk().failAfter(Integer.MAX_VALUE, 0));
        long deadline = time.nanos() + CONVERGENCE_TIMEOUT_NANOS;
        long nextAttemptNanos = time.nanos() + 250 * MILLIS;
        int attempts = 0;
        while (!isAllDelivered(attempts)) {
            boolean stepped = time.step(Math.min(nextAttemptNanos, deadline));
            handleNodeFailures();
            read();
            SafetyChecker.check(
                    time.nanos() < deadline,
                    () -> "the final entry did not reach all nodes within a minute without faults: " + describe());
            if (!stepped) {
                nextAttemptNanos += 250 * MILLIS;
                String text = "last entry " + ++attempts;
                nodes.stream()
                        .filter(node -> node.isUp() && node.leadingTerm() > 0)
                        .findFirst()
                        .ifPresent(leader -> leader.append(text));
            }
        }
    }

    private boolean isAllDelivered(int attempts) {
        return IntStream.rangeClosed(1, attempts).anyMatch(i -> checker.isCommitted("last entry " + i))
                && nodes.stream()
                        .filter(node -> isMember(node.id()))
                        .allMatch(node -> node.isUp() && node.lastIndex() == checker.lastIndex());
    }

    /**
     * Returns whether any fully caught-up node lists {@code id} as a member. Other nodes need not receive the final
     * entry.
     */
    private boolean isMember(NodeId id) {
        return nodes.stream()
                .filter(node -> node.isUp() && node.lastIndex() == checker.lastIndex())
                .anyMatch(node -> node.log().state().members().contains(id));
    }

    private String describe() {
        StringBuilder text = new StringBuilder("committed " + checker.lastIndex() + ", crashes " + crashes);
        for (SimulatedNode node : nodes) {
            text.append("; ")
                    .append(node.id())
                    .append(node.isUp() ? " up" : " down")
                    .append(" delivered ")
                    .append(node.lastIndex());
            if (node.isUp()) {
                text.append(' ').append(node.log().state());
            }
        }
        return text.toString();
    }
}
