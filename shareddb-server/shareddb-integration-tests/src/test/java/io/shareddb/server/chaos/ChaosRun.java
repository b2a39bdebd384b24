package io.shareddb.server.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.log.io.Folders;
import io.shareddb.node.config.Setting;
import io.shareddb.server.endtoend.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs rounds of faults against a cluster under load. Each round has its own database and history. At its end, all
 * faults are healed, all nodes catch up, and the data is checked. The run stops after the first round with a violation,
 * and keeps that round's history and the nodes' files.
 */
final class ChaosRun {
    private static final Duration SYNC_TIMEOUT = Duration.ofMinutes(4);

    private static final Logger log = LoggerFactory.getLogger(ChaosRun.class);

    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(3);
    static final Duration LIGHT_PAUSE = Duration.ofMillis(250);
    private static final Duration WARM_UP = Duration.ofSeconds(2);
    private static final Duration LONG_READ = Duration.ofSeconds(10);
    private static final int COMMITS_BETWEEN_FAULTS = 50;

    private final Settings settings;
    private final Supplier<Fault> schedule;
    private final Duration longRead;
    private final Set<String> seenRepairs = ConcurrentHashMap.newKeySet();
    private final Report report = new Report();
    private long endNanos;

    /**
     * The parameters of a run.
     *
     * @param engineBinary an installed engine, or empty for the default of test clusters
     * @param nodeSettings the settings in which all nodes differ from their defaults
     * @param seed the seed of the fault schedule
     * @param duration the time after the cluster has formed during which new faults may start
     * @param maxFaultLength the time after which a fault is healed at the latest
     * @param faultsPerRound the number of faults between two checks
     * @param light whether to save CPU time with the JVM flags of tests
     * @param thinkTime the additional pause of each client between two operations
     * @param directory the directory for nodes, histories and reports; it is emptied first, and the nodes' files are
     *     deleted if the run finds no violation
     */
    record Settings(
            ChaosFamily family,
            Optional<Path> engineBinary,
            Map<Setting, String> nodeSettings,
            long seed,
            Duration duration,
            int maxFaults,
            Duration maxFaultLength,
            int faultsPerRound,
            List<FaultKind> kinds,
            int nodes,
            boolean light,
            Duration thinkTime,
            Path directory) {}

    private ChaosRun(Settings settings, Supplier<Fault> schedule, Duration longRead) {
        this.settings = settings;
        this.schedule = schedule;
        this.longRead = longRead;
    }

    /** Executes a run and blocks until it has finished. */
    static Report run(Settings settings) throws IOException, SQLException, InterruptedException {
        FaultSchedule schedule = new FaultSchedule(settings.seed(), settings.kinds());
        return new ChaosRun(settings, () -> schedule.next().limitedTo(settings.maxFaultLength()), LONG_READ).run();
    }

    /** Injects {@code faults} in order into three nodes under a light load, and blocks until the run has finished. */
    static Report run(ChaosFamily family, List<Fault> faults, Path directory)
            throws IOException, SQLException, InterruptedException {
        List<FaultKind> kinds = faults.stream().map(Fault::kind).toList();
        Settings settings = new Settings(
                family,
                Optional.empty(),
                Map.of(),
                faults.get(0).seed(),
                Duration.ofHours(1),
                faults.size(),
                FaultSchedule.MAX_LENGTH,
                faults.size(),
                kinds,
                3,
                true,
                LIGHT_PAUSE,
                directory);
        // A round waits for its last reads, so they are short here.
        return new ChaosRun(settings, faults.iterator()::next, Duration.ofSeconds(1)).run();
    }

    private Report run() throws IOException, SQLException, InterruptedException {
        if (Files.exists(settings.directory())) {
            for (int node = 1; node <= settings.nodes(); node++) {
                SmallDisk.unmountLeftover(settings.directory().resolve("node" + node));
            }
            Folders.delete(settings.directory());
        }
        Files.createDirectories(settings.directory());
        report.putHeader("seed", settings.seed());
        if (!settings.nodeSettings().isEmpty()) {
            report.putHeader("settings", settings.nodeSettings());
        }
        long startNanos = System.nanoTime();
        TestCluster.Builder builder = TestCluster.builder()
                .nodes(settings.nodes())
                .mode(NodeMode.PROCESS)
                .directory(settings.directory())
                .set(Setting.ENGINE_FAMILY, settings.family().name())
                .set(Setting.LEADER_TIMEOUT, ""); // Selects the default of production nodes.
        settings.engineBinary().ifPresent(path -> builder.set(Setting.ENGINE_BINARY, path.toString()));
        settings.nodeSettings().forEach(builder::set);
        TestCluster cluster = builder.build();
        Machines machines = new Machines(cluster, settings.kinds(), settings.light());
        try (machines) {
            cluster.startNodes();
            report.putHeader("kinds", ids(settings.kinds().stream().filter(machines::supports)));
            report.putHeader(
                    "unsupported on this machine",
                    ids(settings.kinds().stream().filter(kind -> !machines.supports(kind))));
            machines.cluster().awaitHealthy(SYNC_TIMEOUT);
            JsonNode engine = cluster.leader().status().path("engine");
            report.putHeader(
                    "engine",
                    engine.path("product").asText() + " "
                            + engine.path("version").asText());
            endNanos = System.nanoTime() + settings.duration().toNanos();
            int round = 0;
            while (shouldContinue() && report.violations().isEmpty()) {
                runRound(machines, ++round);
                report.putHeader("rounds", round);
                report.putHeader("seconds", (System.nanoTime() - startNanos) / 1_000_000_000);
                report.write(settings.directory());
            }
        }
        if (report.violations().isEmpty()) {
            machines.deleteFiles();
        }
        return report;
    }

    private static List<String> ids(Stream<FaultKind> kinds) {
        return kinds.map(FaultKind::id).toList();
    }

    private boolean shouldContinue() {
        return System.nanoTime() < endNanos && report.faults() < settings.maxFaults();
    }

    private void runRound(Machines machines, int round) throws IOException, InterruptedException {
        String database = "chaos_" + round;
        History history = new History(settings.directory().resolve("history-" + round + ".jsonl"));
        try (history;
                Repairs repairs = Repairs.watch(history, seenRepairs)) {
            try (Round workloads = settings.family().newRound(machines.cluster(), database, history, longRead)) {
                runWorkloads(machines, database, history, repairs, workloads);
            } catch (AssertionError | RuntimeException | SQLException | IOException e) {
                history.recordViolation("the round could not be completed: " + e.getMessage());
                log.error("round {}", round, e);
            }
            machines.cluster().forwardLogs();
        }
        report.addRound(history);
        if (history.violations().isEmpty()) {
            Files.delete(history.file());
        }
    }

    private void runWorkloads(Machines machines, String database, History history, Repairs repairs, Round workloads)
            throws IOException, SQLException, InterruptedException {
        prepare(machines, database, workloads);
        try (Clients clients = new Clients(machines.cluster().nodes().size(), history)) {
            workloads.start(clients, settings.thinkTime());
            pause(WARM_UP);
            workloads.awaitProgress();
            for (int i = 0;
                    i < settings.faultsPerRound()
                            && shouldContinue()
                            && history.violations().isEmpty();
                    i++) {
                injectFault(machines, database, history, repairs, schedule.get());
            }
            awaitRecovery(machines, history);
            if (history.violations().isEmpty()) {
                workloads.awaitProgress();
            }
        }
        check(machines, database, history, workloads);
    }

    private static void prepare(Machines machines, String database, Round workloads) {
        Poll.until("database " + database + " is created", Duration.ofMinutes(1), () -> {
            workloads.prepare();
            return true;
        });
        machines.cluster().awaitHealthy(SYNC_TIMEOUT);
    }

    private void injectFault(Machines machines, String database, History history, Repairs repairs, Fault fault)
            throws IOException, InterruptedException {
        if (!machines.supports(fault.kind())) {
            return;
        }
        Random random = new Random(fault.seed());
        if (settings.family().destroysCommits(fault.kind())) {
            awaitRecovery(machines, history);
        }
        int leader = Poll.value(
                () -> "a leader; " + machines.cluster().describe(),
                RECOVERY_TIMEOUT,
                () -> machines.cluster().findLeader().map(TestNode::index));
        int node = fault.leader()
                ? leader
                : (leader + 1 + random.nextInt(machines.cluster().nodes().size() - 1))
                        % machines.cluster().nodes().size();
        boolean overlaps = !machines.allReady();
        log.info("{} at node{}", fault, node + 1);
        machines.cluster().forwardLogs(); // The fault may destroy the log files.
        repairs.recordFault(fault.kind(), machines.cluster().node(node).name());
        history.recordEvent("fault", fault + " at node" + (node + 1));
        long faultStartMillis = history.elapsedMillis();
        Healing healing = Healing.NOTHING;
        try {
            healing = new FaultInjector(machines, settings.family()).inject(fault.kind(), node, random, database);
            if (hasDuration(fault.kind())) {
                pause(fault.duration());
            }
        } catch (SQLException | IOException e) {
            history.recordEvent("skipped", fault + ": " + e);
            log.info("{} could not be injected: {}", fault, e.toString());
            pause(fault.pause());
            return;
        } finally {
            healing.heal();
        }
        history.recordEvent("healed", fault.toString());
        long healedMillis = history.elapsedMillis();
        Duration recovery = Duration.ofMillis(-1);
        if (fault.awaitRecovery() || settings.family().destroysCommits(fault.kind())) {
            pause(Duration.ofSeconds(1)); // The cluster must detect the fault before it can recover.
            awaitRecovery(machines, history);
            recovery = Duration.ofMillis(history.elapsedMillis() - healedMillis);
            awaitCommits(history);
        } else {
            pause(fault.pause());
        }
        Duration outage = history.longestOutage(faultStartMillis, history.elapsedMillis());
        log.info("{}: no write for {} ms, recovered after {} ms", fault, outage.toMillis(), recovery.toMillis());
        boolean onlyLeader = fault.leader() && fault.kind().keepsQuorum() && !overlaps;
        report.recordFault(fault.group() + (overlaps ? ", overlapping" : ""), onlyLeader, outage, recovery);
    }

    private static boolean hasDuration(FaultKind kind) {
        return switch (kind) {
            case DOWN,
                    STOP_OPERATOR,
                    STOP_ENGINE,
                    STOP_BOTH,
                    ISOLATE,
                    CUT_OUT,
                    CUT_IN,
                    CUT_PAIR,
                    SLOW,
                    DRAIN,
                    FATAL_STATEMENT,
                    FILL_DISK,
                    FAIL_DISK,
                    JUMP_CLOCK -> true;
            case KILL_OPERATOR,
                    BACKUP,
                    RESTORE,
                    KILL_ENGINE,
                    KILL_PARENT,
                    KILL_CHILD,
                    KILL_BOTH,
                    KILL_MAJORITY,
                    KILL_ALL,
                    CUT_POWER,
                    CUT_POWER_OF_MAJORITY,
                    CUT_POWER_OF_ALL,
                    TERMINATE,
                    RESET,
                    ERRANT_ROW,
                    MISSING_ROW,
                    LOSE_ENGINE,
                    TRANSFER,
                    REMOVE,
                    LOSE_INDEX,
                    DAMAGE_ENGINE,
                    DAMAGE_LOG,
                    LOSE_LOG,
                    MOVE,
                    MOVE_ALL -> false;
        };
    }

    /** Waits for all nodes to recover without help, and records a violation if one does not. */
    private static void awaitRecovery(Machines machines, History history) {
        try {
            Poll.until(
                    () -> "every node is ready again; " + machines.cluster().describe(),
                    RECOVERY_TIMEOUT,
                    machines::allReady);
        } catch (AssertionError e) {
            history.recordViolation("a node did not recover automatically: " + e.getMessage());
        }
    }

    /** Waits until the clients write again, so that the next fault hits a cluster under load. */
    private static void awaitCommits(History history) {
        int target = history.commitCount() + COMMITS_BETWEEN_FAULTS;
        Poll.until("the recovered cluster accepts writes", RECOVERY_TIMEOUT, () -> history.commitCount() >= target);
    }

    /** Checks that all engines have the same data, and that it matches the outcomes reported to clients. */
    private void check(Machines machines, String database, History history, Round workloads)
            throws IOException, SQLException, InterruptedException {
        machines.cluster().awaitHealthy(SYNC_TIMEOUT);
        workloads.settle();
        try {
            machines.cluster().assertEnginesEqual();
        } catch (AssertionError e) {
            history.recordViolation(String.valueOf(e.getMessage()));
        }
        workloads.check();
        if (history.violations().isEmpty()) {
            try {
                workloads.dropDatabase();
            } catch (SQLException e) {
                log.info("cannot drop database {}: {}", database, e.getMessage());
            }
        }
    }

    private static void pause(Duration duration) throws InterruptedException {
        var _ = new CountDownLatch(1).await(duration.toMillis(), TimeUnit.MILLISECONDS);
    }
}
