package io.shareddb.engine;

import java.util.Map;

/**
 * The position of an engine in a form that nodes can compare without the Raft log.
 *
 * @param text the engine's position, for messages
 * @param counters numbers that only grow along the history of one cluster; a missing counter is zero
 */
public record EngineProgress(String text, Map<String, Long> counters) {
    public EngineProgress {
        counters = Map.copyOf(counters);
    }

    /** Returns whether this engine has every committed transaction of {@code other}, an engine of the same cluster. */
    public boolean includes(EngineProgress other) {
        return other.counters.entrySet().stream()
                .allMatch(counter -> counters.getOrDefault(counter.getKey(), 0L) >= counter.getValue());
    }
}
