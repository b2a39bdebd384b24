package io.shareddb.proxy.mongodb.session;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.netty.channel.ChannelId;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.proxy.mongodb.command.Command;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Estimates the open transactions that pass through this node, for switchovers and for the list of sessions. A
 * transaction belongs to a logical session, and may use several connections of one node. Thread-safe.
 */
public final class OpenTransactions {
    private static final int MAX_ENTRIES = 10_000;
    private static final Duration ACTIVE_WINDOW = Duration.ofSeconds(5);

    /** By default, the engine aborts a transaction after one minute, and checks for that every 30 seconds. */
    private static final Duration LIFETIME = Duration.ofSeconds(90);

    private final Cache<UUID, Open> open = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumSize(MAX_ENTRIES)
            .expireAfterWrite(LIFETIME)
            .build();

    private final Cache<Transaction, Boolean> incomplete = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumSize(MAX_ENTRIES)
            .expireAfterWrite(Duration.ofHours(1))
            .build();

    /** A transaction whose latest statement came from {@code connection}. */
    record Open(UUID logicalSession, ChannelId connection, long startedNanos, long activeNanos) {}

    private record Transaction(Optional<UUID> logicalSession, long number) {
        static Transaction of(Command command, Message request) {
            return new Transaction(command.logicalSession(), (long)
                    request.body().find("txnNumber").number(0));
        }
    }

    OpenTransactions() {}

    /** Remembers a refused statement. The engine aborts a transaction after an error, but has not seen this one. */
    void recordRefusal(Command command, Message request) {
        if (command.scope() == Command.Scope.OPEN_TRANSACTION) {
            incomplete.put(Transaction.of(command, request), true);
        }
    }

    /** Returns whether the proxy has refused a statement of the transaction that {@code commit} would end. */
    boolean lacksStatement(Command commit, Message request) {
        return incomplete.estimatedSize() > 0 && incomplete.getIfPresent(Transaction.of(commit, request)) != null;
    }

    /** Records a statement of a transaction. */
    void record(Command command, ChannelId connection) {
        long now = System.nanoTime();
        command.logicalSession()
                .ifPresent(id -> open.asMap().compute(id, (_, earlier) -> {
                    long started = earlier == null || command.scope() == Command.Scope.NEW_TRANSACTION
                            ? now
                            : earlier.startedNanos();
                    return command.endsTransaction() ? null : new Open(id, connection, started, now);
                }));
    }

    Stream<Open> of(ChannelId connection) {
        return open.asMap().values().stream()
                .filter(transaction -> transaction.connection().equals(connection));
    }

    /** Returns the number of unfinished transactions that were active in the last five seconds. */
    public int count() {
        long now = System.nanoTime();
        return (int) open.asMap().values().stream()
                .filter(transaction -> now - transaction.activeNanos() < ACTIVE_WINDOW.toNanos())
                .count();
    }
}
