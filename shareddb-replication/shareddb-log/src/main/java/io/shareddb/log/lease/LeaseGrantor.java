package io.shareddb.log.lease;

import io.shareddb.log.NodeId;
import io.shareddb.log.lease.LeaseMessage.Grant;
import io.shareddb.log.lease.LeaseMessage.Release;
import io.shareddb.log.lease.LeaseMessage.Request;
import io.shareddb.log.lease.LeaseMessage.Revoke;
import io.shareddb.log.transport.LogThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes and keeps this node's promises to the holders of leases. Log thread only. */
final class LeaseGrantor {
    private static final Logger log = LoggerFactory.getLogger(LeaseGrantor.class);

    /** A promise to one incarnation of a node. Messages of an earlier incarnation must not affect a later one. */
    private static final class Promise {
        final NodeId holder;
        final long incarnation;
        final long startIndex;
        long roundNumber;
        long endNanos;

        Promise(NodeId holder, long incarnation, long startIndex, long nowNanos) {
            this.holder = holder;
            this.incarnation = incarnation;
            this.startIndex = startIndex;
            this.endNanos = nowNanos;
        }
    }

    private final LogThread thread;
    private final BiConsumer<NodeId, LeaseMessage> sender;
    private final RoundTrips roundTrips;
    private final Runnable onPromiseEnded;
    private final List<Promise> promises = new ArrayList<>();
    private final List<Runnable> awaitingRelease = new ArrayList<>();
    private final Map<NodeId, Long> acknowledged = new HashMap<>(); // In this leadership.
    private final Map<NodeId, CommitDelays> delays = new LinkedHashMap<>();
    private RaftView view;
    private long promisedTerm;
    private long quorumIndex;
    private boolean timerScheduled;

    /** @param onPromiseEnded runs when {@link #commitLimit} may have risen without an acknowledgement */
    LeaseGrantor(
            RaftView view,
            LogThread thread,
            BiConsumer<NodeId, LeaseMessage> sender,
            RoundTrips roundTrips,
            Runnable onPromiseEnded) {
        this.roundTrips = roundTrips;
        this.view = view;
        this.thread = thread;
        this.sender = sender;
        this.onPromiseEnded = onPromiseEnded;
    }

    /** Keeps the promises in {@code term} that an earlier process may have made until {@code exitNanos}. */
    void assumePromises(long term, long exitNanos) {
        promisedTerm = term;
        promises.add(new Promise(view.self(), 0, 0, exitNanos + LeaseHolder.MAX_DURATION.toNanos()));
        scheduleExpiry();
    }

    void onViewChanged(RaftView next) {
        if (next.term() != view.term()) {
            acknowledged.clear();
            quorumIndex = 0;
            delays.values().forEach(CommitDelays::forgetWait);
            promises.forEach(this::revoke);
        }
        view = next;
        delays.keySet().retainAll(next.members().all());
    }

    /** @param lastIndex the end of this node's log */
    void onRequest(NodeId holder, Request request, long lastIndex, long commitIndex) {
        if (!mayPromise(request) || (view.isLeader() && !admits(holder, commitIndex))) {
            return;
        }
        long now = thread.nanoTime();
        long incarnation = request.round().incarnation();
        Promise promise = promises.stream()
                .filter(known -> known.holder.equals(holder) && known.incarnation == incarnation)
                .findAny()
                .orElse(null);
        if (promise == null) {
            // MicroRaft may already have the acknowledgements with which it will commit any entry in the log.
            promise = new Promise(holder, incarnation, view.isLeader() ? lastIndex : 0, now);
            promises.add(promise);
        }
        promise.roundNumber = Math.max(promise.roundNumber, request.round().number());
        promise.endNanos =
                now + Math.max(promise.endNanos - now, request.duration().toNanos());
        promisedTerm = view.term();
        scheduleExpiry();
        sender.accept(holder, new Grant(request.round(), promise.startIndex));
    }

    private boolean mayPromise(Request request) {
        return request.term() == view.term()
                && view.leader() != null
                && request.duration().compareTo(LeaseHolder.MAX_DURATION) <= 0
                && awaitingRelease.isEmpty();
    }

    /** Decides whether this leader lets its commits wait for {@code follower}. */
    private boolean admits(NodeId follower, long commitIndex) {
        // The only voter commits without any acknowledgement, so it could not wait.
        if (!view.members().contains(follower) || !view.membersCommitted() || view.commitQuorum() < 2) {
            return false;
        }
        Optional<Duration> distance = roundTrips.to(follower);
        Optional<Duration> toQuorum = roundTrips.toNearest(view.commitQuorum() - 1, view.otherVoters());
        if (distance.isEmpty() || toQuorum.isEmpty()) {
            return false;
        }
        long now = thread.nanoTime();
        return delays.computeIfAbsent(follower, _ -> new CommitDelays(now))
                .admit(acknowledged.getOrDefault(follower, 0L), commitIndex, distance.get(), toQuorum.get(), now);
    }

    void onRelease(NodeId holder, Release release) {
        if (promises.removeIf(promise -> promise.holder.equals(holder)
                && promise.incarnation == release.round().incarnation()
                && promise.roundNumber <= release.round().number())) {
            afterPromiseEnded();
        }
    }

    /** Returns whether a promise forbids this node to take part in the election of {@code term}. */
    boolean forbidsElection(long term) {
        return !promises.isEmpty() && term > promisedTerm;
    }

    /** Revokes all promises, and runs {@code action} when the last one has ended. Makes no new ones until then. */
    void whenReleased(Runnable action) {
        if (promises.isEmpty()) {
            action.run();
            return;
        }
        awaitingRelease.add(action);
        promises.forEach(this::revoke);
    }

    private void revoke(Promise promise) {
        if (!promise.holder.equals(view.self())) {
            sender.accept(promise.holder, new Revoke());
        }
    }

    boolean hasPromised(NodeId holder) {
        for (Promise promise : promises) {
            if (promise.holder.equals(holder)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the last entry that this leader may commit. */
    long commitLimit() {
        long limit = Long.MAX_VALUE;
        for (Promise promise : promises) {
            if (!promise.holder.equals(view.self())) {
                limit = Math.min(limit, coveredIndex(promise));
            }
        }
        return limit;
    }

    private long coveredIndex(Promise promise) {
        return Math.max(promise.startIndex, acknowledged.getOrDefault(promise.holder, 0L));
    }

    /** Records that a follower of this leader has all entries up to {@code index}. */
    void onAcknowledged(NodeId follower, long index) {
        acknowledged.merge(follower, index, Math::max);
        if (promises.isEmpty()) {
            return;
        }
        boolean newQuorum = index > quorumIndex && hasQuorum(index);
        quorumIndex = newQuorum ? index : quorumIndex;
        long now = thread.nanoTime();
        for (Promise promise : promises) {
            CommitDelays history = delays.get(promise.holder);
            if (history != null && history.update(coveredIndex(promise), newQuorum ? index : 0, now)) {
                logSuspension(promise.holder, history);
                revoke(promise);
            }
        }
    }

    private boolean hasQuorum(long index) {
        int copies = 1; // This leader's.
        for (NodeId voter : view.members().voters()) {
            copies += acknowledged.getOrDefault(voter, 0L) >= index ? 1 : 0;
        }
        return copies >= view.commitQuorum();
    }

    private void logSuspension(NodeId holder, CommitDelays history) {
        log.info(
                "{} suspends the read lease of {} for {} s, because it has delayed commits",
                view.self(),
                holder,
                history.suspension().toSeconds());
    }

    private void scheduleExpiry() {
        if (timerScheduled || promises.isEmpty()) {
            return;
        }
        timerScheduled = true;
        long now = thread.nanoTime();
        long nanos = promises.stream()
                .mapToLong(promise -> promise.endNanos - now)
                .min()
                .orElseThrow();
        Runnable onTimer = () -> {
            timerScheduled = false;
            expire();
        };
        // A new promise can end before those that this timer was set for.
        thread.schedule(onTimer, Duration.ofNanos(Math.max(0, Math.min(nanos, LeaseHolder.MIN_DURATION.toNanos()))));
    }

    private void expire() {
        long now = thread.nanoTime();
        boolean ended = promises.removeIf(promise -> now - promise.endNanos >= 0);
        scheduleExpiry();
        if (ended) {
            afterPromiseEnded();
        }
    }

    private void afterPromiseEnded() {
        long now = thread.nanoTime();
        delays.forEach((holder, history) -> {
            if (!hasPromised(holder) && history.endWait(now)) {
                logSuspension(holder, history);
            }
        });
        if (promises.isEmpty()) {
            List<Runnable> due = List.copyOf(awaitingRelease);
            awaitingRelease.clear();
            due.forEach(Runnable::run);
        }
        onPromiseEnded.run();
    }

    /** Runs the actions that wait for a release, so that they notice that the log has stopped. */
    void stop() {
        promises.clear();
        afterPromiseEnded();
    }
}
