package io.shareddb.server.chaos;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import io.shareddb.log.io.Folders;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.server.endtoend.DamagedFiles;
import io.shareddb.server.endtoend.Layout;
import io.shareddb.server.endtoend.SmallDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Injects faults into nodes. Not thread-safe. */
final class FaultInjector {
    private static final Duration HEAL_TIMEOUT = Duration.ofSeconds(30);
    private static final int TWO_DAYS_SECONDS = 2 * 24 * 3600;

    private final Machines machines;
    private final TestCluster cluster;
    private final ChaosFamily family;

    FaultInjector(Machines machines, ChaosFamily family) {
        this.machines = machines;
        this.cluster = machines.cluster();
        this.family = family;
    }

    /**
     * Injects a fault of the given kind into {@code node}.
     *
     * @param database the database of the current round
     */
    Healing inject(FaultKind kind, int node, Random random, String database)
            throws IOException, SQLException, InterruptedException {
        Network network = machines.network();
        switch (kind) {
            case KILL_OPERATOR -> Processes.kill(cluster.node(node).operatorPid());
            case KILL_ENGINE -> cluster.node(node).killEngine();
            case FATAL_STATEMENT, ERRANT_ROW, MISSING_ROW, RESTORE, KILL_PARENT, KILL_CHILD -> {
                ChaosFamily.Target target = new ChaosFamily.Target(cluster, cluster.node(node), database);
                return Objects.requireNonNull(family.faults().get(kind)).inject(target, random);
            }
            case KILL_BOTH -> killBoth(node);
            case KILL_MAJORITY -> {
                for (int i = 0; i <= cluster.nodes().size() / 2; i++) {
                    killBoth((node + i) % cluster.nodes().size());
                }
            }
            case KILL_ALL -> cluster.nodes().forEach(each -> killBoth(each.index()));
            case TERMINATE -> Processes.terminate(cluster.node(node).operatorPid());
            case DOWN -> {
                cluster.node(node).kill();
                return () -> start(node);
            }
            case STOP_OPERATOR -> {
                return stopOperator(node);
            }
            case STOP_ENGINE -> {
                return stopEngine(node);
            }
            case STOP_BOTH -> {
                Healing operator = stopOperator(node);
                Healing engine = stopEngine(node);
                return () -> {
                    engine.heal();
                    operator.heal();
                };
            }
            case ISOLATE ->
                otherNodes(node).forEach(other -> {
                    network.cut(node, other);
                    network.cut(other, node);
                });
            case CUT_OUT -> otherNodes(node).forEach(other -> network.cut(node, other));
            case CUT_IN -> otherNodes(node).forEach(other -> network.cut(other, node));
            case CUT_PAIR -> {
                int other = otherNodes(node).get(random.nextInt(cluster.nodes().size() - 1));
                network.cut(node, other);
                network.cut(other, node);
            }
            case RESET -> otherNodes(node).forEach(other -> network.reset(node, other));
            case SLOW -> {
                Duration delay = Duration.ofMillis(100L + random.nextInt(300));
                otherNodes(node).forEach(other -> network.delay(node, other, delay));
            }
            case TRANSFER ->
                machines.runOperation(
                        node, "POST", "/v1/cluster/switchover", "{\"to\":null,\"force\":" + random.nextBoolean() + "}");
            case DRAIN -> {
                drain(node, true);
                return () -> Poll.until("the node is no longer drained", HEAL_TIMEOUT, () -> {
                    drain(node, false);
                    return true;
                });
            }
            case BACKUP -> cluster.node(node).send("POST", "/v1/backups", "{\"verify\":true}");
            case FILL_DISK -> {
                SmallDisk disk = machines.disk(node);
                disk.fill();
                return () -> freeDisk(disk);
            }
            case FAIL_DISK -> {
                SmallDisk disk = machines.disk(node);
                disk.fail();
                return () -> replaceDisk(node, disk);
            }
            case CUT_POWER -> cutPower(node, 1);
            case CUT_POWER_OF_MAJORITY -> cutPower(node, cluster.nodes().size() / 2 + 1);
            case CUT_POWER_OF_ALL -> cutPower(node, cluster.nodes().size());
            case JUMP_CLOCK -> {
                NodeClock clock = machines.clock(node);
                clock.setOffset(random.nextInt(-TWO_DAYS_SECONDS, TWO_DAYS_SECONDS));
                return () -> clock.setOffset(0);
            }
            case REMOVE -> {
                String id = cluster.node(node).status().path("memberId").asText();
                machines.runOperation(otherNodes(node).get(0), "DELETE", "/v1/nodes/" + id, "{}");
                whileDown(node, FaultInjector::deleteAllData);
            }
            case MOVE -> move(List.of(cluster.node(node)));
            case MOVE_ALL -> move(cluster.nodes());
            case LOSE_ENGINE -> whileDown(node, layout -> deleteDirectory(layout.data()));
            case LOSE_INDEX -> whileDown(node, layout -> deleteDirectory(layout.history()));
            case LOSE_LOG -> whileDown(node, layout -> deleteDirectory(layout.log()));
            case DAMAGE_ENGINE -> whileDown(node, family::damageEngine);
            case DAMAGE_LOG -> whileDown(node, DamagedFiles::flipBitInLog);
        }
        return network::heal;
    }

    /**
     * Simulates a power loss on {@code count} nodes. Suspends their processes first, so that none of them sees an I/O
     * error or writes after the power loss.
     */
    private void cutPower(int first, int count) throws IOException {
        List<TestNode> nodes = IntStream.range(first, first + count)
                .mapToObj(index -> cluster.node(index % cluster.nodes().size()))
                .toList();
        nodes.stream().map(TestNode::operatorPid).toList().forEach(Processes::suspend);
        nodes.forEach(TestNode::suspendEngine);
        nodes.forEach(node -> machines.disk(node.index()).cutPower());
        nodes.forEach(machines::killAllProcesses);
        for (TestNode node : nodes) {
            machines.disk(node.index()).remount();
            machines.assignNewBootId(node);
        }
        nodes.forEach(node -> start(node.index()));
    }

    private void move(List<TestNode> nodes) throws IOException, InterruptedException {
        nodes.forEach(TestNode::kill);
        for (TestNode node : nodes) {
            machines.network().move(node.index());
        }
        machines.publishAddresses();
        nodes.forEach(node -> start(node.index()));
    }

    private static void freeDisk(SmallDisk disk) {
        try {
            disk.removeFiller();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Simulates an administrator who turns the machine off, replaces its disk, and turns it on again. */
    private void replaceDisk(int node, SmallDisk disk) {

        try {
            machines.killAllProcesses(cluster.node(node));
            disk.replace();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            start(node);
        }
    }

    private void start(int node) {
        try {
            cluster.node(node).start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Integer> otherNodes(int node) {
        return cluster.nodes().stream()
                .map(TestNode::index)
                .filter(other -> other != node)
                .toList();
    }

    private void killBoth(int node) {
        long engine = cluster.node(node).enginePid();
        Processes.kill(cluster.node(node).operatorPid());
        Processes.killTree(engine);
    }

    private Healing stopOperator(int node) {
        long pid = cluster.node(node).operatorPid();
        Processes.suspend(pid);
        return () -> Processes.resume(pid);
    }

    private Healing stopEngine(int node) {
        long pid = cluster.node(node).enginePid();
        Processes.suspendTree(pid);
        return () -> Processes.resumeTree(pid);
    }

    private interface FileDamage {
        void apply(NodeLayout layout) throws IOException;
    }

    private void whileDown(int node, FileDamage damage) throws IOException {
        cluster.node(node).kill();
        try {
            damage.apply(Layout.of(cluster.node(node)));
        } finally {
            start(node);
        }
    }

    private void drain(int node, boolean on) throws IOException, InterruptedException {
        machines.runOperation(node, "POST", "/v1/nodes/node" + (node + 1) + (on ? "/drain" : "/resume"), "{}");
    }

    /** Deletes all files of a node except its diagnostic logs. */
    private static void deleteAllData(NodeLayout layout) throws IOException {
        try (Stream<Path> files = Files.list(layout.directory())) {
            for (Path file : files.toList()) {
                if (Files.isDirectory(file)) {
                    Folders.delete(file);
                } else if (file.toString().endsWith(".json") || file.toString().endsWith("engine.port")) {
                    Files.delete(file);
                }
            }
        }
    }

    private static void deleteDirectory(Path directory) throws IOException {
        if (Files.exists(directory)) {
            Folders.delete(directory);
        }
    }
}
