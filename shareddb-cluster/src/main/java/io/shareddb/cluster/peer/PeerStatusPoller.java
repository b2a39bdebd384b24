package io.shareddb.cluster.peer;

import io.shareddb.cluster.discovery.Discovery;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.MemberDirectory;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.FailureText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically polls the status of all other members and tracks changes of their addresses. Thread-safe.
 *
 * <p>If a member does not respond at its known address, the poller also tries the addresses from {@link Discovery}.
 */
public final class PeerStatusPoller implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PeerStatusPoller.class);

    private record Known(@Nullable NodeStatus status, long nanos, boolean reachable, String problem) {}

    private final NodeId own;
    private final MemberDirectory directory;
    private final Discovery discovery;
    private final PeerClient client;
    private final LongSupplier nanoTime;
    private final Consumer<PeerReport> listener;
    private final Map<NodeId, Known> known = new HashMap<>(); // guarded by this
    private final Set<PeerAddress> asking = new HashSet<>(); // guarded by this; one request per address at a time
    private @Nullable ScheduledFuture<?> timer; // guarded by this

    /**
     * Creates a poller. No request is sent until {@link #start} or {@link #poll} is called.
     *
     * @param nanoTime a monotonic clock, in nanoseconds
     * @param listener receives the reports from members of this cluster or of its successor; must not block
     */
    public PeerStatusPoller(
            NodeId own,
            MemberDirectory directory,
            Discovery discovery,
            PeerClient client,
            LongSupplier nanoTime,
            Consumer<PeerReport> listener) {
        this.own = own;
        this.directory = directory;
        this.discovery = discovery;
        this.client = client;
        this.nanoTime = nanoTime;
        this.listener = listener;
        long now = nanoTime.getAsLong();
        directory.others(own).forEach(member -> known.put(member.id(), new Known(null, now, false, "not polled yet")));
    }

    /** Starts polling every {@code period} on {@code executor}. The caller keeps ownership of the executor. */
    public synchronized void start(ScheduledExecutorService executor, Duration period) {
        timer = executor.scheduleWithFixedDelay(this::pollSafely, 0, period.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void pollSafely() {
        try {
            poll();
        } catch (RuntimeException e) {
            log.warn("cannot poll the other members: {}", FailureText.of(e));
        }
    }

    /** Polls every member once, without waiting for the responses. */
    public void poll() {
        Set<PeerAddress> addresses = new HashSet<>();
        boolean missing = false;
        for (Member member : directory.others(own)) {
            synchronized (this) {
                known.putIfAbsent(member.id(), new Known(null, nanoTime.getAsLong(), false, "not polled yet"));
            }
            addresses.add(member.api());
            missing |= !reachable(member.id());
        }
        if (missing) {
            addresses.addAll(discovery.addresses());
        }
        directory.member(own).ifPresent(member -> addresses.remove(member.api()));
        addresses.forEach(this::ask);
    }

    private void ask(PeerAddress address) {
        synchronized (this) {
            if (!asking.add(address)) {
                return;
            }
        }
        client.report(address).whenComplete((report, failure) -> {
            synchronized (this) {
                asking.remove(address);
            }
            if (report != null) {
                onReport(address, report);
            } else if (failure != null) {
                onFailure(address, failure);
            }
        });
    }

    private void onReport(PeerAddress address, PeerReport report) {
        Membership agreed = report.agreed();
        NodeId id = report.member().id();
        lost(address, id, "another node answers at that address: " + id);
        if (agreed != null && agreed.replaces().contains(directory.clusterId())) {
            listener.accept(report);
            return;
        }
        if (agreed == null || !agreed.clusterId().equals(directory.clusterId()) || id.equals(own)) {
            return;
        }
        if (directory.update(report.member())) {
            log.info("{} moved: {}", id, report.member());
        }
        report.members().forEach(directory::heard);
        announce(address, report);
        listener.accept(report);
        if (directory.member(id).isEmpty()) {
            return; // The node is not a member, or not yet.
        }
        boolean back;
        synchronized (this) {
            Known before = known.put(id, new Known(report.status(), nanoTime.getAsLong(), true, ""));
            back = before != null && !before.reachable();
        }
        if (back) {
            log.info("{} is reachable", report.member().describe());
        }
    }

    /** Sends this node's address to a member whose report lists an outdated one. */
    private void announce(PeerAddress address, PeerReport report) {
        Optional<Member> mine = directory.member(own);
        boolean elsewhere = report.members().stream()
                .anyMatch(member ->
                        member.id().equals(own) && !mine.filter(member::equals).isPresent());
        if (elsewhere && mine.isPresent()) {
            client.announce(address, mine.get()).whenComplete((done, failure) -> {
                if (failure == null) {
                    log.info(
                            "{} was notified of this node's address: {}",
                            report.member().describe(),
                            mine.get());
                }
            });
        }
    }

    private void onFailure(PeerAddress address, Throwable failure) {
        lost(address, null, String.valueOf(Failures.cause(failure).getMessage()));
    }

    /** Marks all members at {@code address} as unreachable, except {@code answering}. */
    private void lost(PeerAddress address, @Nullable NodeId answering, String problem) {
        for (Member member : directory.others(own)) {
            if (!member.api().equals(address) || member.id().equals(answering)) {
                continue;
            }
            boolean lost;
            synchronized (this) {
                Known before = known.get(member.id());
                known.put(
                        member.id(),
                        before == null
                                ? new Known(null, nanoTime.getAsLong(), false, problem)
                                : new Known(before.status(), before.nanos(), false, problem));
                lost = before != null && before.reachable();
            }
            if (lost) {
                log.warn("{} is unreachable: {}", member.describe(), problem);
            }
        }
    }

    private synchronized boolean reachable(NodeId id) {
        Known state = known.get(id);
        return state != null && state.reachable();
    }

    /** Returns the status of all other members, ordered by id. */
    public List<PeerStatus> statuses() {
        List<PeerStatus> statuses = new ArrayList<>();
        for (Member member : directory.others(own)) {
            synchronized (this) {
                Known state = known.get(member.id());
                if (state != null) {
                    Duration age = Duration.ofNanos(nanoTime.getAsLong() - state.nanos());
                    statuses.add(new PeerStatus(member, state.reachable(), state.status(), age, state.problem()));
                }
            }
        }
        return statuses;
    }

    @Override
    public synchronized void close() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
