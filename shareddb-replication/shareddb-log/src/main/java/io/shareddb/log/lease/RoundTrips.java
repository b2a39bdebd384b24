package io.shareddb.log.lease;

import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The distances to other nodes. Each is the shortest of the recent round trips, so a busy node does not look distant.
 * Not thread-safe.
 */
final class RoundTrips {
    private static final int SAMPLES = 16;

    private final Map<NodeId, Deque<Duration>> samples = new HashMap<>();

    void record(NodeId node, Duration roundTrip) {
        Deque<Duration> recent = samples.computeIfAbsent(node, _ -> new ArrayDeque<>());
        recent.add(roundTrip);
        if (recent.size() > SAMPLES) {
            recent.remove();
        }
    }

    void retain(Collection<NodeId> members) {
        samples.keySet().retainAll(members);
    }

    Optional<Duration> to(NodeId node) {
        return Optional.ofNullable(samples.get(node)).map(Collections::min);
    }

    /** Returns the time in which {@code count} of {@code nodes} answer, or empty if fewer have ever answered. */
    Optional<Duration> toNearest(int count, Collection<NodeId> nodes) {
        return nodes.stream()
                .flatMap(node -> to(node).stream())
                .sorted()
                .skip(count - 1)
                .findFirst();
    }
}
