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
 * Leaves it to the log alone to survive a loss of power: a leading engine need not sync what a majority's logs have on
 * disk. Role thread only.
 *
 * <p>The price: a machine that loses power while its engine leads like that leaves binlog and data behind that need not
 * agree, so the engine is rebuilt. That the machine did lose power is told by its boot id, written down before the
 * first commit without a sync and crossed out when the engine's files have been synced.
 *
 * <p>Whatever majority comes back must have an engine to rebuild from. Therefore a leader stops syncing only when fewer
 * than the smallest number of voters that could be missing may be in that state themselves, for all it knows; which in
 * a cluster of three means that both others follow, and in a cluster of one that it never stops.
 */
final class LeaderSync {
    private static final Logger log = LoggerFactory.getLogger(LeaderSync.class);

    /** Each return to syncing costs a sync of all files, so an unsteady follower must not cause many. */
    private static final Duration STAYS_SYNCED = Duration.ofSeconds(10);

    private final RoleParts parts;
    private final RolePlan plan;
    private final RoleExecutor thread;
    private boolean relaxed; // the engine leads without syncing
    private long relaxNotBeforeNanos;

    LeaderSync(RoleParts parts, RolePlan plan, RoleExecutor thread) {
        this.thread = thread;
        this.parts = parts;
        this.plan = plan;
    }

    /** Whether the engine holds what a loss of power could take from it. */
    boolean pending() {
        return plan.unsyncedBoot() != null;
    }

    /** Whether power was lost while it did: the engine's files cannot be relied on. */
    boolean lost() {
        String boot = plan.unsyncedBoot();
        return boot != null && !boot.equals(parts.boot());
    }

    /** The engine leads from now on, and syncs each commit. */
    void restart() {
        relaxed = false;
        relaxNotBeforeNanos = thread.nanoTime();
    }

    /**
     * Stops syncing when that is safe, and resumes when it is not. Called at each poll while leading.
     *
     * @param leading since when this node leads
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

    /** Makes the leading engine sync each commit again, and syncs what it has written. Blocks while the disk works. */
    void resume(Engine engine) {
        relaxNotBeforeNanos = thread.nanoTime() + STAYS_SYNCED.toNanos();
        if (relaxed) {
            engine.syncCommits(true);
            makeUp();
            relaxed = false;
        }
    }

    /** An answer from before this node led says nothing: whoever gave it may have led in between. */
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
                && peer.member().kind() != NodeKind.WITNESS // nothing can be rebuilt from it
                && peer.reachable()
                && peer.age().compareTo(leading) < 0
                && peer.lastKnown() != null
                && peer.lastKnown().state() == NodeState.FOLLOWING;
    }

    /** Makes up for it; the engine leads no more, or has ended. Blocks for as long as the disk takes. */
    void makeUp() {
        if (pending()) {
            parts.engine().sync();
            plan.synced();
        }
    }

    /** {@link #makeUp} at a planned stop, so that the machine may be started anew. */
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
