package io.shareddb.cluster.role;

import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.cluster.role.reconcile.RolePlan;
import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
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
 * <p>If the machine loses power in this mode, the engine's binlog and data may be inconsistent, so the engine must be
 * reseeded. The boot id detects a power loss: it is stored before the first unsynced commit, and cleared once the
 * engine's files are synced.
 *
 * <p>Every quorum that may restart must contain an intact engine to reseed from. The leader therefore stops syncing
 * only if the other voters that may be unsynced are fewer than the voter failures that the cluster tolerates. In a
 * cluster of three, both other nodes must be following. A single node never stops syncing.
 */
final class LeaderSync {
    private static final Logger log = LoggerFactory.getLogger(LeaderSync.class);

    /**
     * The minimum time to keep syncing after a resume. Each resume syncs all files, so a flapping follower must not
     * cause many.
     */
    private static final Duration STAYS_SYNCED = Duration.ofSeconds(10);

    private final RoleParts parts;
    private final RolePlan plan;
    private final RoleExecutor thread;
    private boolean relaxed; // Whether the engine leads without syncing.
    private long relaxNotBeforeNanos;

    LeaderSync(RoleParts parts, RolePlan plan, RoleExecutor thread) {
        this.thread = thread;
        this.parts = parts;
        this.plan = plan;
    }

    /** Returns whether the engine has unsynced data that a power loss could destroy. */
    boolean pending() {
        return plan.unsyncedBoot() != null;
    }

    /** Returns whether the machine has rebooted with unsynced data, so that the engine's files cannot be trusted. */
    boolean lost() {
        String boot = plan.unsyncedBoot();
        return boot != null && !boot.equals(parts.boot());
    }

    /** Resets this policy after a promotion. A new leader starts by syncing each commit. */
    void restart() {
        relaxed = false;
        relaxNotBeforeNanos = thread.nanoTime();
    }

    /**
     * Stops syncing when that is safe, and resumes when it is not. Called at each poll while leading.
     *
     * @param leading how long this node has been the leader
     */
    void look(Engine engine, Duration leading) {
        if (!parts.engine().managed() || parts.boot().isEmpty()) {
            return;
        }
        try {
            boolean safe = othersAreSynced(leading);
            if (relaxed && !safe) {
                resume(engine);
            } else if (!relaxed && safe && thread.nanoTime() - relaxNotBeforeNanos >= 0) {
                plan.leadUnsynced(parts.boot());
                relaxed = true;
                engine.syncCommits(false);
            }
        } catch (EngineException e) {
            log.warn("cannot change whether the engine syncs each commit: {}", FailureText.of(e));
        }
    }

    /** Makes the leading engine sync each commit again, and syncs its earlier writes. Blocks on disk I/O. */
    void resume(Engine engine) {
        relaxNotBeforeNanos = thread.nanoTime() + STAYS_SYNCED.toNanos();
        if (relaxed) {
            engine.syncCommits(true);
            makeUp();
            relaxed = false;
        }
    }

    /**
     * Returns whether enough other voters are known to follow. Reports from before this node's promotion are ignored,
     * because their sender may have led since.
     */
    private boolean othersAreSynced(Duration leading) {
        LogState state = parts.log().state();
        List<PeerStatus> peers = parts.peers().get();
        long unknown = state.voters().stream()
                .filter(voter -> !voter.equals(parts.own()))
                .filter(voter -> peers.stream().noneMatch(peer -> follows(peer, voter, leading)))
                .count();
        int mayBeMissing = (state.voters().size() - 1) / 2;
        return unknown < mayBeMissing;
    }

    private static boolean follows(PeerStatus peer, NodeId voter, Duration leading) {
        return peer.member().id().equals(voter)
                && peer.member().kind() != NodeKind.WITNESS // A witness cannot provide a snapshot.
                && peer.reachable()
                && peer.age().compareTo(leading) < 0
                && peer.lastKnown() != null
                && peer.lastKnown().state() == NodeState.FOLLOWING;
    }

    /**
     * Syncs the engine's files if they contain unsynced data. Called when the engine no longer skips syncs or has
     * exited. Blocks on disk I/O.
     */
    void makeUp() {
        if (pending()) {
            parts.engine().sync();
            plan.synced();
        }
    }

    /**
     * Calls {@link #makeUp} during a graceful shutdown, so that the machine can be rebooted safely. A failure is only
     * logged.
     */
    void tryToMakeUp() {
        try {
            makeUp();
        } catch (RuntimeException e) {
            log.warn(
                    "{}: cannot sync the engine's files; a power loss now would require a reseed: {}",
                    parts.own(),
                    FailureText.of(e),
                    EngineException.ifUnexpected(e));
        }
    }
}
