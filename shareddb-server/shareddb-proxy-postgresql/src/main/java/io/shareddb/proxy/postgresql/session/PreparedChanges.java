package io.shareddb.proxy.postgresql.session;

import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.proxy.postgresql.link.ProxyErrors;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Applies one attempt's requests and responses to the session's prepared statements. Event loop only. */
final class PreparedChanges {
    private final Session session;
    private final Backend backend;
    // An empty value is a closed statement. A failed request makes the server skip all that were sent after it.
    private final Map<String, Optional<Prepared>> sent = new HashMap<>();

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
        session.state().setPrepared(name, statement);
        if (!name.isEmpty()) {
            session.memory().retain(-statement.heapBytes());
            reservedBytes -= statement.heapBytes();
        }
    }

    void onClosed(String name) {
        backend.onClosed(name);
        session.state().setPrepared(name, null);
    }

    void onAllDeallocated() {
        session.state().preparedNames().stream().filter(name -> !name.isEmpty()).forEach(this::onClosed);
    }

    /** Releases the memory of the statements that the engine has not accepted. */
    void finish() {
        session.memory().retain(-reservedBytes);
        reservedBytes = 0;
    }
}
