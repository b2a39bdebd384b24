package io.shareddb.log.io;

import java.util.concurrent.ThreadFactory;

/**
 * Creates named background threads that do not keep the JVM running. Networking code uses Netty's thread factory
 * instead, because Netty's buffer pools are faster on its own threads.
 */
public final class DaemonThreads {
    private DaemonThreads() {}

    /** Returns a factory for an executor. All of its threads have the same name. */
    public static ThreadFactory factory(String name) {
        return task -> create(name, task);
    }

    /** Returns a thread that has not been started. */
    public static Thread create(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Runs {@code task} on a new thread. */
    public static void start(String name, Runnable task) {
        create(name, task).start();
    }
}
