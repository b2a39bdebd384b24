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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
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
 * both at its known address and at the addresses from {@link Discovery}. A member's ID belongs to the process that
 * answers at the known address, so the member can move only after a request to that address has failed.
 */
public final class PeerStatusPoller implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PeerStatusPoller.class);
    private static final String NOT_POLLED = "not polled yet";
    private static final Duration COPY_WARNING_DURATION = Duration.ofHours(1);

    private record CopyWarning(String text, long untilNanos) {}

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
    private final Set<NodeId> awaitedPeers = ConcurrentHashMap.newKeySet(); // They have not accepted this process.
    private final CompletableFuture<String> refusal = new CompletableFuture<>();
    private volatile CopyWarning copyWarning = new CopyWarning("", 0);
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
                .forEach(member -> lastPolls.put(member.id(), new LastPoll(null, now, false, NOT_POLLED)));
        awaitedPeers.addAll(lastPolls.keySet());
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
                lastPolls.putIfAbsent(member.id(), new LastPoll(null, nanoTime.getAsLong(), false, NOT_POLLED));
            }
            addresses.add(member.clusterAddress());
            anyUnreachable |= !isReachable(member.id());
        }
        if (anyUnreachable) { // An outdated log may not list the only peer that can update it.
            awaitedPeers.forEach(
                    id -> directory.member(id).map(Member::clusterAddress).ifPresent(addresses::add));
        }
        addresses.forEach(this::requestReport); // The log waits for these answers, and the discovery may block.
        if (anyUnreachable) {
            discovery.addresses().stream().filter(addresses::add).forEach(this::requestReport);
        }
    }

    private Member self() {
        return directory.member(selfId).orElseThrow();
    }

    private void requestReport(PeerAddress address) {
        if (address.equals(self().clusterAddress())) {
            markUnreachable(address, null, "this node has that address");
            return;
        }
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
                    .whenComplete((_, failure) -> onRequestEnded(address, null, failure));
        } else {
            client.pollReport(address).whenComplete((report, failure) -> onRequestEnded(address, report, failure));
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
        if (!report.takesPartIn(directory.clusterId()) || id.equals(selfId)) {
            markUnreachable(address, null, "the node at that address is not in this cluster");
            return;
        }
        if (findRival(report.member())
                .filter(rival -> !rival.clusterAddress().equals(address))
                .isPresent()) {
            return;
        }
        directory.update(report.member());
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

    /** Claims this node's ID from a member whose report lists another address or instance. */
    private void announceIfOutdated(PeerAddress address, PeerReport report) {
        Member self = self();
        if (!refusal.isDone()
                && report.members().stream().anyMatch(member -> member.id().equals(selfId) && !member.equals(self))) {
            client.announce(address, self).whenComplete((holder, failure) -> {
                if (self.equals(holder)) {
                    awaitedPeers.remove(report.member().id());
                } else if (failure != null && Failures.unwrap(failure) instanceof OperationException refused) {
                    refusal.complete("was refused as a copy: " + refused.getMessage());
                }
            });
        } else if (!report.members().isEmpty()) { // A starting peer lists no members.
            awaitedPeers.remove(report.member().id());
        }
    }

    /** Returns the known process with the ID of {@code claimant}, unless it is the claimant or the member has moved. */
    private synchronized Optional<Member> findRival(Member claimant) {
        LastPoll poll = lastPolls.get(claimant.id());
        boolean silent = poll != null && !poll.reachable() && !poll.problem().equals(NOT_POLLED);
        return directory
                .member(claimant.id())
                .filter(known -> !known.equals(claimant) && directory.members().contains(known))
                .filter(known -> !silent || known.clusterAddress().equals(claimant.clusterAddress()));
    }

    /**
     * Decides whether a process may use its ID. The claimant retries unless it is accepted or refused.
     *
     * @return {@code claimant} if it is accepted; fails with {@link OperationException} only if another process has
     *     just answered under the same ID
     */
    public CompletionStage<Member> onAnnouncement(Member claimant) {
        Member rival = findRival(claimant).orElse(null);
        if (rival == null) {
            directory.update(claimant);
            return CompletableFuture.completedFuture(claimant);
        }
        if (claimant.id().equals(selfId)) {
            return CompletableFuture.failedFuture(refuse(claimant, rival));
        }
        return client.fetchReport(rival.clusterAddress()).thenApply(report -> {
            if (!report.takesPartIn(directory.clusterId())
                    || !report.member().id().equals(claimant.id())) {
                return rival;
            }
            if (!report.member().equals(claimant)) {
                client.announce(rival.clusterAddress(), claimant); // The original reports its copy too.
                throw refuse(claimant, report.member());
            }
            directory.update(claimant);
            return claimant;
        });
    }

    private OperationException refuse(Member copy, Member original) {
        String text = "a copy of " + original.name() + " that advertises " + copy.clusterAddress() + " was refused";
        log.warn("{}, because {} is running", text, original.describe());
        copyWarning = new CopyWarning(text, nanoTime.getAsLong() + COPY_WARNING_DURATION.toNanos());
        return new OperationException(original.describe() + " was already running with this ID");
    }

    /** Returns whether this process may act as a member toward {@code peer}. Does not block. */
    public boolean isAcceptedBy(NodeId peer) {
        return !awaitedPeers.contains(peer) && !refusal.isDone();
    }

    /** Returns a stage that completes with the reason if a peer refuses this process as a copy. */
    public CompletionStage<String> refusal() {
        return refusal;
    }

    /** Describes the copy that this node has recently refused, or returns an empty string. */
    public String warning() {
        CopyWarning last = copyWarning;
        return nanoTime.getAsLong() - last.untilNanos() < 0 ? last.text() : "";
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
