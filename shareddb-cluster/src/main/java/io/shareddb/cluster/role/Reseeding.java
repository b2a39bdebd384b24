package io.shareddb.cluster.role;

import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.repair.ReseedException;
import io.shareddb.cluster.repair.SnapshotInstaller;
import io.shareddb.cluster.role.loop.BackOff;
import io.shareddb.cluster.role.reconcile.CommitHorizonCheck;
import io.shareddb.cluster.role.reconcile.PersistentRoleState;
import io.shareddb.cluster.role.reconcile.UnconfirmedTables;
import io.shareddb.engine.DataDirectory;
import io.shareddb.engine.DivergedException;
import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.IncompleteSnapshotException;
import io.shareddb.engine.RelayEngine;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.snapshot.FileSnapshots;
import io.shareddb.engine.snapshot.PhysicalReplica;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the data of an engine that cannot catch up from the log. Role thread only; the data is loaded on a worker
 * thread.
 *
 * <p>The pending reseed is recorded on disk before the engine is touched, and stays recorded until the load is
 * complete. The node then reports the reseed until the engine has applied the transactions that the load lacks.
 */
final class Reseeding {
    private static final Logger log = LoggerFactory.getLogger(Reseeding.class);

    /** The time for which a halted follower with a donor lets one with a lower ID begin its reseed. */
    private static final Duration TURN = Duration.ofMinutes(2);

    /** How long a node with untrusted or diverged data waits for a node that can provide better data. */
    private static final Duration DONOR_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration DONOR_POLL_INTERVAL = Duration.ofMillis(100);

    private final RoleContext context;
    private final PersistentRoleState savedState;
    private final UnconfirmedTables unconfirmed;
    private final CommitHorizonCheck commitHorizon;
    private final BackOff backOff;
    private long turnSeq = -1;
    private long turnEndNanos;
    private long stoppedAtSeq = -1;
    private OptionalLong untrustedLeaderSinceNanos = OptionalLong.empty();
    private ReplayPolicy replayPolicy = ReplayPolicy.FIRST;

    /** The time until which a pending reseed waits for a leader to rewind from; empty if it must not rewind. */
    private OptionalLong rewindDeadlineNanos = OptionalLong.empty();

    /** The order of the reseed methods: a replay of the history is tried before a snapshot, after it, or never. */
    private enum ReplayPolicy {
        FIRST,
        LAST,
        NEVER
    }

    Reseeding(
            RoleContext context,
            PersistentRoleState savedState,
            UnconfirmedTables unconfirmed,
            CommitHorizonCheck commitHorizon) {
        this.context = context;
        this.savedState = savedState;
        this.unconfirmed = unconfirmed;
        this.commitHorizon = commitHorizon;
        this.backOff = context.newBackOff();
    }

    /** Returns whether a reseed is pending. The engine must not be used until it is done. */
    boolean isPending() {
        return savedState.reseedReason() != null;
    }

    /** Returns the reason for the pending reseed, or null if none is pending. */
    @Nullable
    String reason() {
        return savedState.reseedReason();
    }

    void request(String reason) {
        log.warn("{} must be reseeded: {}", context.selfId(), reason);
        savedState.startReseed(reason);
        context.statusReason().set(reason);
    }

    /** Requests a rewind. It is stored as a reseed, so that a failed or interrupted rewind never leads to a start. */
    void requestRewind(String reason) {
        log.info("{} must be rewound: {}", context.selfId(), reason);
        savedState.startReseed(reason);
        context.statusReason().set(reason);
        rewindDeadlineNanos = OptionalLong.of(context.nanoTime() + DONOR_TIMEOUT.toNanos());
    }

    /** Replaces the engine's files with the image {@code seq}. The step is atomic, so it needs no record on disk. */
    void installImage(long seq) {
        log.info("{} installs the database from the Raft log: seq={}", context.selfId(), seq);
        context.statusReason().set("installing the database from the Raft log");
        PhysicalReplica replica = context.physicalReplica().orElseThrow();
        context.supervisor()
                .reload(
                        () -> {
                            replica.stageImage(seq);
                            return context.supervisor().replaceAndStart(replica);
                        },
                        failure -> context.statusReason().clear());
    }

    /**
     * Requests a reseed because the applier cannot get past {@code seq}. The history itself may be at fault, so a
     * snapshot that contains the next transaction is preferred. The history is replayed only if no node provides such a
     * snapshot, and only once.
     *
     * @param crashes whether the transaction crashes the engine, so that a replay cannot help
     */
    void requestForApplier(long seq, String reason, boolean crashes) {
        request(reason);
        replayPolicy = crashes || seq == stoppedAtSeq ? ReplayPolicy.NEVER : ReplayPolicy.LAST;
        stoppedAtSeq = seq;
    }

    /**
     * Returns whether a node whose applier cannot get past {@code seq} may give up its data now. The same transaction
     * may have halted every follower, and the leader may fail during a reseed. The followers therefore reseed one at a
     * time, in the order of their IDs, until one of them has recovered.
     */
    boolean canSpareData(long seq, boolean crashes) {
        boolean hasDonor = context.dependencies().snapshotInstaller().hasDonor(seq + 1);
        if (!hasDonor || seq != turnSeq) {
            turnSeq = seq;
            turnEndNanos = context.nanoTime() + TURN.toNanos();
        }
        int copies = 0;
        int stuck = 0;
        boolean anotherGoesFirst = false;
        for (PeerStatus peer : context.dependencies().peers().get()) {
            NodeStatus status = peer.lastKnown();
            if (status == null || peer.member().kind() == NodeKind.WITNESS) {
                continue;
            }
            if (!peer.reachable()) { // The administrator may be stopping all nodes for a recovery.
                stuck += status.conditions().contains(NodeStatus.Condition.HALTED) ? 1 : 0;
            } else if (status.readable() && status.appliedSeq() > seq) {
                copies++;
            } else if (status.state() != NodeState.FAILED) {
                stuck++;
                boolean hasTurn =
                        peer.member().id().compareTo(context.selfId()) < 0 && context.nanoTime() - turnEndNanos < 0;
                anotherGoesFirst |=
                        peer.member().kind() == NodeKind.FULL && (status.state() == NodeState.RESEEDING || hasTurn);
            }
        }
        if (hasDonor) {
            return copies > 1 || !anotherGoesFirst;
        }
        // Without a second engine that fails, this engine may be at fault, and the log can rebuild it.
        boolean singleVoter = context.dependencies().log().state().voters().size() == 1;
        return stuck == 0 && !crashes && seq != stoppedAtSeq && canReplay(singleVoter);
    }

    /** Requests a reseed if {@code failure} shows that the engine's data has diverged or is incomplete. */
    void requestIfDiverged(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof DivergedException || cause instanceof IncompleteSnapshotException) {
                request(String.valueOf(cause.getMessage()));
                return;
            }
        }
    }

    /**
     * Requests a reseed if the engine's data is corrupt, and returns whether it did. The last copy of the data is never
     * discarded: another node must be able to provide a snapshot, or the log must be complete. The log must have
     * started.
     */
    boolean requestIfCorrupt(boolean isLeader) {
        Optional<String> corruption = context.supervisor().corruptionReason();
        boolean confirmed = corruption.isPresent() && commitHorizon.isSettled(isLeader);
        if (!confirmed || !hasSource()) {
            return false;
        }
        request(corruption.get());
        return true;
    }

    /** Returns whether another node or the log can supply all data. */
    boolean hasSource() {
        return context.dependencies().snapshotInstaller().hasDonor() || canReplay(true);
    }

    /**
     * Handles data that a power loss may have damaged. The engine is reseeded from a snapshot or from the log if
     * possible. If no node has better data, the elected leader keeps its own data, and the other nodes reseed from it.
     *
     * @return whether a decision was made
     */
    boolean resolveUntrustedData(String reason, boolean isLeader) {
        context.statusReason().set(reason + "; waiting for a node that can provide a copy");
        if (!isLeader) {
            untrustedLeaderSinceNanos = OptionalLong.empty();
        }
        if (!commitHorizon.isSettled(isLeader)) {
            return false;
        }
        boolean singleVoter = context.dependencies().log().state().voters().size() == 1;
        // No follower has ever applied the log of a single-node cluster, so a replay is too risky for the only copy.
        if (context.dependencies().snapshotInstaller().hasDonor() || (!singleVoter && canReplay(true))) {
            request(reason);
            return true;
        }
        long nowNanos = context.nanoTime();
        if (isLeader && untrustedLeaderSinceNanos.isEmpty()) {
            untrustedLeaderSinceNanos = OptionalLong.of(nowNanos);
        }

        if (!isLeader || (!singleVoter && nowNanos - untrustedLeaderSinceNanos.getAsLong() < DONOR_TIMEOUT.toNanos())) {
            return false;
        }
        log.error(
                "{} keeps its data, because no node has a better copy: {}."
                        + " Recent changes of that object may be lost; a restore from a backup repairs it",
                context.selfId(),
                reason);
        data().ifPresent(DataDirectory::trustData);
        return true;
    }

    /**
     * Starts the pending reseed, once the outcome of all the engine's writes is known and the back-off has elapsed.
     *
     * @param isLeader whether this node is the Raft leader
     */
    void startIfReady(boolean isLeader) {
        String reason = savedState.reseedReason();
        if (reason == null || !commitHorizon.isSettled(isLeader) || !backOff.isDue(context.wake())) {
            return;
        }
        if (startOrAwaitRewind()) {
            return;
        }
        EngineSupervisor supervisor = context.supervisor();
        boolean wipe = context.dependencies().engine().isManaged() && (backOff.failures() > 0 || !supervisor.isReady());
        RelayEngine running = wipe ? null : supervisor.relayEngine();
        context.statusReason().set(reason);
        // No node has provided a snapshot for some time.
        boolean lastResort = backOff.failures() >= context.settings().failureThreshold();
        if (replayPolicy == ReplayPolicy.FIRST && !unconfirmed.isEmpty()) {
            replayPolicy = ReplayPolicy.LAST; // A replay would compute the unconfirmed rows again.
        }
        boolean useReplay = switch (replayPolicy) {
            case FIRST -> canReplay(lastResort);
            case LAST ->
                (lastResort || !context.dependencies().snapshotInstaller().hasDonor()) && canReplay(lastResort);
            case NEVER -> false;
        };
        // Attempts alternate, because the engine may be unable to use the files, and some objects stop a row copy.
        Optional<FileSnapshots> files =
                backOff.failures() % 2 == 0 || context.physicalReplica().isPresent()
                        ? data().flatMap(DataDirectory::fileSnapshots)
                        : Optional.empty();
        long minSeq = Math.min(stoppedAtSeq + 1, context.history().committed().seq());
        supervisor.reload(() -> load(running, useReplay, files, minSeq), this::onFinished);
    }

    /** Starts a requested rewind, or waits for a leader. Returns false if the engine must be reseeded instead. */
    private boolean startOrAwaitRewind() {
        if (rewindDeadlineNanos.isEmpty() || context.nanoTime() - rewindDeadlineNanos.getAsLong() >= 0) {
            rewindDeadlineNanos = OptionalLong.empty();
            return false;
        }
        Optional<PhysicalReplica.Tunnel> leader =
                context.dependencies().snapshotInstaller().tunnelToLeader();
        if (leader.isEmpty()) {
            context.wakeAfter(DONOR_POLL_INTERVAL);
            return true;
        }
        rewindDeadlineNanos = OptionalLong.empty();
        context.statusReason().set("rewinding, because " + savedState.reseedReason());
        context.supervisor().reload(() -> rewind(leader.get()), this::onFinished);
        return true;
    }

    private Engine rewind(PhysicalReplica.Tunnel leader) throws InterruptedException {
        PhysicalReplica replica = context.physicalReplica().orElseThrow();
        try {
            replica.stageRewound(leader);
            return context.supervisor().replaceAndStart(replica);
        } catch (IOException | EngineException e) {
            throw new ReseedException("the rewind failed, so the node copies all data: " + FailureText.of(e), e);
        }
    }

    /**
     * Loads the engine's new data. Blocks.
     *
     * @param running the engine to load, or null to start an empty one
     * @param useReplay whether to replay the entire history into an empty engine
     * @param files the receiver for a file snapshot, or empty to load rows
     * @param minSeq the transaction at which the applier stopped; a donor must have applied it, because other followers
     *     may be stuck at the same transaction
     */
    private Engine load(@Nullable RelayEngine running, boolean useReplay, Optional<FileSnapshots> files, long minSeq)
            throws InterruptedException {
        EngineSupervisor supervisor = context.supervisor();
        if (useReplay) {
            Engine empty = supervisor.wipeAndStart();
            data().ifPresent(DataDirectory::trustData);
            return empty;
        }
        LoadTarget target = new LoadTarget(supervisor, running, files);
        context.dependencies().snapshotInstaller().load(target, minSeq, this::reportProgress);
        data().ifPresent(DataDirectory::trustData);
        return target.engine();
    }

    /** The engine to load: the running one, an empty one, or one that is started on received files. */
    private static final class LoadTarget implements SnapshotInstaller.Target {
        private final EngineSupervisor supervisor;
        private final @Nullable RelayEngine running;
        private final Optional<FileSnapshots> files;
        private @Nullable Engine engine;

        LoadTarget(EngineSupervisor supervisor, @Nullable RelayEngine running, Optional<FileSnapshots> files) {
            this.supervisor = supervisor;
            this.running = running;
            this.files = files;
        }

        @Override
        public RelayEngine prepareForRows() throws InterruptedException {
            RelayEngine ready = running == null ? (RelayEngine) supervisor.wipeAndStart() : running;
            engine = ready;
            return ready;
        }

        @Override
        public Optional<FileSnapshots> fileReceiver() {
            return files;
        }

        @Override
        public void replaceFiles() throws InterruptedException {
            engine = supervisor.replaceAndStart(files.orElseThrow());
        }

        Engine engine() {
            return Objects.requireNonNull(engine, "nothing was loaded");
        }
    }

    /**
     * Returns whether the history can be replayed into an empty engine. A short, complete history is faster and more
     * reliable than a snapshot. A long one is replayed only if {@code ignoreReplayLimit} is set, as a last resort.
     */
    private boolean canReplay(boolean ignoreReplayLimit) {
        RoleDependencies dependencies = context.dependencies();
        return dependencies.engine().isManaged()
                && (ignoreReplayLimit
                        || dependencies.history().committed().seq()
                                <= context.settings().replayLimit())
                && !dependencies
                        .history()
                        .resolve(dependencies.engine().family().parsePosition(""))
                        .dropped();
    }

    private Optional<DataDirectory> data() {
        return context.dependencies().engine().data();
    }

    private void reportProgress(String message) {
        context.executor().execute(() -> {
            context.statusReason().set(message);
            context.publish().run();
        });
    }

    private void onFinished(@Nullable Throwable failure) {
        if (failure == null) {
            unconfirmed.clear();
            savedState.finishReseed(context.history().committed().seq());
            backOff.reset();
            context.statusReason().clear();
        } else {
            backOff.recordFailure();
            context.statusReason()
                    .set(failure.getMessage()
                            + (stoppedAtSeq < 0 ? "" : "; the reseed is needed because " + savedState.reseedReason()));
            log.warn(
                    "{} could not be reseeded (failures={}): {}",
                    context.selfId(),
                    backOff.failures(),
                    failure.getMessage(),
                    ReseedException.unlessExpected(failure));
        }
    }
}
