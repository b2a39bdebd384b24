package io.shareddb.proxy.mysql.execution;

import io.shareddb.engine.role.RoleView;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.state.SessionConnections;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Closes the backends of a session that no longer match the node's role or the session's state. Event loop only. */
final class BackendDrain {
    /**
     * How long a former leader may take to report the outcome of a forwarded write. In a switchover, a follower can
     * learn of the new leader before the former one has responded that it did not execute the write.
     */
    private static final Duration FORMER_LEADER_GRACE = Duration.ofSeconds(1);

    private final Session session;
    private final CurrentExecution active;
    private final ConnectionLossHandler lossHandler;
    private final SessionConnections backends;

    BackendDrain(Session session, CurrentExecution active, ConnectionLossHandler lossHandler) {
        this.session = session;
        this.active = active;
        this.lossHandler = lossHandler;
        this.backends = session.backends();
    }

    /** Closes backends that no longer match the role. A former leader may first respond to the command in flight. */
    void closeStaleBackends(RoleView view) {
        backends.staleWriter(view).ifPresent(writer -> {
            switch (lossHandler.drainPolicy(writer)) {
                case FINISH -> {
                    if (!writer.route().local()) {
                        scheduleClose(writer, session.config().timeouts().leaderWait());
                    }
                }
                case AWAIT_OUTCOME -> scheduleClose(writer, FORMER_LEADER_GRACE);
                case CLOSE -> {
                    if (expectsHandover(writer)) {
                        scheduleClose(writer, FORMER_LEADER_GRACE);
                    } else {
                        lossHandler.onBackendLost(writer);
                    }
                }
            }
        });
        if (!session.state().deferred().needs(backends.get(ConnectionRole.READER))) {
            backends.closeStaleReader(view);
        }
    }

    private boolean expectsHandover(Backend writer) {
        return !writer.route().local()
                && session.state().needsHandover(writer)
                && writer.route()
                        .leader()
                        .filter(session.cluster()::isReachable)
                        .isPresent();
    }

    /** Bounds the wait for a former leader, which may be unreachable. */
    private void scheduleClose(Backend writer, Duration delay) {
        ResponseListener pendingResponse = active.inFlight();
        var _ = session.channel()
                .eventLoop()
                .schedule(() -> closeIfStillPending(writer, pendingResponse), delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    @SuppressWarnings("ReferenceEquality") // The question is whether it is still the same object.
    private void closeIfStillPending(Backend writer, @Nullable ResponseListener pendingResponse) {
        if (active.inFlight() == pendingResponse && backends.contains(writer)) {
            lossHandler.onBackendLost(writer);
        }
    }

    /**
     * Closes the reader before it is used with {@code role}, if the session's default database was dropped. A
     * connection cannot deselect its database, so it must be replaced.
     */
    void closeReaderOfDroppedDatabase(ConnectionRole role) {
        Backend reader = role == ConnectionRole.READER ? backends.get(role) : null;
        if (reader != null
                && !reader.database().isEmpty()
                && session.state().variables().database().isEmpty()) {
            backends.remove(reader);
            reader.close();
        }
    }
}
