package io.shareddb.server.drivers;

import io.shareddb.junit.internal.Poll;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;

/** Runs and owns busy and idle clients, and records their outcomes. Call its methods from one thread. */
final class Traffic implements AutoCloseable {
    private static final int TRANSACTIONS_PER_STEP = 10;

    private final AtomicLong ids = new AtomicLong();
    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final List<DriverClient> idle = new ArrayList<>();
    private final List<Busy> busy = new ArrayList<>();
    private volatile boolean stopped;

    private record Busy(DriverClient client, AtomicLong attempts, FutureTask<?> loop) {}

    /** Adds a client that works only in {@link #advance}. */
    void addIdle(DriverClient client) {
        idle.add(client);
    }

    void addBusy(DriverClient client) {
        AtomicLong attempts = new AtomicLong();
        FutureTask<?> loop = new FutureTask<>(() -> {
            while (!stopped) {
                transact("busy", client);
                attempts.incrementAndGet();
            }
            return attempts;
        });
        busy.add(new Busy(client, attempts, loop));
        new Thread(loop, client.name()).start();
    }

    private void transact(String kind, DriverClient client) throws IOException {
        long id = ids.incrementAndGet();
        String outcome = client.transact(id);
        if (outcome.equals(DriverClient.OK)) {
            acknowledged.add(id);
        } else {
            errors.add(kind + " " + client.name() + ": " + outcome);
        }
    }

    /** Lets each client run some transactions, and returns all errors so far. */
    List<String> advance() throws IOException {
        for (DriverClient client : idle) {
            for (int i = 0; i < TRANSACTIONS_PER_STEP; i++) {
                transact("idle", client);
            }
        }
        for (Busy running : busy) {
            long goal = running.attempts().get() + TRANSACTIONS_PER_STEP;
            Poll.until(
                    running.client().name() + " continues",
                    Duration.ofMinutes(1),
                    () -> running.attempts().get() >= goal);
        }
        return List.copyOf(errors);
    }

    /** Stops the busy clients, and returns the ids of all acknowledged transactions. */
    Set<Long> stop() throws ExecutionException, InterruptedException {
        stopped = true;
        for (Busy running : busy) {
            running.loop().get();
        }
        return acknowledged;
    }

    @Override
    public void close() {
        stopped = true;
        idle.forEach(DriverClient::close);
        busy.forEach(running -> running.client().close());
    }
}
