package io.shareddb.proxy.mysql.client;

import io.netty.channel.EventLoop;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.stats.Observation;
import io.shareddb.proxy.stats.SessionActivity;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The view of a session for the registry, {@code KILL} and monitoring. Call its methods on the session's event loop
 * unless noted otherwise.
 */
public interface SessionHandle {
    /** A session's use of this node's engine while this node is the leader. */
    enum WorkState {
        NONE,
        EXECUTING,
        /** A transaction is open, and no statement runs. */
        IN_TRANSACTION
    }

    /** Returns the connection id that was sent in the greeting. May be called from any thread. */
    long id();

    /** Returns the session's event loop. May be called from any thread. */
    EventLoop eventLoop();

    /** Returns whether the client is another node's proxy. May be called from any thread. */
    boolean isPeer();

    /**
     * Returns the id of the connection to this node's engine while this node is the leader, or 0. May be called from
     * any thread.
     */
    long engineId();

    /**
     * Returns whether a backend has been executing a command for longer than {@code nanos}. May be called from any
     * thread.
     */
    boolean isExecutingLongerThan(long nanos);

    /** Returns the account; empty before the login. */
    Optional<Accounts.Account> account();

    /** Returns the server-side id of the writer backend, if it is open. */
    Optional<Long> writerId();

    /** Returns the session's row of the process list; empty before the login and after the session has closed. */
    Optional<ProcessEntry> processEntry();

    /** Describes the session for the management API; empty before the login and after the session has closed. */
    Optional<SessionActivity> activity();

    WorkState workState();

    /** Records what this node's engine reports about the running statement. */
    void observe(LongFunction<@Nullable Observation> engine);

    /** Kills the session, or only its statement. Completes with the engine's error, if there is one. */
    CompletionStage<Optional<ErrPacket>> kill(boolean queryOnly);

    /**
     * Applies the idle timeouts.
     *
     * @param underPressure whether other sessions are waiting for connections to the engine
     */
    void checkIdle(long nowNanos, boolean underPressure);

    /** Reacts to a change of the node's role or of the leader. */
    void roleChanged();

    /** Closes the session after its current command, because the proxy is stopping. */
    void shutDown();

    /** Runs {@code action} on the session's event loop. May be called from any thread. */
    default <T> CompletionStage<T> onLoop(Supplier<CompletionStage<T>> action) {
        return CompletableFuture.supplyAsync(action, eventLoop()).thenCompose(stage -> stage);
    }
}
