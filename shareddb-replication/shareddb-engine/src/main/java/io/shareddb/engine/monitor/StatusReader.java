package io.shareddb.engine.monitor;

import java.util.Map;

/**
 * Queries a node's own engine for its current state. Each method blocks, and returns an empty map if the engine is not
 * running or does not respond. Thread-safe.
 */
public interface StatusReader {
    /** Returns the activity of all connections by connection ID. */
    Map<Long, ConnectionActivity> connections();

    /** Returns the value of each metric, in the metric's unit. */
    Map<EngineMetric, Double> metrics();

    /** Returns the variables that should match on all nodes or that explain the engine's performance, by name. */
    Map<String, String> variables();
}
