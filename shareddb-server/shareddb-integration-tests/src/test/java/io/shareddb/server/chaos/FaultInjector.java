package io.shareddb.server.chaos;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.FileTrees;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.server.endtoend.DamagedFiles;
import io.shareddb.server.endtoend.FatalStatement;
import io.shareddb.server.endtoend.SmallDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Injects faults into nodes. Not thread-safe. */
final class FaultInjector {
    private static final Logger log = LoggerFactory.getLogger(FaultInjector.class);
    private static final Duration HEAL_TIMEOUT = Duration.ofSeconds(30);
    private static final int FATAL_STATEMENT_REPETITIONS = 5;
    private static final int TWO_DAYS_SECONDS = 2 * 24 * 3600;

    private final Machines machines;
    private final TestCluster cluster;
    private final boolean mySql;

    /** Ends an ongoing fault. */
    interface Healing {
        Healing NOTHING = () -> {};

        void heal();
    }

    FaultInjector(Machines machines, boolean mySql) {
        this.machines = machines;
        this.cluster = machines.cluster();
        this.mySql = mySql;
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
            case KILL_OPERATOR -> kill(cluster.node(node).operatorPid());
            case KILL_ENGINE -> kill(cluster.node(node).enginePid());
            case FATAL_STATEMENT -> {
                return repeatFatalStatement(node, random);
            }
            case KILL_BOTH -> killBoth(node);
            case KILL_MAJORITY -> {
                for (int i = 0; i <= cluster.nodes().size() / 2; i++) {
                    killBoth((node + i) % cluster.nodes().size());
                }
            }
            case KILL_ALL -> cluster.nodes().forEach(each -> killBoth(each.index()));
            case TERMINATE -> signal(cluster.node(node).operatorPid(), Processes::terminate);
            case DOWN -> {
                cluster.node(node).kill();
                return () -> start(node);
            }
            case STOP_OPERATOR -> {
                return stop(cluster.node(node).operatorPid());
            }
            case STOP_ENGINE -> {
                return stop(cluster.node(node).enginePid());
            }
            case STOP_BOTH -> {
                Healing operator = stop(cluster.node(node).operatorPid());
                Healing engine = stop(cluster.node(node).enginePid());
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
            case ERRANT_ROW -> {
                executeOnEngine(
                        node,
                        "SET GLOBAL " + (mySql ? "super_read_only" : "rpl_semi_sync_master_enabled") + " = 0",
                        "UPDATE " + database + ".counters SET n = n + 1000000 WHERE id = 0");
                kill(cluster.node(node).operatorPid());
            }
            case MISSING_ROW ->
                executeOnEngine(
                        node,
                        mySql ? "SET GLOBAL super_read_only = 0" : "DO 0",
                        "SET SESSION sql_log_bin = 0",
                        "DELETE FROM " + database + ".counters");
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
            case RESTORE -> {
                InterruptedRestore restore = InterruptedRestore.start(cluster, random);
                if (random.nextInt(4) > 0) {
                    kill(
                            random.nextBoolean()
                                    ? cluster.node(node).operatorPid()
                                    : cluster.node(node).enginePid());
                }
                return restore::assertAtomic;
            }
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
            case LOSE_ENGINE -> whileDown(node, layout -> deleteDirectory(layout.data()));
            case LOSE_INDEX -> whileDown(node, layout -> deleteDirectory(layout.archive()));
            case LOSE_LOG -> whileDown(node, layout -> deleteDirectory(layout.log()));
            case DAMAGE_ENGINE -> whileDown(node, DamagedFiles::truncateTablespace);
            case DAMAGE_LOG -> whileDown(node, DamagedFiles::flipBitInLog);
        }
        return network::heal;
    }

    /** Repeats a fatal statement, like an application that retries after each error. */
    private Healing repeatFatalStatement(int node, Random random) {
        FatalStatement fatal = FatalStatement.watch(cluster.nodes());
        String firstStatement = random.nextBoolean() ? "DO 0" : "BEGIN";
        String suffix = random.nextBoolean() ? "" : " FOR UPDATE"; // A locking read runs on the leader.
        Thread client = new Thread(
                () -> {
                    for (int i = 0; i < FATAL_STATEMENT_REPETITIONS; i++) {
                        try (Connection connection = cluster.node(node).connect("", "");
                                Statement statement = connection.createStatement()) {
                            statement.execute(firstStatement);
                            statement.execute(FatalStatement.READ + " FROM DUAL" + suffix);
                        } catch (SQLException e) {
                            log.debug("the fatal statement failed: {}", e.getMessage());
                        }
                    }
                },
                "fatal-client");
        client.setDaemon(true);
        client.start();
        return () -> {
            fatal.close();
            log.info("engines crashed by the fatal statement: {}", fatal.crashCount());
        };
    }

    /**
     * Simulates a power loss on {@code count} nodes. Suspends their processes first, so that none of them sees an I/O
     * error or writes after the power loss.
     */
    private void cutPower(int first, int count) throws IOException {
        List<TestNode> nodes = IntStream.range(first, first + count)
                .mapToObj(index -> cluster.node(index % cluster.nodes().size()))
                .toList();
        nodes.stream()
                .flatMap(node -> Stream.of(node.operatorPid(), node.enginePid()))
                .toList()
                .forEach(pid -> signal(pid, Processes::suspend));
        nodes.forEach(node -> machines.disk(node.index()).cutPower());
        nodes.forEach(machines::killAllProcesses);
        for (TestNode node : nodes) {
            machines.disk(node.index()).remount();
            machines.assignNewBootId(node);
        }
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

    private interface Signal {
        void send(long pid);
    }

    /** Sends a signal, unless the process has already exited. */
    private static void signal(long pid, Signal signal) {
        if (pid > 0) {
            signal.send(pid);
        }
    }

    private static void kill(long pid) {
        signal(pid, Processes::kill);
    }

    private void killBoth(int node) {
        long engine = cluster.node(node).enginePid();
        kill(cluster.node(node).operatorPid());
        kill(engine);
    }

    private static Healing stop(long pid) {
        signal(pid, Processes::suspend);
        return () -> signal(Processes.isAlive(pid) ? pid : 0, Processes::resume);
    }

    private void executeOnEngine(int node, String... sql) throws IOException, SQLException, InterruptedException {
        try (Connection connection = cluster.node(node).connectEngine();
                Statement statement = connection.createStatement()) {
            for (String command : sql) {
                statement.execute(command);
            }
        }
    }

    private interface FileDamage {
        void apply(NodeLayout layout) throws IOException;
    }

    private void whileDown(int node, FileDamage damage) throws IOException {
        cluster.node(node).kill();
        try {
            damage.apply(cluster.node(node).layout());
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
                    FileTrees.delete(file);
                } else if (file.toString().endsWith(".json") || file.toString().endsWith("engine.port")) {
                    Files.delete(file);
                }
            }
        }
    }

    private static void deleteDirectory(Path directory) throws IOException {
        if (Files.exists(directory)) {
            FileTrees.delete(directory);
        }
    }
}
