package io.shareddb.cluster.bootstrap;

import io.shareddb.log.LogStart;
import java.io.IOException;

/** Initializes this node's Raft log, before it is started, so that it begins after index 1. */
@FunctionalInterface
public interface LogInitializer {
    /** Makes the log begin at {@code start}. The change is durable when this method returns. Idempotent. */
    void startAt(LogStart start) throws IOException;
}
