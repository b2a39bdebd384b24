package io.shareddb.proxy.mysql.client;

import io.shareddb.engine.ReadEviction;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.proxy.endpoint.ManagedSession;
import io.shareddb.proxy.mysql.auth.Accounts;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The view of a session for the registry, {@code KILL} and monitoring. Call its methods on the session's event loop
 * unless noted otherwise.
 */
public interface SessionHandle extends ManagedSession {
    /**
     * Returns the id of the connection to this node's engine while this node is the leader, or 0. May be called from
     * any thread.
     */
    long engineId();

    /** Returns the account; empty before the login. */
    Optional<Accounts.Account> account();

    /** Returns the server-side id of the writer backend, if it is open. */
    Optional<Long> writerId();

    /** Returns whether SQL knows the session by the ID of its connection to the leader's engine. */
    boolean showsEngineId();

    /** Returns the session's row of the process list; empty before the login and after the session has closed. */
    Optional<ProcessEntry> processEntry();

    /** Returns {@link Session#replica()}. */
    Optional<TextRow> replica();

    /** Acts for this session as {@link ReadEviction.Readers#evictReads} describes. */
    Optional<Long> evictRead(Set<Long> connections, ReadEviction eviction);

    /** Kills the session, or only its statement. Completes with the engine's error, if there is one. */
    CompletionStage<Optional<ErrPacket>> kill(boolean queryOnly);
}
