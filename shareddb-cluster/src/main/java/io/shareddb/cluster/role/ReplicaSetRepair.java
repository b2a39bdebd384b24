package io.shareddb.cluster.role;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.cluster.role.reconcile.ReplicaCopy;
import io.shareddb.engine.ReplicaSetEngine.MemberState;
import io.shareddb.engine.ReplicaSetProcess;
import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the engine of a replica set running, and lets it copy the data again if necessary. Role thread only.
 *
 * <p>An empty engine votes for any candidate, even one that lacks a write which this engine acknowledged earlier. The
 * engine therefore stays stopped until every possible quorum contains another voter with all committed writes.
 */
final class ReplicaSetRepair {
    private static final Logger log = LoggerFactory.getLogger(ReplicaSetRepair.class);

    /** A stale engine may only be out of reach of the member with the longest history, so its reseed waits. */
    private static final Duration STALE_TIMEOUT = Duration.ofSeconds(10);

    /** The time that the peers' reports need to show their own reseeds. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(2);

    /** An engine that still has its files restarts after this time, because the replica set may need them. */
    private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(30);

    /**
     * A reseed whose engine is stopped.
     *
     * @param seq the transaction that the other voters must have, or null before the first request for a marker
     */
    private record Pending(long sinceNanos, @Nullable CompletableFuture<Long> seq, CompletableFuture<Void> wiped) {
        boolean needsMarker() {
            return seq == null || seq.isCompletedExceptionally();
        }
    }

    private final RoleContext context;
    private final EngineSupervisor supervisor;
    private final ReplicaSetProcess process;
    private final ReplicaSetMonitor monitor;
    private final Function<PeerAddress, CompletionStage<Long>> markers;
    private boolean complete;
    private @Nullable String reason;
    private @Nullable Pending pending;
    private long notStaleNanos;

    ReplicaSetRepair(
            RoleContext context,
            ReplicaSetProcess process,
            ReplicaSetMonitor monitor,
            Function<PeerAddress, CompletionStage<Long>> markers) {
        this.context = context;
        this.supervisor = context.supervisor();
        this.process = process;
        this.monitor = monitor;
        this.markers = markers;
        ReplicaCopy.read(context.dependencies().store())
                .ifPresentOrElse(copy -> complete = copy.complete(), () -> store(false));
    }

    private void store(boolean isComplete) {
        new ReplicaCopy(isComplete).write(context.dependencies().store());
        complete = isComplete;
    }

    /** Describes the reseed in progress, if any. */
    Optional<String> status() {
        return Optional.ofNullable(reason)
                .map(text -> pending == null
                        ? text
                        : text + "; waiting until enough other nodes have every committed write");
    }

    /** Takes the next step. The engine runs even after the log has failed, because the set may need its vote. */
    void advance(RoleInputs.Snapshot inputs) {
        if (!monitor.is(MemberState.STALE) || !canSpareEngine(inputs)) {
            notStaleNanos = context.nanoTime();
        }
        if (pending != null) {
            awaitOtherCopies(pending, inputs);
        } else if (supervisor.condition() == EngineSupervisor.Condition.DOWN) {
            findDamage(inputs).ifPresentOrElse(this::begin, supervisor::start);
        } else if (monitor.isHung()) {
            log.warn("{}: the engine does not respond; killing it", context.selfId());
            supervisor.kill();
        } else if (context.millisSince(notStaleNanos) > STALE_TIMEOUT.toMillis()) {
            begin("no other engine retains the changes that this one lacks");
        } else if (monitor.isConsistent()) {
            supervisor.markServing();
            reason = null;
            if (!complete) {
                store(true);
            }
        }
    }

    private Optional<String> findDamage(RoleInputs.Snapshot inputs) {
        if (complete && process.isEmpty()) {
            return Optional.of("the engine's files are lost");
        }
        // The verdict on earlier crashes is outdated if the engine has served since.
        boolean failing = supervisor.failureCount() >= context.settings().failureThreshold() && !process.isEmpty();
        return supervisor.corruptionReason().filter(verdict -> failing && canSpareEngine(inputs));
    }

    /**
     * Starts a reseed for an administrator, or throws {@link OperationException}.
     *
     * @return a stage that completes when the data is about to be deleted, and fails if the engine keeps it
     */
    CompletionStage<Void> request(String cause, RoleInputs.Snapshot inputs) {
        if (inputs.isLeader()) {
            throw new OperationException(context.selfId() + " is the leader: run 'shareddb cluster switchover' first");
        }
        if (inputs.stopping() || supervisor.condition() == EngineSupervisor.Condition.BUSY) {
            throw new OperationException(context.selfId() + " cannot be reseeded while it starts or stops");
        }
        if (!canSpareEngine(inputs)) {
            throw new OperationException(
                    context.selfId() + " cannot be reseeded now: too few other voters are healthy");
        }
        if (pending == null) {
            begin(cause);
        }
        return Objects.requireNonNull(pending).wiped();
    }

    private void begin(String cause) {
        log.warn("{} reseeds its engine: {}", context.selfId(), cause);
        supervisor.kill();
        reason = cause;
        pending = new Pending(context.nanoTime(), null, new CompletableFuture<>());
    }

    private void awaitOtherCopies(Pending current, RoleInputs.Snapshot inputs) {
        long waitedMillis = context.millisSince(current.sinceNanos());
        Long seq = current.seq() == null
                ? null
                : current.seq().exceptionally(failure -> null).getNow(null);
        if (seq != null && hasOtherCopies(inputs, seq)) {
            store(false);
            pending = null;
            supervisor.reload(supervisor::wipeAndStart, failure -> {});
            current.wiped().complete(null);
        } else if (waitedMillis > WAIT_TIMEOUT.toMillis() && !process.isEmpty()) {
            String refusal = context.selfId() + " keeps its data, because too few other voters are up to date";
            log.warn("{}", refusal);
            current.wiped().completeExceptionally(new OperationException(refusal));
            pending = null;
            reason = null;
            supervisor.start();
        } else if (waitedMillis > SETTLE_TIME.toMillis() && canSpareEngine(inputs) && current.needsMarker()) {
            pending = new Pending(current.sinceNanos(), requestMarker(inputs), current.wiped());
        }
    }

    /** The marker follows every write that the engine has acknowledged, because the engine stopped before this call. */
    private @Nullable CompletableFuture<Long> requestMarker(RoleInputs.Snapshot inputs) {
        return isPair()
                ? CompletableFuture.completedFuture(
                        context.history().committed().seq())
                : findPrimary(inputs)
                        .map(markers)
                        .map(CompletionStage::toCompletableFuture)
                        .orElse(null);
    }

    /** Each of two voters has every committed write, but neither stays the primary alone. */
    private boolean isPair() {
        return context.dependencies().log().state().voters().size() == 2;
    }

    private boolean canSpareEngine(RoleInputs.Snapshot inputs) {
        return hasOtherCopies(inputs, 0);
    }

    private boolean hasOtherCopies(RoleInputs.Snapshot inputs, long seq) {
        if (inputs.fatalError() != null || inputs.leader().isEmpty()) {
            return false;
        }
        List<NodeId> voters = context.dependencies().log().state().voters();
        long copies = peers(status -> status.readable() && status.appliedSeq() >= seq)
                .filter(member -> voters.contains(member.id()))
                .count();
        return copies * 2 >= voters.size() && (isPair() || findPrimary(inputs).isPresent());
    }

    /** Returns the address of another node that reports that its engine is the primary in the current term. */
    Optional<PeerAddress> findPrimary(RoleInputs.Snapshot inputs) {
        return peers(status -> status.writable() && status.epoch() == inputs.term())
                .map(Member::clusterAddress)
                .findFirst();
    }

    private Stream<Member> peers(Predicate<NodeStatus> condition) {
        return context.dependencies().peers().get().stream()
                .filter(peer -> peer.reachable() && peer.lastKnown() != null && condition.test(peer.lastKnown()))
                .map(PeerStatus::member);
    }
}
