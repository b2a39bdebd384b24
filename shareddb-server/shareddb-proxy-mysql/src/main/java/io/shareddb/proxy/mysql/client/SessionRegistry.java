package io.shareddb.proxy.mysql.client;

import io.shareddb.proxy.endpoint.Admission;
import io.shareddb.proxy.endpoint.SessionTable;
import java.security.SecureRandom;
import java.util.Optional;

/** The sessions of one MySQL proxy. Thread-safe. */
public final class SessionRegistry extends SessionTable<SessionHandle> {
    public SessionRegistry(SecureRandom random, Admission admission) {
        super(random, admission);
    }

    /** Returns the session whose connection to this node's engine has the given connection id. */
    public Optional<SessionHandle> findByEngineId(long id) {
        return all().stream()
                .filter(session -> session.engineId() == id && id != 0)
                .findFirst();
    }
}
