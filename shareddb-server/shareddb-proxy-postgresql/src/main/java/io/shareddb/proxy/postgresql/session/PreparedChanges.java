package io.shareddb.proxy.postgresql.session;

import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.proxy.postgresql.link.ProxyErrors;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The changes that one attempt makes to the session's prepared statements. The session adopts them only when the client
 * has been sent their responses. Event loop only.
 */
final class PreparedChanges {
    private final Session session;
    private final Backend backend;
    // An empty value is a closed statement. A failed request makes the server skip all that were sent after it.
    private final Map<String, Optional<Prepared>> sent = new HashMap<>();
    private final Map<String, Optional<Prepared>> confirmed = new HashMap<>();
    private long reservedBytes;

    PreparedChanges(Session session, Backend backend) {
        this.session = session;
        this.backend = backend;
    }

    /** Returns the statement that the client means by {@code name}, or null. */
    @Nullable
    Prepared find(String name) {
        Optional<Prepared> changed = sent.get(name);
        return changed == null ? session.state().prepared(name) : changed.orElse(null);
    }

    /** Returns the statement {@code name} if the session has it but the backend does not, and otherwise null. */
    @Nullable
    Prepared missing(String name) {
        Prepared statement = sent.containsKey(name) ? null : session.state().prepared(name);
        return statement == null || backend.has(name, statement) ? null : statement;
    }

    /** Reserves memory for a new named statement. Returns the error if there is none, and otherwise null. */
    @Nullable
    ErrorResponse reserve(Prepared statement) {
        int bytes = statement.heapBytes();
        Optional<ErrorResponse> error = session.memory().checkRetainLimit(bytes, ProxyErrors::sessionMemoryFull);
        if (error.isEmpty()) {
            session.memory().retain(bytes);
            reservedBytes += bytes;
        }
        return error.orElse(null);
    }

    /** Records a request that creates the statement, or that closes it if {@code statement} is null. */
    void onSent(String name, @Nullable Prepared statement) {
        if (statement != null || find(name) != null) {
            sent.put(name, Optional.ofNullable(statement));
        }
    }

    void onParsed(String name, Prepared statement) {
        backend.onParsed(name, statement);
        confirmed.put(name, Optional.of(statement));
    }

    void onClosed(String name) {
        backend.onClosed(name);
        if (confirmed.containsKey(name) || session.state().prepared(name) != null) {
            confirmed.put(name, Optional.empty());
        }
    }

    void onAllDeallocated() {
        Set<String> names = new HashSet<>(session.state().preparedNames());
        names.addAll(confirmed.keySet());
        names.remove("");
        names.forEach(this::onClosed);
    }

    /** Ends the attempt. The session adopts the confirmed changes unless the client never learns of them. */
    void finish(boolean adopt) {
        session.memory().retain(-reservedBytes);
        reservedBytes = 0;
        confirmed.forEach((name, statement) -> {
            if (adopt) {
                session.state().setPrepared(name, statement.orElse(null));
            }
            session.forEachBackend(any -> any.retire(name, session.state().prepared(name)));
        });
        confirmed.clear();
    }
}
