package io.shareddb.proxy.endpoint;

import io.netty.channel.EventLoop;
import io.shareddb.proxy.core.SwitchoverHold;
import io.shareddb.proxy.stats.Observation;
import io.shareddb.proxy.stats.SessionActivity;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The view of a session for role changes, timeouts and monitoring. Call its methods on the session's event loop
 * unless noted otherwise.
 */
public interface ManagedSession {
    /** A session's use of this node's engine while this node is the leader. */
    enum WorkState {
        NONE,
        /** A statement runs, or a transaction is open. */
        BUSY,
        /** The session is idle, but has recently taken a lock that it may soon release. */
        HOLDS_LOCK
    }

    /** Returns the id that the client was sent. May be called from any thread. */
    long id();

    /** Returns the session's event loop. May be called from any thread. */
    EventLoop eventLoop();

    /** Returns whether the client is another node's proxy. May be called from any thread. */
    boolean isPeer();

    /**
     * Returns whether a backend has been executing a command for longer than {@code nanos}. May be called from any
     * thread.
     */
    boolean isExecutingLongerThan(long nanos);

    /** Describes the session for the management API; empty before the login and after the session has closed. */
    Optional<SessionActivity> activity();

    WorkState workState();

    /** Calls {@link SwitchoverHold#admit} for the command that waits, if any, and runs it if it is admitted. */
    void admitStatement(boolean nested);

    /** Records what this node's engine reports about the running statement. */
    void observe(LongFunction<@Nullable Observation> engine);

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
