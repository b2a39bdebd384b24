package io.shareddb.cluster.role;

import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.cluster.role.reconcile.PersistentRoleState;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.RelayEngine;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.LogState;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.FailureText;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the leader's engine may skip syncing its commits. The Raft log alone then provides durability, because a
 * quorum has each commit on disk. Role thread only.
 *
 * <p>If the machine loses power in this mode, the engine's replication log and data may be inconsistent, so the engine
 * must be reseeded. The boot id detects a power loss: it is stored before the first unsynced commit, and cleared once
 * the engine's files are synced.
 *
 * <p>After a power loss, every possible quorum must contain an intact engine to reseed from. The leader therefore
 * counts the other voters that may have unsynced data, and stops syncing only if that count is less than the number of
 * voter failures that the cluster tolerates. In a cluster of three, both other nodes must be following. A single node
 * never stops syncing.
 */
final class DurabilityPolicy {
    private static final Logger log = LoggerFactory.getLogger(DurabilityPolicy.class);

    /**
     * The minimum time before syncing may stop again. Resuming syncs all files, which a flapping follower must not
     * trigger repeatedly.
     */
    private static final Duration MIN_SYNCED_PERIOD = Duration.ofSeconds(10);

    private final RoleDependencies dependencies;
    private final PersistentRoleState savedState;
    private final RoleExecutor executor;
    private boolean skipsSyncs; // Whether the engine leads without syncing.
    private long keepSyncingUntilNanos;

    DurabilityPolicy(RoleDependencies dependencies, PersistentRoleState savedState, RoleExecutor executor) {
        this.executor = executor;
        this.dependencies = dependencies;
        this.savedState = savedState;
    }

    /** Returns whether the engine has unsynced data that a power loss could destroy. */
    boolean hasUnsyncedData() {
        return savedState.unsyncedBootId() != null;
    }

    /** Returns whether the machine has rebooted with unsynced data, so that the engine's files cannot be trusted. */
    boolean lostUnsyncedData() {
        String bootId = savedState.unsyncedBootId();
        return bootId != null && !bootId.equals(dependencies.bootId());
    }

    /** Resets this policy after a promotion. A new leader starts by syncing each commit. */
    void reset() {
        skipsSyncs = false;
        keepSyncingUntilNanos = executor.nanoTime();
    }

    /**
     * Stops syncing when that is safe, and resumes when it is not. Called at each poll while leading.
     *
     * @param leadershipDuration how long this node has been the leader
     */
    void poll(RelayEngine engine, Duration leadershipDuration) {
        if (!dependencies.engine().isManaged() || dependencies.bootId().isEmpty() || !engine.canSkipSyncs()) {
            return;
        }
        try {
            boolean safe = enoughVotersAreSynced(leadershipDuration);
            if (skipsSyncs && !safe) {
                resumeSyncing(engine);
            } else if (!skipsSyncs && safe && executor.nanoTime() - keepSyncingUntilNanos >= 0) {
                savedState.markUnsynced(dependencies.bootId());
                skipsSyncs = true;
                engine.syncCommits(false);
            }
        } catch (EngineException e) {
            log.warn("cannot change whether the engine syncs each commit: {}", FailureText.of(e));
        }
    }

    /** Returns whether the leading engine skips syncs although that is no longer safe. */
    boolean mustResumeSyncing(Duration leadershipDuration) {
        return skipsSyncs && !enoughVotersAreSynced(leadershipDuration);
    }

    /** Makes the leading engine sync each commit again, and syncs its earlier writes. Blocks on disk I/O. */
    void resumeSyncing(RelayEngine engine) {
        keepSyncingUntilNanos = executor.nanoTime() + MIN_SYNCED_PERIOD.toNanos();
        if (skipsSyncs) {
            engine.syncCommits(true);
            syncPending();
            skipsSyncs = false;
        }
    }

    /**
     * Returns whether enough other voters are known to follow. Reports from before this node's promotion are ignored,
     * because their sender may have been the leader in the meantime.
     */
    private boolean enoughVotersAreSynced(Duration leadershipDuration) {
        LogState state = dependencies.log().state();
        List<PeerStatus> peers = dependencies.peers().get();
        int possiblyUnsynced = 0;
        for (NodeId voter : state.voters()) {
            if (!voter.equals(dependencies.selfId()) && !isFollowing(peers, voter, leadershipDuration)) {
                possiblyUnsynced++;
            }
        }
        int toleratedFailures = (state.voters().size() - 1) / 2;
        return possiblyUnsynced < toleratedFailures;
    }

    private static boolean isFollowing(List<PeerStatus> peers, NodeId voter, Duration leadershipDuration) {
        for (PeerStatus peer : peers) {
            if (peer.member().id().equals(voter)) {
                return isFollowing(peer, leadershipDuration);
            }
        }
        return false;
    }

    private static boolean isFollowing(PeerStatus peer, Duration leadershipDuration) {
        return peer.member().kind() != NodeKind.WITNESS // A witness cannot provide a snapshot.
                && peer.reachable()
                && peer.age().compareTo(leadershipDuration) < 0
                && peer.lastKnown() != null
                && peer.lastKnown().state() == NodeState.FOLLOWING;
    }

    /**
     * Syncs the engine's files if they contain unsynced data. Called after the engine has resumed syncing or has
     * exited. Blocks on disk I/O.
     */
    void syncPending() {
        if (hasUnsyncedData()) {
            dependencies
                    .engine()
                    .data()
                    .orElseThrow(() -> new EngineException("cannot sync the files of an external engine"))
                    .sync();
            savedState.markSynced();
        }
    }

    /**
     * Calls {@link #syncPending} during a graceful shutdown, so that the machine can be rebooted safely. A failure is
     * only logged.
     */
    void trySyncPending() {
        try {
            syncPending();
        } catch (RuntimeException e) {
            log.warn(
                    "{}: cannot sync the engine's files; a power loss now would require a reseed: {}",
                    dependencies.selfId(),
                    FailureText.of(e),
                    EngineException.ifUnexpected(e));
        }
    }
}
