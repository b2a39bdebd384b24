package io.shareddb.proxy.mysql.simulation;

import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.shareddb.log.io.Folders;
import io.shareddb.proxy.mysql.simulation.Schedule.Application;
import io.shareddb.proxy.mysql.simulation.Schedule.Fault;
import io.shareddb.proxy.mysql.simulation.Schedule.Injection;
import io.shareddb.proxy.mysql.simulation.Workload.Action;
import io.shareddb.testing.Depth;
import io.shareddb.testing.Seed;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Searches the orders of events for a violation of these properties:
 *
 * <ul>
 *   <li>Each command gets exactly one answer, and the log confirms it.
 *   <li>No write commits twice. Without {@code TRANSACTION_REPLAY}, no write even runs twice.
 *   <li>A read sees the session's open transaction, its setting and its database.
 *   <li>At the default level, no read on any node misses an acknowledged commit or goes back behind an earlier read.
 *   <li>While a node has a leader, no login there misses acknowledged DDL.
 *   <li>At the level {@code node}, no read misses a commit that its node has acknowledged.
 *   <li>Each session works again after the faults, and leaves no buffer, timer or backend behind.
 * </ul>
 */
@Tag(Tags.RANDOM)
class SessionSearchTest {
    private static final int MAX_TRACE_LINES = 400;

    /** The number of steps of an average action, which spreads the faults over a whole schedule. */
    private static final int STEPS_PER_ACTION = 25;

    private static final List<Fault> FAULTS = List.of(Fault.values());

    /** The actions to choose from. Transactions have the most orders of events, so they are more frequent. */
    private static final List<Action> ACTIONS = Stream.concat(
                    Stream.of(Action.values()), Collections.nCopies(5, Action.TRANSACTION).stream())
            .toList();

    /** Groups of changes, each with the reads that can see them. */
    private static final List<Topic> TOPICS = List.of(
            new Topic(
                    List.of(Action.WRITE, Action.WRITE_U, Action.CALL, Action.TRANSACTION),
                    List.of(Action.READ, Action.READ_U, Action.READ_VIEW, Action.PREPARED_READ_U, Action.NODE_READ)),
            new Topic(List.of(Action.WRITE), List.of(Action.READ)),
            new Topic(List.of(Action.WRITE, Action.WRITE_U, Action.REPLACE_VIEW), List.of(Action.READ_VIEW)),
            new Topic(List.of(Action.WRITE_U, Action.TRUNCATE_U, Action.REVOKE_OR_GRANT_U), List.of(Action.READ_U)),
            new Topic(List.of(Action.DROP_OR_CREATE_ARCHIVE), List.of(Action.LOGIN_TO_ARCHIVE)));

    private record Topic(List<Action> changes, List<Action> reads) {}

    @TempDir
    private Path directory;

    @Test
    void randomSchedulesKeepAllProperties() throws IOException {
        long firstSeed = Seed.of(1);
        int schedules = Depth.rounds("shareddb.sessions.schedules", 300, 3_000, 200_000);
        for (long seed = firstSeed; seed < firstSeed + schedules; seed++) {
            runRandomSchedule(seed);
        }
    }

    private void runRandomSchedule(long seed) throws IOException {
        Random random = new Random(new SplittableRandom(seed).nextLong()); // Neighboring seeds must differ at once.
        List<Application> applications = random.nextInt(3) == 0
                ? writerAndReaders(random)
                : Stream.generate(() -> randomApplication(random))
                        .limit(1 + random.nextInt(4) / 3)
                        .toList();
        int steps = applications.stream()
                .mapToInt(application ->
                        STEPS_PER_ACTION * (1 + application.actions().size()))
                .sum();
        List<Injection> injections = new ArrayList<>();
        int step = random.nextInt(steps);
        for (int faults = 1 + random.nextInt(3); faults > 0; faults--) {
            injections.add(new Injection(step, FAULTS.get(random.nextInt(FAULTS.size()))));
            step += random.nextInt(2 * STEPS_PER_ACTION); // A further fault tends to hit the recovery.
        }
        Schedule schedule = new Schedule(directory.resolve("run"), applications, random);
        schedule.shuffle();
        check(schedule, injections, applications + "; repeat it with -Dshareddb.test.seed=" + seed);
    }

    private static Application randomApplication(Random random) {
        List<Action> actions = choose(1 + random.nextInt(4), ACTIONS, random);
        return new Application(random.nextInt(3), random.nextBoolean(), actions);
    }

    /** The readers are on different nodes. A read takes fewer steps than a write, so they have more actions. */
    private static List<Application> writerAndReaders(Random random) {
        Topic topic = TOPICS.get(random.nextInt(TOPICS.size()));
        int readerNode = random.nextInt(3);
        return List.of(
                new Application(random.nextInt(3), false, choose(3, topic.changes(), random)),
                new Application(readerNode, false, choose(7, topic.reads(), random)),
                new Application((readerNode + 1) % 3, false, choose(7, topic.reads(), random)));
    }

    private static List<Action> choose(int count, List<Action> choices, Random random) {
        return random.ints(count, 0, choices.size()).mapToObj(choices::get).toList();
    }

    /** Transactions through a follower have the most steps, so only the random schedules cover them in a short run. */
    static Stream<Arguments> exhaustiveApplications() {
        Stream<Arguments> quick = Stream.of(
                arguments(0, false, "WRITE READ TRANSACTION"),
                arguments(0, true, "TRANSACTION"),
                arguments(1, false, "SETTING WRITE READ"));
        Stream<Arguments> slow =
                Stream.of(arguments(1, false, "TRANSACTION TRANSACTION"), arguments(1, true, "WRITE TRANSACTION"));
        return Depth.current().isLong() ? Stream.concat(quick, slow) : quick;
    }

    @ParameterizedTest
    @Tag(Tags.SLOW)
    @MethodSource("exhaustiveApplications")
    void eachFaultAtEachStepKeepsAllProperties(int node, boolean replays, String actions) throws IOException {
        long seed = Seed.of(1);
        Random random = new Random(seed);
        List<Application> application = List.of(new Application(
                node,
                replays,
                Stream.of(actions.split(" ", -1)).map(Action::valueOf).toList()));
        int steps = check(new Schedule(directory.resolve("run"), application, random), List.of(), "");
        for (int step = 0; step < steps; step++) {
            for (Fault fault : Fault.values()) {
                Schedule schedule = new Schedule(directory.resolve("run"), application, random);
                check(schedule, List.of(new Injection(step, fault)), "-Dshareddb.test.seed=" + seed);
            }
        }
    }

    /** Runs a schedule, and returns the number of its steps. A failure shows the events up to the first violation. */
    private int check(Schedule schedule, List<Injection> injections, String description) throws IOException {
        List<String> violations = schedule.scheduler().violations();
        UnexpectedLogs logs = new UnexpectedLogs(schedule.scheduler());
        try (logs) {
            int steps = schedule.run(injections);
            if (!violations.isEmpty()) {
                throw new AssertionError(violations);
            }
            return steps;
        } catch (AssertionError | RuntimeException e) {
            List<String> trace = schedule.scheduler().trace().stream()
                    .takeWhile(line -> !line.endsWith("VIOLATION"))
                    .toList();
            throw new AssertionError(
                    e.getMessage() + " after " + injections + " in " + description + "\n"
                            + String.join(
                                    "\n", trace.subList(Math.max(0, trace.size() - MAX_TRACE_LINES), trace.size())),
                    e);
        } finally {
            Folders.delete(directory.resolve("run"));
        }
    }
}
