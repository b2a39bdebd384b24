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
    void everyScheduleKeepsEveryPromise() throws Exception {
        Played all = play(SEED, SCHEDULES, seed -> engines(seed, seed % 3 == 0));
        assertThat(all.acknowledged()).isGreaterThan(all.schedules() * 20); // Guards against schedules that do nothing.
        assertThat(all.faults()).isGreaterThan(all.schedules() * 2);
    }

    private static ModelEngine.Kind engines(long seed, boolean hanging) {
        return new ModelEngine.Kind(seed % 2 == 1, seed % 4 < 2, hanging);
    }

    /** Returns the engine features for regression seeds that were found before the simulation had hanging engines. */
    private static ModelEngine.Kind engines(long seed) {
        return engines(seed, false);
    }

    /** The node restarts far behind and learns only during recovery that no node retains its next log entries. */
    @ParameterizedTest
    @ValueSource(longs = {3540, 3573})
    void nodeWhoseLogLacksWhatOthersDroppedBeginsAnew(long seed) throws Exception {
        play(seed, 1, each -> ModelEngine.Kind.PLAIN);
    }

    /** While the node was down, the leader that it must contact replaced a member that it knew. */
    @Test
    void nodeWhoseLogLacksWhatOthersDroppedFindsALeaderThatCameMeanwhile() throws Exception {
        play(5371, 1, each -> ModelEngine.Kind.PLAIN);
    }

    /** Without the other voter, the lagging node would have to acknowledge every entry, which it cannot do. */
    @Test
    void voterIsNotRemovedWhileTheOtherOnesLogLacksWhatWasDropped() throws Exception {
        play(7249, 1, each -> ModelEngine.Kind.PLAIN);
    }

    /**
     * The node has restarted and has newer snapshot metadata, then receives entries from before the older snapshot
     * again.
     */
    @Test
    void appendThatComesAgainIsTakenAlthoughTheEntriesBeforeItAreNotInMemory() throws Exception {
        play(273, 1, ClusterSimulationTest::engines);
    }

    /** An administrator has permanently removed one node, and the log of another node cannot continue. */
    @Test
    void nodeWhoseLogCannotServeIsReplacedInAClusterThatPeopleMadeSmaller() throws Exception {
        play(5539, 1, ClusterSimulationTest::engines);
    }

    /**
     * An administrator would have removed one of the last two nodes with complete data, and the other one was then
     * lost.
     */
    @Test
    void engineThatOthersStillHaveToCopyIsNotRemoved() throws Exception {
        play(11243, 1, ClusterSimulationTest::engines);
    }

    /** Every remaining engine holds a DDL statement that the log lacks. The most recent leader appends it. */
    @ParameterizedTest
    @ValueSource(longs = {65, 112, 229, 289, 297})
    void whatOnlyTheLastLeadersEngineHoldsIsAdded(long seed) throws Exception {
        play(seed, 1, ClusterSimulationTest::engines);
    }

    /** No client is connected to the engine, and each poll fails before the unresponsiveness timeout expires. */
    @ParameterizedTest
    @ValueSource(longs = {396, 426})
    void engineThatCannotEvenBeAskedIsNoticed(long seed) throws Exception {
        play(seed, 1, each -> engines(each, true));
    }

    /** The totals of all schedules. */
    private record Played(long schedules, long acknowledged, long faults) {}

    private Played play(long first, long schedules, LongFunction<ModelEngine.Kind> engines) throws Exception {
        Map<Long, String> failures = new ConcurrentSkipListMap<>();
        AtomicLong next = new AtomicLong(first);
        AtomicLong played = new AtomicLong();
        AtomicLong acknowledged = new AtomicLong();

        AtomicLong faults = new AtomicLong();
        int threads = TRACE ? 1 : Math.max(1, Math.min(4, Runtime.getRuntime().availableProcessors()));
        ExecutorService executor = Executors.newFixedThreadPool(threads);
        try (LibraryErrors errors = LibraryErrors.watch()) {
            if (TRACE) {
                ((Logger) LoggerFactory.getLogger("io.shareddb")).setLevel(Level.DEBUG);
            }
            List<? extends Future<?>> workers = IntStream.range(0, threads)
                    .mapToObj(i -> executor.submit(() -> {
                        for (long seed = next.getAndIncrement();
                                seed < first + schedules && failures.size() < MAX_FAILURES;
                                seed = next.getAndIncrement()) {
                            play(seed, engines.apply(seed), acknowledged, faults, failures, errors);
                            played.incrementAndGet();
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
                        failures.keySet().stream().findFirst().orElse(first))
                .isEmpty();
        return new Played(played.get(), acknowledged.get(), faults.get());
    }

    private void play(
            long seed,
            ModelEngine.Kind engines,
            AtomicLong acknowledged,
            AtomicLong faults,
            Map<Long, String> failures,
            LibraryErrors errors) {
        Path folder = directory.resolve("schedule-" + seed);
        errors.take(); // From now on, errors of the schedule's threads are collected too.
        try {
            ClusterSimulation simulation =
                    new ClusterSimulation(seed, folder, engines, TRACE ? System.out::println : what -> {});
            acknowledged.addAndGet(simulation.run());
            faults.addAndGet(simulation.faults());
            List<String> logged = errors.take();
            if (!logged.isEmpty()) {
                failures.put(seed, "the library logged: " + logged.get(0));
            }
        } catch (RuntimeException | Error e) {
            StringWriter trace = new StringWriter();
            e.printStackTrace(new PrintWriter(trace));
            failures.put(seed, trace + " and the library logged " + errors.take());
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
