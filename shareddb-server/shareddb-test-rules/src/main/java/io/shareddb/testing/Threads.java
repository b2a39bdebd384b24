package io.shareddb.testing;

import java.util.concurrent.Executor;

/** Threads for the concurrent parts of a test. */
public final class Threads {
    /** Starts a thread for each task. The common pool has one thread on two cores, so its tasks wait for each other. */
    public static final Executor PER_TASK = task -> Thread.ofPlatform().daemon().start(task);

    private Threads() {}
}
