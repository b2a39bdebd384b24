package io.shareddb.server.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs the clients of the workloads, spread over the nodes. Unless it is bound to one node, a client reconnects to a
 * random node periodically, and whenever it loses its connection.
 */
final class Clients implements AutoCloseable {
    private static final Duration THINK_TIME = Duration.ofMillis(25);
    private static final Duration RECONNECT_DELAY = Duration.ofMillis(50);

    /** Many clients are bound to each node, and faster logins would take CPU time from its restart. */
    private static final Duration BOUND_RECONNECT_DELAY = Duration.ofMillis(250);

    /** The usual limit of a connection's age. Without it, clients would end up on the node that fails least. */
    private static final Duration MAX_CONNECTION_AGE = Duration.ofSeconds(10);

    private static final int STEPS_OF_A_SLOW_VISIT = 30;

    private final int nodeCount;
    private final History history;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final List<Thread> threads = new ArrayList<>();

    /** Runs one client on one node until the visit ends or the connection is lost. */
    interface Connector {
        void run(int client, int node, Visit visit);
    }

    /** The time that a client spends on one node. */
    final class Visit {
        private final long startNanos = System.nanoTime();
        private final long lengthNanos;
        private final Duration thinkTime;

        private Visit(Duration thinkTime, long lengthNanos) {
            this.thinkTime = thinkTime;
            this.lengthNanos = lengthNanos;
        }

        boolean isActive() {
            return stopped.getCount() > 0 && System.nanoTime() - startNanos < lengthNanos;
        }

        /** Pauses between two operations. */
        void think() {
            think(thinkTime);
        }

        /** Pauses for {@code duration}, or until the clients are stopped. */
        void think(Duration duration) {
            pause(duration);
        }
    }

    Clients(int nodeCount, History history) {
        this.nodeCount = nodeCount;
        this.history = history;
    }

    /** Starts {@code count} clients of a workload. */
    void start(String workload, int count, Duration thinkTime, Connector connector) {
        for (int i = 0; i < count; i++) {
            int client = i;
            startThread(workload + "-" + client, () -> roam(connector, client, THINK_TIME.plus(thinkTime)));
        }
    }

    /** Starts a client that is bound to {@code node}. Its visit ends only when it loses its connection. */
    void startOn(int node, String name, Consumer<Visit> client) {
        startThread(name + "-" + node, () -> {
            while (stopped.getCount() > 0) {
                client.accept(new Visit(THINK_TIME, Long.MAX_VALUE));
                pause(BOUND_RECONNECT_DELAY);
            }
        });
    }

    private void roam(Connector connector, int client, Duration thinkTime) {
        // Logins would otherwise make up most of a slow client's load.
        long maxNanos = Math.max(MAX_CONNECTION_AGE.toNanos(), STEPS_OF_A_SLOW_VISIT * thinkTime.toNanos());
        int node = client % nodeCount;
        while (stopped.getCount() > 0) {
            connector.run(
                    client,
                    node,
                    new Visit(thinkTime, ThreadLocalRandom.current().nextLong(maxNanos)));
            node = ThreadLocalRandom.current().nextInt(nodeCount);
            pause(RECONNECT_DELAY);
        }
    }

    private void startThread(String name, Runnable client) {
        Thread thread = new Thread(client, name);
        thread.setUncaughtExceptionHandler(
                (failed, e) -> history.recordViolation("the harness's client " + name + " failed: " + e));
        thread.start();
        threads.add(thread);
    }

    private void pause(Duration duration) {
        try {
            var _ = stopped.await(duration.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops the clients and waits until each has finished its current step. */
    @Override
    public void close() {
        stopped.countDown();
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
