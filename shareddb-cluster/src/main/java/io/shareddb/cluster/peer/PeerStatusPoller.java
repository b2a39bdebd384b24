package io.shareddb.cluster.peer;

import io.shareddb.cluster.discovery.Discovery;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.MemberDirectory;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.Failures;
import io.shareddb.log.io.IdleDetector;
import io.shareddb.log.io.RepeatedTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the status and the addresses of all other members. Thread-safe.
 *
 * <p>The poller watches a reachable member, which then sends its changes by itself. It polls an unreachable member,
 * both at its known address and at the addresses from {@link Discovery}.
 */
public final class PeerStatusPoller implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PeerStatusPoller.class);

    private record LastPoll(@Nullable NodeStatus status, long lastResponseNanos, boolean reachable, String problem) {}

    private final NodeId selfId;
    private final MemberDirectory directory;
    private final Discovery discovery;
    private final PeerClient client;
    private final LongSupplier nanoTime;
    private final IdleDetector idleDetector;
    private final Consumer<PeerReport> listener;
    private final Map<NodeId, LastPoll> lastPolls = new HashMap<>(); // guarded by this
    private final Set<PeerAddress> inFlight = new HashSet<>(); // guarded by this; one request per address at a time
    private boolean closed; // guarded by this

    /**
     * Creates a poller. No request is sent until {@link #start} or {@link #poll} is called.
     *
     * @param nanoTime a monotonic clock, in nanoseconds
     * @param idleDetector is notified when a request ends, or a peer's status changes in more than its free disk space
     * @param listener receives the reports from members of this cluster or of its successor; must not block
     */
    public PeerStatusPoller(
            NodeId selfId,
            MemberDirectory directory,
            Discovery discovery,
            PeerClient client,
            LongSupplier nanoTime,
            IdleDetector idleDetector,
            Consumer<PeerReport> listener) {
        this.idleDetector = idleDetector;
        this.selfId = selfId;
        this.directory = directory;
        this.discovery = discovery;
        this.client = client;
        this.nanoTime = nanoTime;
        this.listener = listener;
        long now = nanoTime.getAsLong();
        directory
                .others(selfId)
                .forEach(member -> lastPolls.put(member.id(), new LastPoll(null, now, false, "not polled yet")));
    }

    /** Starts polling every {@code period} on {@code executor}, which the caller must shut down. */
    public void start(ScheduledExecutorService executor, Duration period) {
        RepeatedTask.schedule(executor, idleDetector, period, "poll the other members", this::poll);
    }

    /** Polls every member that is not being watched, without waiting for the responses. */
    public void poll() {
        Set<PeerAddress> addresses = new HashSet<>();
        boolean anyUnreachable = false;
        for (Member member : directory.others(selfId)) {
            synchronized (this) {
                lastPolls.putIfAbsent(member.id(), new LastPoll(null, nanoTime.getAsLong(), false, "not polled yet"));
            }
            addresses.add(member.clusterAddress());
            anyUnreachable |= !isReachable(member.id());
        }
        if (anyUnreachable) {
            addresses.addAll(discovery.addresses());
        }
        directory.member(selfId).ifPresent(member -> addresses.remove(member.clusterAddress()));
        addresses.forEach(this::requestReport);
    }

    private void requestReport(PeerAddress address) {
        synchronized (this) {
            if (closed || !inFlight.add(address)) {
                return;
            }
        }
        if (shouldWatch(address)) {
            client.watchReports(address, report -> {
                        onReport(address, report);
                        return shouldWatch(address);
                    })
                    .whenComplete((unused, failure) -> onRequestEnded(address, null, failure));
        } else {
            client.fetchReport(address).whenComplete((report, failure) -> onRequestEnded(address, report, failure));
        }
    }

    private synchronized boolean shouldWatch(PeerAddress address) {
        for (Member member : directory.others(selfId)) {
            if (member.clusterAddress().equals(address) && isReachable(member.id())) {
                return !closed;
            }
        }
        return false;
    }

    private void onRequestEnded(PeerAddress address, @Nullable PeerReport report, @Nullable Throwable failure) {
        synchronized (this) {
            inFlight.remove(address);
        }
        idleDetector.recordActivity(); // The next poll must replace the request.
        if (report != null) {
            onReport(address, report);
        } else if (failure != null) {
            onFailure(address, failure);
        }
    }

    private void onReport(PeerAddress address, PeerReport report) {
        Membership peerCluster = report.agreed();
        NodeId id = report.member().id();
        markUnreachable(address, id, "another node answers at that address: " + id);
        if (peerCluster != null && peerCluster.replaces().contains(directory.clusterId())) {
            listener.accept(report);
            return;
        }
        if (peerCluster == null || !peerCluster.clusterId().equals(directory.clusterId()) || id.equals(selfId)) {
            return;
        }
        if (directory.update(report.member())) {
            log.info("{} moved: {}", id, report.member());
        }
        report.members().forEach(directory::addIfAbsent);
        announceIfOutdated(address, report);
        listener.accept(report);
        if (directory.member(id).isEmpty()) {
            return; // The node is not a member, or not yet.
        }
        boolean recovered;
        boolean changed;
        synchronized (this) {
            LastPoll previous = lastPolls.put(id, new LastPoll(report.status(), nanoTime.getAsLong(), true, ""));
            recovered = previous != null && !previous.reachable();
            changed = previous == null || isActivity(previous.status(), report.status());
        }
        if (changed) {
            idleDetector.recordActivity();
        }
        if (recovered) {
            log.info("{} is reachable", report.member().describe());
        }
    }

    private static boolean isActivity(@Nullable NodeStatus before, NodeStatus now) {
        return before == null || !(now.equals(before) || now.withoutFreeSpace().equals(before.withoutFreeSpace()));
    }

    /** Sends this node's address to a member whose report lists an outdated one. */
    private void announceIfOutdated(PeerAddress address, PeerReport report) {
        Optional<Member> self = directory.member(selfId);
        boolean outdated = report.members().stream()
                .anyMatch(member -> member.id().equals(selfId)
                        && !self.filter(member::equals).isPresent());
        if (outdated && self.isPresent()) {
            client.announce(address, self.get()).whenComplete((unused, failure) -> {
                if (failure == null) {
                    log.info(
                            "{} was notified of this node's address: {}",
                            report.member().describe(),
                            self.get());
                }
            });
        }
    }

    private void onFailure(PeerAddress address, Throwable failure) {
        markUnreachable(address, null, String.valueOf(Failures.unwrap(failure).getMessage()));
    }

    /** Marks all members at {@code address} as unreachable, except {@code responder}. */
    private void markUnreachable(PeerAddress address, @Nullable NodeId responder, String problem) {
        for (Member member : directory.others(selfId)) {
            if (!member.clusterAddress().equals(address) || member.id().equals(responder)) {
                continue;
            }
            boolean wasReachable;
            synchronized (this) {
                LastPoll previous = lastPolls.get(member.id());
                lastPolls.put(
                        member.id(),
                        previous == null
                                ? new LastPoll(null, nanoTime.getAsLong(), false, problem)
                                : new LastPoll(previous.status(), previous.lastResponseNanos(), false, problem));
                wasReachable = previous != null && previous.reachable();
            }
            if (wasReachable) {
                log.warn("{} is unreachable: {}", member.describe(), problem);
            }
        }
    }

    private synchronized boolean isReachable(NodeId id) {
        LastPoll lastPoll = lastPolls.get(id);
        return lastPoll != null && lastPoll.reachable();
    }

    /** Returns the status of all other members, ordered by id. */
    public List<PeerStatus> statuses() {
        List<PeerStatus> statuses = new ArrayList<>();
        for (Member member : directory.others(selfId)) {
            synchronized (this) {
                LastPoll lastPoll = lastPolls.get(member.id());
                if (lastPoll != null) {
                    Duration age = Duration.ofNanos(nanoTime.getAsLong() - lastPoll.lastResponseNanos());
                    statuses.add(
                            new PeerStatus(member, lastPoll.reachable(), lastPoll.status(), age, lastPoll.problem()));
                }
            }
        }
        return statuses;
    }

    @Override
    public synchronized void close() {
        closed = true;
    }
}
