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
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Runs complete clusters through seeded schedules. {@link ClusterSimulation} describes the schedules and {@link Ledger}
 * the invariants.
 *
 * <p>{@code -Dshareddb.simulation.schedules=20000 -Dshareddb.test.seed=1} runs that many schedules, starting at that
 * seed. {@code -Dshareddb.simulation.trace=true} prints the events to standard output. A failure reports the seed that
 * reproduces it.
 *
 * <p>Do not keep such a seed as a regression test, because its schedule changes with the code. Write a test that
 * scripts the events instead.
 */
@Tag(Tags.RANDOM)
class ClusterSimulationTest {
    private static final long SCHEDULES = Depth.rounds("shareddb.simulation.schedules", 12, 120, 20_000);

    private static final long SEED = Seed.of(1);
    private static final boolean TRACE = Boolean.getBoolean("shareddb.simulation.trace");
    private static final int MAX_FAILURES = 5;

    @TempDir
    Path directory;

    @Test
    void everySchedulePreservesAllInvariants() throws Exception {
        ScheduleTotals totals = runSchedules();
        // Guards against schedules that do nothing.
        assertThat(totals.acknowledged()).isGreaterThan(totals.schedules() * 20);
        assertThat(totals.faults()).isGreaterThan(totals.schedules() * 2);
    }

    private static ModelEngine.Features engineFeatures(long seed) {
        return new ModelEngine.Features(seed % 2 == 1, seed % 4 < 2, seed % 3 == 0);
    }

    /** The totals of all schedules. */
    private record ScheduleTotals(long schedules, long acknowledged, long faults) {}

    private ScheduleTotals runSchedules() throws Exception {
        Map<Long, String> failures = new ConcurrentSkipListMap<>();
        AtomicLong next = new AtomicLong(SEED);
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
                                seed < SEED + SCHEDULES && failures.size() < MAX_FAILURES;
                                seed = next.getAndIncrement()) {
                            runSchedule(seed, acknowledged, faults, failures, errors);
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
                        failures.keySet().stream().findFirst().orElse(SEED))
                .isEmpty();
        return new ScheduleTotals(completed.get(), acknowledged.get(), faults.get());
    }

    private void runSchedule(
            long seed, AtomicLong acknowledged, AtomicLong faults, Map<Long, String> failures, LibraryErrors errors) {
        Path folder = directory.resolve("schedule-" + seed);
        errors.drain(); // From now on, errors of the schedule's threads are collected too.
        try {
            ClusterSimulation simulation = new ClusterSimulation(
                    seed, folder, engineFeatures(seed), TRACE ? System.out::println : event -> {});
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
