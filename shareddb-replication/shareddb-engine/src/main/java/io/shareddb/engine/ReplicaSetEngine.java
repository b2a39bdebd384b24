package io.shareddb.engine;

import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.history.ReadableHistory;
import io.shareddb.log.position.WriteOrder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * An engine with its own replication, elections and majority commit. The cluster decides the members of its replica
 * set, and asks the leader's engine to stand for election. Only that election decides which engine can commit.
 *
 * <p>Thread-safe. Methods block, and report failures with {@link EngineException}.
 */
public interface ReplicaSetEngine extends Engine {
    /** The interval between the heartbeats that each engine sends to each other one. */
    Duration HEARTBEAT_INTERVAL = Duration.ofMillis(500);

    /** The state of an engine in its replica set. */
    enum MemberState {
        /** The engine has no configuration that lists it. */
        UNCONFIGURED,
        /** The engine copies all data from another member. */
        SYNCING,
        /** The engine replays or rolls back changes, and is not consistent yet. */
        RECOVERING,
        /** No reachable member retains the changes that the engine lacks. */
        STALE,
        SECONDARY,
        PRIMARY;

        /** Returns whether the engine has consistent data, and can therefore stand for election. */
        public boolean isConsistent() {
            return this == SECONDARY || this == PRIMARY;
        }
    }

    /** Returns the current state. Fails if the engine does not respond within {@link #LEADER_READ_TIMEOUT}. */
    MemberState memberState();

    /** Returns those of {@code members} whose engines are consistent, and answer this engine's heartbeats. */
    Set<NodeId> findHealthy(List<NodeId> members);

    /** A change, with its time in milliseconds since 1970 on its primary's clock. */
    record Write(WriteOrder order, long millis) {}

    /** Returns the last change of a consistent member. */
    Write lastWrite();

    /** Creates the replica set. Fails unless every member is reachable and has never had a configuration. */
    void initiate(Members members);

    /** Creates the clients' account and the defaults of a new replica set. Primary only. Idempotent. */
    void initialize();

    /**
     * Changes the replica set toward {@code members}, one safe step at a time. Primary only. After a normal return, the
     * set has no other member.
     *
     * @return false if work remains for a later call, for example because a new voter is still copying data
     */
    boolean reconfigure(Members members);

    /**
     * Replaces the configuration without a quorum if it belongs to one of {@code formerClusters}, which an
     * administrator has declared lost. Does nothing otherwise.
     */
    void recover(List<String> formerClusters, Members members);

    /**
     * Makes this engine the writable primary, unless it already is. Fails if it loses the election.
     *
     * @param timeout the time allowed for the votes
     */
    void stepUp(Duration timeout);

    /**
     * Commits a marker on a majority, and waits until {@code history} has it. Primary only. The marker changes no data,
     * and follows every write that any primary committed before this call.
     */
    void captureMarker(ReadableHistory history);

    /** Describes an object that an empty member could not copy, with the remedy. */
    Optional<String> findSyncObstacle();
}
