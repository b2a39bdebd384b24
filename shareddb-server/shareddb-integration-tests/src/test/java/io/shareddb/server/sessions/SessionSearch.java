package io.shareddb.server.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.server.chaos.Machines;
import io.shareddb.server.sessions.Transcript.Difference;
import io.shareddb.testing.Depth;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Searches for silent wrong answers. Each round runs many generated sessions on a cluster, injects one fault at a
 * random step of each, and compares every {@link Transcript} with a plain engine. Not thread-safe.
 */
public final class SessionSearch implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SessionSearch.class);
    private static final int STATEMENTS = Depth.rounds("shareddb.sessions.statements", 2_000, 100_000);
    private static final int SHRINK_ROUNDS = Integer.getInteger("shareddb.sessions.shrinkRounds", 8);
    private static final int MAX_FAILURES = Integer.getInteger("shareddb.sessions.failures", 1);
    private static final List<SessionFault> FAULTS = Stream.of(SessionFault.values())
            .filter(fault -> fault.name().matches(System.getProperty("shareddb.sessions.faults", ".*")))
            .toList();

    /** The number of sessions in a round. A short search has smaller rounds, because it also injects each fault. */
    private static final int SESSIONS = Math.max(10, Math.min(40, STATEMENTS / 200));
    /** One sandbox for each session, and a last one for the commit that ends a recovery. */
    private static final List<String> SANDBOXES =
            IntStream.rangeClosed(0, SESSIONS).mapToObj(i -> "sandbox" + i).toList();

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration PARTITION = Duration.ofMillis(400);

    private final SessionFamily family;
    private final TestCluster cluster;
    private final Machines machines;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<Claim, Integer> claims = new EnumMap<>(Claim.class);
    private int round;

    private interface Task<T> {
        T run(int session) throws Exception;
    }

    /** Builds a cluster, which {@link #assertNoDifference} starts. {@code family} stays the caller's. */
    public SessionSearch(SessionFamily family, TestCluster.Builder builder) throws IOException, InterruptedException {
        this.family = family;
        this.cluster = builder.mode(NodeMode.PROCESS)
                .set(Setting.LEADER_TIMEOUT, System.getProperty("shareddb.sessions.leaderTimeout", "2s"))
                .set(Setting.LEADER_WAIT, "25s")
                .set(Setting.CLUSTER_TLS, "off")
                .set(Setting.CLIENT_TLS, "off")
                .build();
        // On MySQL, an operator's first login generates an RSA key. Unoptimized code can exceed the login's timeout.
        this.machines = Machines.withNetworks(cluster, !EngineUnderTest.isMySql());
    }

    /** Fails with the shortest script that it finds for a difference. */
    public void assertNoDifference(long seed) throws Exception {
        Random random = new Random(seed);
        ScriptGenerator generator = new ScriptGenerator(family, random);
        cluster.startNodes();
        family.create(family.plainPort(), SANDBOXES);
        cluster.awaitHealthy(TIMEOUT);
        family.create(cluster.leader().clientPort(), SANDBOXES);

        List<String> failures = new ArrayList<>();
        int statements = 0;
        for (int i = 0; (i < FAULTS.size() || statements < STATEMENTS) && failures.size() < MAX_FAILURES; i++) {
            SessionFault fault = FAULTS.get(i % FAULTS.size());
            List<Script> scripts =
                    Stream.generate(generator::next).limit(SESSIONS).toList();
            statements += scripts.stream().mapToInt(Script::size).sum();
            for (Difference difference : run(scripts, fault)) {
                if (failures.size() < MAX_FAILURES) {
                    String report = shrink(difference, fault, new Random(seed)).report();
                    log.info("difference: {}", report);
                    failures.add(report);
                }
            }
            log.info("fault={} statements={} failures={} claims={}", fault, statements, failures.size(), claims);
        }
        assertThat(failures)
                .as("differences in %d statements, seed %d", statements, seed)
                .isEmpty();
        assertThat(claims.get(Claim.ANSWERED)).as("compared answers").isGreaterThan(statements / 10 * 9);
        cluster.assertEnginesEqual();
    }

    /** Tries many subsets of the steps in each round, so that they share its fault, and keeps the smallest failure. */
    private Difference shrink(Difference found, SessionFault fault, Random random) throws Exception {
        Difference best = found;
        for (int i = 0, stalls = 0; i < SHRINK_ROUNDS && stalls < 2; i++) {
            Script script = best.script();
            int last = best.index();
            List<Script> subsets = IntStream.range(0, SESSIONS)
                    .mapToObj(density -> script.keeping(
                            step -> step == last || (step < last && random.nextInt(SESSIONS * 3 / 2) > density)))
                    .toList();
            best = run(subsets, last < script.before().size() ? SessionFault.NONE : fault).stream()
                    .filter(difference -> difference.index() < last)
                    .min(Comparator.comparingInt(Difference::index))
                    .orElse(best);
            stalls += best.index() == last ? 1 : 0;
        }
        return best;
    }

    private List<Difference> run(List<Script> scripts, SessionFault fault) throws Exception {
        round++;
        TestNode leader = cluster.leader();
        List<Transcript> transcripts = await(start(session -> {
            family.reset(leader.clientPort(), SANDBOXES.get(session));
            return new Transcript(family, scripts.get(session), fault, SANDBOXES.get(session), round);
        }));
        cluster.awaitApplied();
        Transcript.Schedule schedule = new Transcript.Schedule(SESSIONS);
        List<Future<Stream<Claim>>> running = start(session -> {
            TestNode node = cluster.node((leader.index() + scripts.get(session).node()) % 3);
            transcripts.get(session).run(node.clientPort(), schedule);
            return transcripts.get(session).claims();
        });
        schedule.arrived().await();
        inject(fault, leader, schedule.begun());
        cluster.awaitHealthy(TIMEOUT);
        int port = cluster.leader().clientPort();
        family.write(port, SANDBOXES.get(SESSIONS)); // No commit with an unknown outcome can follow this one.
        cluster.awaitApplied();
        schedule.recovered().countDown();
        await(running).forEach(session -> session.forEach(claim -> claims.merge(claim, 1, Integer::sum)));
        return await(start(session -> transcripts.get(session).compare(port))).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    private void inject(SessionFault fault, TestNode leader, CountDownLatch begun) throws Exception {
        List<Integer> unreachable = switch (fault) {
            case CRASH_WITH_LOST_ANSWERS -> List.of((leader.index() + 1) % 3);
            case CRASH_WITH_LOST_COMMITS -> List.of((leader.index() + 1) % 3, (leader.index() + 2) % 3);
            default -> List.of();
        };
        unreachable.forEach(node -> machines.network().cut(leader.index(), node));
        long engine = leader.enginePid();
        begun.countDown();
        switch (fault) {
            case NONE -> {}
            case SWITCHOVER ->
                machines.runOperation(leader.index(), "POST", "/v1/cluster/switchover", "{\"force\":true}");
            case LOST_CONNECTION -> {
                for (int i = 0; i < 3; i++) {
                    family.closeEngineConnections(cluster.node((leader.index() + i) % 3));
                }
            }
            case CRASH_WITH_LOST_ANSWERS, CRASH_WITH_LOST_COMMITS -> {
                Thread.sleep(PARTITION.toMillis()); // The pause is part of the fault.
                unreachable.forEach(node -> machines.network().reset(leader.index(), node));
                leader.kill();
                machines.network().heal();
                leader.start();
            }
            case ENGINE_CRASH -> {
                leader.killEngine();
                Poll.until(
                        "a new engine runs", TIMEOUT, () -> !Set.of(0L, engine).contains(leader.enginePid()));
            }
        }
    }

    private <T> List<Future<T>> start(Task<T> task) {
        return IntStream.range(0, SESSIONS)
                .mapToObj(session -> threads.submit(() -> task.run(session)))
                .toList();
    }

    private static <T> List<T> await(List<Future<T>> futures) throws Exception {
        List<T> results = new ArrayList<>();
        for (Future<T> future : futures) {
            results.add(future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        }
        return results;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        machines.close();
    }
}
