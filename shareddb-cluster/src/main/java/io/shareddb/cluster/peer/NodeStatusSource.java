package io.shareddb.cluster.peer;

/** Provides this node's current status. Thread-safe and non-blocking. */
@FunctionalInterface
public interface NodeStatusSource {
    NodeStatus status();
}
