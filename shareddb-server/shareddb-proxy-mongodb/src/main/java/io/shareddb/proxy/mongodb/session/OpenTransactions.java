package io.shareddb.proxy.mongodb.session;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.shareddb.engine.mongodb.wire.BsonCursor;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.proxy.mongodb.command.Command;
import java.time.Duration;
import java.util.Arrays;
import java.util.UUID;

/**
 * Estimates the transactions on this node's engine, so that a switchover can let them finish. A transaction belongs to
 * a logical session, and may use several connections. Thread-safe.
 */
public final class OpenTransactions {
    private final Cache<Integer, Boolean> sessions = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumSize(10_000)
            .expireAfterWrite(Duration.ofSeconds(5))
            .build();

    private final Cache<Transaction, Boolean> incomplete = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumSize(10_000)
            .expireAfterWrite(Duration.ofHours(1))
            .build();

    private record Transaction(UUID session, long number) {
        static Transaction of(Message request) {
            BsonCursor body = request.body();
            return new Transaction(
                    UUID.nameUUIDFromBytes(
                            body.find("lsid").children().find("id").binary()),
                    (long) body.find("txnNumber").number(0));
        }
    }

    OpenTransactions() {}

    /** Remembers a refused statement. The engine aborts a transaction after an error, but has not seen this one. */
    void recordRefusal(Command command, Message request) {
        if (command.scope() == Command.Scope.OPEN_TRANSACTION) {
            incomplete.put(Transaction.of(request), true);
        }
    }

    /** Returns whether the proxy has refused a statement of the transaction that {@code commit} would end. */
    boolean lacksStatement(Message commit) {
        return incomplete.estimatedSize() > 0 && incomplete.getIfPresent(Transaction.of(commit)) != null;
    }

    void record(Command command, Message request) {
        int session = Arrays.hashCode(
                request.body().find("lsid").children().find("id").binary());
        if (command.endsTransaction()) {
            sessions.invalidate(session);
        } else {
            sessions.put(session, true);
        }
    }

    /** Returns the number of unfinished transactions that were active in the last five seconds. */
    public int count() {
        sessions.cleanUp();
        return (int) sessions.estimatedSize();
    }
}
