package io.shareddb.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.shareddb.log.simulation.LibraryErrors;
import io.shareddb.testing.Depth;
import io.shareddb.testing.Seed;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * Runs complete clusters through seeded schedules. {@link ClusterSimulation} describes the schedules and {@link Ledger}
 * the invariants.
 *
 * <p>{@code -Dshareddb.simulation.schedules=20000 -Dshareddb.test.seed=1} runs that many schedules, starting at that
 * seed. {@code -Dshareddb.simulation.trace=true} prints the events to standard output. A failure reports the seed that
 * reproduces it.
 */
@Tag(Tags.RANDOM)
class ClusterSimulationTest {
    private static final long SCHEDULES = Depth.rounds("shareddb.simulation.schedules", 30, 120, 20_000);

    private static final long SEED = Seed.of(1);
    private static final boolean TRACE = Boolean.getBoolean("shareddb.simulation.trace");
    private static final int MAX_FAILURES = 5;

    @TempDir
    Path directory;

    @Test
    void everySchedulePreservesAllInvariants() throws Exception {
        ScheduleTotals totals = runSchedules(SEED, SCHEDULES, seed -> engineFeatures(seed, seed % 3 == 0));
        // Guards against schedules that do nothing.
        assertThat(totals.acknowledged()).isGreaterThan(totals.schedules() * 20);
        assertThat(totals.faults()).isGreaterThan(totals.schedules() * 2);
    }

    private static ModelEngine.Features engineFeatures(long seed, boolean hanging) {
        return new ModelEngine.Features(seed % 2 == 1, seed % 4 < 2, hanging);
    }

    /** Returns the engine features for regression seeds that were found before the simulation had hanging engines. */
    private static ModelEngine.Features engineFeatures(long seed) {
        return engineFeatures(seed, false);
    }

    /** The node restarts far behind and learns only during recovery that no node retains its next log entries. */
    @ParameterizedTest
    @ValueSource(longs = {3540, 3573})
    void nodeMissingCompactedEntriesResetsItsLog(long seed) throws Exception {
        runSchedules(seed, 1, each -> ModelEngine.Features.NONE);
    }

    /** While the node was down, a new member replaced a known member and became the leader. */
    @Test
    void nodeMissingCompactedEntriesFindsLeaderThatJoinedLater() throws Exception {
        runSchedules(5371, 1, each -> ModelEngine.Features.NONE);
    }

    /** After the removal, every quorum would need the lagging node, which cannot acknowledge entries. */
    @Test
    void voterIsNotRemovedWhileAnotherMissesCompactedEntries() throws Exception {
        runSchedules(7249, 1, each -> ModelEngine.Features.NONE);
    }

    /**
     * The node has restarted and has newer snapshot metadata, then receives entries from before the older snapshot
     * again.
     */
    @Test
    void repeatedAppendIsAcceptedWithoutPrecedingEntriesInMemory() throws Exception {
        runSchedules(273, 1, ClusterSimulationTest::engineFeatures);
    }

    /** An administrator has permanently removed one node, and the log of another node cannot continue. */
    @Test
    void nodeWithUnusableLogIsReplacedAfterClusterWasScaledDown() throws Exception {
        runSchedules(5539, 1, ClusterSimulationTest::engineFeatures);
    }

    /**
     * An administrator tries to remove one of the last two nodes with complete data, and the other node is then lost.
     */
    @Test
    void nodeStillNeededAsDonorIsNotRemoved() throws Exception {
        runSchedules(11243, 1, ClusterSimulationTest::engineFeatures);
    }

    /** Every remaining engine holds a DDL statement that the log lacks. The most recent leader appends it. */
    @ParameterizedTest
    @ValueSource(longs = {65, 112, 229, 289, 297})
    void transactionsOnlyInLastLeadersEngineAreAppended(long seed) throws Exception {
        runSchedules(seed, 1, ClusterSimulationTest::engineFeatures);
    }

    /** No client is connected to the engine, and each poll fails before the unresponsiveness timeout expires. */
    @ParameterizedTest
    @ValueSource(longs = {396, 426})
    void engineThatFailsEveryPollIsDetected(long seed) throws Exception {
        runSchedules(seed, 1, each -> engineFeatures(each, true));
    }

    /** The totals of all schedules. */
    private record ScheduleTotals(long schedules, long acknowledged, long faults) {}

    private ScheduleTotals runSchedules(
            long firstSeed, long schedules, LongFunction<ModelEngine.Features> engineFeatures) throws Exception {
        Map<Long, String> failures = new ConcurrentSkipListMap<>();
        AtomicLong next = new AtomicLong(firstSeed);
        AtomicLong completed = new AtomicLong();
        AtomicLong acknowledged = new AtomicLong();

        AtomicLong faults = new AtomicLong();
        int threads = TRACE ? 1 : Math.max(1, Math.min(4, Runtime.getRuntime().availableProcessors()));
        ExecutorService executor = Executors.newFixedThreadPool(threads);
        try (LibraryErrors errors = LibraryErrors.install()) {
            if (TRACE) {
                ((Logger) LoggerFactory.getLogger("io.shareddb")).setLevel(Level.DEBUG);
            }
            List<? extends Future<?>> workers = IntStream.range(0, threads)
                    .mapToObj(i -> executor.submit(() -> {
                        for (long seed = next.getAndIncrement();
                                seed < firstSeed + schedules && failures.size() < MAX_FAILURES;
                                seed = next.getAndIncrement()) {
                            runSchedule(seed, engineFeatures.apply(seed), acknowledged, faults, failures, errors);
                            completed.incrementAndGet();
                        }
                    }))
                    .toList();
            for (Future<?> worker : workers) {
                worker.get();
            }
        } finally {
            executor.shutdown();
            assertThat(executor.awaitTermination(10, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(failures)
                .as(
                        "repeat with: mvn -pl shareddb-cluster -am test -Dtest=ClusterSimulationTest"
                                + " -Dsurefire.failIfNoSpecifiedTests=false -Dshareddb.simulation.schedules=1"
                                + " -Dshareddb.simulation.trace=true -Dshareddb.test.seed=%s",
                        failures.keySet().stream().findFirst().orElse(firstSeed))
                .isEmpty();
        return new ScheduleTotals(completed.get(), acknowledged.get(), faults.get());
    }

    private void runSchedule(
            long seed,
            ModelEngine.Features engineFeatures,
            AtomicLong acknowledged,
            AtomicLong faults,
            Map<Long, String> failures,
            LibraryErrors errors) {
        Path folder = directory.resolve("schedule-" + seed);
        errors.drain(); // From now on, errors of the schedule's threads are collected too.
        try {
            ClusterSimulation simulation =
                    new ClusterSimulation(seed, folder, engineFeatures, TRACE ? System.out::println : event -> {});
            acknowledged.addAndGet(simulation.run());
            faults.addAndGet(simulation.faults());
            List<String> logged = errors.drain();
            if (!logged.isEmpty()) {
                failures.put(seed, "the library logged: " + logged.get(0));
            }
        } catch (RuntimeException | Error e) {
            StringWriter trace = new StringWriter();
            e.printStackTrace(new PrintWriter(trace));
            failures.put(seed, trace + " and the library logged " + errors.drain());
        } finally {
            delete(folder);
        }
    }

    private static void delete(Path directory) {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
