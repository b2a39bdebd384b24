package io.shareddb.proxy.mysql.cluster;

import io.shareddb.engine.mysql.restore.RestoreFence;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.archive.LogArchive;
import io.shareddb.proxy.mysql.history.NodeHistory;
import io.shareddb.proxy.mysql.programs.StoredPrograms;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** What the proxy must know of the cluster. Thread-safe; nothing here blocks. */
public interface ClusterAccess {
    /** This node's role now. A write is sent to the local engine only while it says {@code writable}. */
    RoleView role();

    /**
     * Calls {@code listener} after each change of {@link #role} or {@link #leaderEndpoint}, on any thread.
     *
     * @return ends the calls
     */
    Registration onChange(Consumer<RoleView> listener);

    /** The MySQL port of the leader's operator; empty when no leader is known or this node leads. */
    Optional<InetSocketAddress> leaderEndpoint();

    /** The MySQL ports of all other nodes' operators, whether they run or not. */
    List<InetSocketAddress> otherEndpoints();

    /** This node's {@link NodeNumber}, which no other member has. */
    int nodeNumber();

    /** What is committed, and how far this node is. */
    CommittedHistory history();

    /** Origins and outcomes of commits; empty before the node is a member. */
    default Optional<NodeHistory> nodeHistory() {
        return Optional.empty();
    }

    /** The transactions themselves, for threads that may block; empty until the cluster has had a leader. */
    default Optional<LogArchive> archive() {
        return Optional.empty();
    }

    /** The engine of this node; empty while it does not run. */
    Optional<LocalEngine> engine();

    /**
     * What the engines of other nodes are like, for a node that will never have one; empty on all others, and while
     * that is not known. Its address means nothing.
     */
    default Optional<LocalEngine> enginesElsewhere() {
        return Optional.empty();
    }

    /** Why this node, leading, must execute no more writes for now, in words for a client; empty: it may. */
    Optional<String> writesRefused();

    /** Those of this node's engine; empty where they are not examined. */
    default Optional<StoredPrograms> programs() {
        return Optional.empty();
    }

    /** For a session that begins now. */
    default SessionDefaults sessionDefaults() {
        return SessionDefaults.UNCHANGED;
    }

    /** Empty where nothing is ever restored. */
    default Optional<RestoreFence> restoreFence() {
        return Optional.empty();
    }

    /**
     * A client has set global variables on this node's engine, which leads: makes them the cluster's.
     *
     * @return completes when a majority has them
     */
    default CompletionStage<Void> recordVariables() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Makes this node's engine, which follows, take the global variables of all that is committed.
     *
     * @param limit how long the engine may need to apply that
     */
    default CompletionStage<Void> adoptVariables(Duration limit) {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * For how long no leader has been known, once that makes this node refuse reads that did not ask for stale data;
     * else empty.
     */
    Optional<Duration> refusesReads();

    /** Ends what was registered; idempotent. */
    @FunctionalInterface
    interface Registration extends AutoCloseable {
        @Override
        void close();
    }
}
