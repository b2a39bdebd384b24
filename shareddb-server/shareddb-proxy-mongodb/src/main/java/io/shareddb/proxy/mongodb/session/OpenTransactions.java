package io.shareddb.proxy.mongodb.session;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.proxy.mongodb.command.Command;
import java.time.Duration;
import java.util.Arrays;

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

    OpenTransactions() {}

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
