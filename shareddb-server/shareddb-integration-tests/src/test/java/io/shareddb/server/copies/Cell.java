package io.shareddb.server.copies;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;

/** The obstacles and the findings of one family on one route. Not thread-safe. */
final class Cell {
    private final Route route;
    private final List<Obstacle> obstacles;
    private final List<Obstacle> remaining;
    private final List<String> findings = new ArrayList<>();

    Cell(Route route, List<Obstacle> obstacles) {
        this.route = route;
        this.obstacles = obstacles;
        remaining = new ArrayList<>(obstacles);
    }

    Route route() {
        return route;
    }

    /** Adds the obstacles to the awkward database. */
    void begin(Database source) throws Exception {
        for (Obstacle obstacle : obstacles) {
            source.execute(obstacle.create());
        }
    }

    /** Repeats {@code attempt} until it returns no refusal, and follows the advice of each refusal. */
    void overcome(Database source, Callable<Optional<String>> attempt) throws Exception {
        for (Optional<String> refusal = attempt.call(); refusal.isPresent(); refusal = attempt.call()) {
            List<Obstacle> named = namedIn(refusal.get());
            assertThat(named).as("the obstacles in: %s", refusal.get()).isNotEmpty();
            for (Obstacle obstacle : named) {
                assertThat(refusal.get()).containsIgnoringCase(obstacle.advice());
                assertThat(obstacle.refusedBy()).as(refusal.get()).contains(route);
                source.execute(obstacle.remedy());
                remaining.remove(obstacle);
            }
        }
    }

    /** Returns the obstacles that {@code message} names and that still lack their remedy. */
    List<Obstacle> namedIn(String message) {
        return remaining.stream()
                .filter(obstacle -> message.contains(obstacle.name()))
                .toList();
    }

    /** Applies the remedies that no refusal has asked for. For example, it commits a prepared transaction. */
    void settle(Database database) throws Exception {
        for (Obstacle obstacle : remaining) {
            if (obstacle.refusedBy().contains(route)) {
                findings.add(obstacle.name() + " was not refused");
            }
            database.execute(obstacle.remedy());
        }
        remaining.clear();
    }

    /** Returns whether {@code message} names an obstacle that this route cannot copy exactly. */
    boolean needsRemedy(String message) {
        return namedIn(message).stream()
                .anyMatch(obstacle -> obstacle.refusedBy().contains(route));
    }

    boolean expectsRefusal() {
        return remaining.stream().anyMatch(obstacle -> obstacle.refusedBy().contains(route));
    }

    boolean isSettled() {
        return remaining.isEmpty();
    }

    /** Records each difference between {@code copy} and an earlier result of {@link Database#read}. */
    void compare(Map<String, String> expected, Database copy) throws Exception {
        assertThat(expected).isNotEmpty();
        Map<String, String> actual = copy.read();
        Set<String> keys = new TreeSet<>(expected.keySet());
        keys.addAll(actual.keySet());
        for (String key : keys) {
            if (!Objects.equals(expected.get(key), actual.get(key))) {
                findings.add("%n%s%n  expected: %.900s%n  actual:   %.900s"
                        .formatted(key, expected.get(key), actual.get(key)));
            }
        }
    }

    /** Removes the obstacles, so that the next cell can use the same cluster. */
    void end(Database database) throws Exception {
        settle(database);
        for (Obstacle obstacle : obstacles) {
            database.execute(obstacle.drop());
        }
    }

    void assertExact() {
        assertThat(findings).as("%s", route).isEmpty();
    }
}
