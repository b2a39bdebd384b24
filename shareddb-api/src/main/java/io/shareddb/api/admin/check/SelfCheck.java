package io.shareddb.api.admin.check;

import com.fasterxml.jackson.core.type.TypeReference;
import io.shareddb.api.admin.Preview;
import io.shareddb.api.admin.cluster.ClusterChanges;
import io.shareddb.api.admin.cluster.ManagementService;
import io.shareddb.api.admin.monitor.ClusterEvent;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.monitor.ClusterView;
import io.shareddb.api.admin.monitor.NodeView;
import io.shareddb.api.admin.operation.Progress;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.cluster.member.StateException;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Coordinates checks and repairs, and keeps the last report. Thread-safe. */
public final class SelfCheck {
    /** The kind of self-check operations and events. */
    public static final String KIND = ClusterEvent.CHECK;

    private static final Logger log = LoggerFactory.getLogger(SelfCheck.class);
    private static final String TITLE = "The self-check";

    private final ClusterMonitor monitor;
    private final ClusterChanges changes;
    private final NodeRequests nodes;
    private final CheckParticipant participant;
    private final StateStore store;
    private final Clock clock;
    private final Supplier<Optional<CheckedEngine>> engine;
    private final BooleanSupplier supported;
    private final CheckLock lock = new CheckLock();
    private final Set<String> examined = ConcurrentHashMap.newKeySet(); // The nodes of this process's last full check.

    /**
     * The repair that follows a full check.
     *
     * @param repair whether to reseed the followers that differ from both the leader and a majority
     * @param source the node whose data all other nodes get, whichever nodes agree with it
     */
    public record Plan(boolean repair, Optional<String> source) {
        public boolean reseeds() {
            return repair || source.isPresent();
        }
    }

    /**
     * Creates the service without starting a check.
     *
     * @param engine supplies the node's engine; empty on a witness, and until the node has joined
     * @param supported returns false if the engine family has no self-check
     * @param store the store for the last report
     */
    public SelfCheck(
            ManagementService service,
            Supplier<Optional<CheckedEngine>> engine,
            BooleanSupplier supported,
            ClusterMonitor monitor,
            NodeRequests nodes,
            StateStore store,
            Clock clock) {
        this.engine = engine;
        this.supported = supported;
        this.monitor = monitor;
        this.changes = new ClusterChanges(service, monitor);
        this.nodes = nodes;
        this.participant = new CheckParticipant(engine, service);
        this.store = store;
        this.clock = clock;
    }

    public CheckParticipant participant() {
        return participant;
    }

    boolean isSupported() {
        return supported.getAsBoolean();
    }

    /**
     * Returns whether a check can start now.
     *
     * @throws ProblemException if the engine family has no self-check
     */
    public Preview preview(Plan plan) {
        if (!isSupported()) {
            throw new ProblemException(Problem.notSupported("the self-check"));
        }
        Preview.Builder checks = new Preview.Builder();
        List<String> usable = Comparison.dataNodes(monitor.view()).stream()
                .filter(node -> node.healthy() || node.differs())
                .map(NodeView::id)
                .toList();
        if (lock.isHeld()) {
            return checks.error("A self-check is already running.").build();
        }
        if (usable.size() < 2) {
            return checks.error("A self-check requires at least two healthy nodes with data.")
                    .build();
        }
        if (plan.source().filter(source -> !usable.contains(source)).isPresent()) {
            return checks.error("The source must be one of " + String.join(", ", usable) + ".")
                    .build();
        }
        checks.ok(usable.size() + " nodes will read all their tables. Writes continue.");
        if (plan.source().isPresent()) {
            checks.warn("Nodes that differ from " + plan.source().get() + " will be reseeded, even the leader.");
        } else if (plan.repair()) {
            checks.ok("Followers that differ from both the leader and a majority will be reseeded.");
        }
        return checks.build();
    }

    /**
     * Returns whether a follower is out of service, and no full check of this process has dealt with that. Only a full
     * check can find a node on which all objects are right, or end a quarantine.
     */
    boolean hasUnexaminedDifference() {
        return monitor.view().nodes().stream().anyMatch(node -> node.differs() && !examined.contains(node.id()));
    }

    /** Lets {@link #hasUnexaminedDifference} start afresh. */
    void forgetExamined() {
        examined.clear();
    }

    /**
     * Runs a full check and returns the operation's result. Any user may read that result, so it contains no table
     * names or values.
     */
    public Map<String, String> run(Plan plan, Progress progress) throws Exception {
        if (!lock.tryAcquire()) {
            throw new ProblemException(Problem.conflict("A self-check is already running."));
        }
        try {
            Optional<PendingDdlChecks.Batch> pendingDdl = pendingDdlChecks().flatMap(PendingDdlChecks::nextBatch);
            ClusterView view = monitor.view();
            examined.clear();
            view.nodes().stream().filter(NodeView::isComparable).forEach(node -> examined.add(node.id()));
            Comparison comparison = newFullComparison(view, progress);
            CheckReport report = comparison.run(clock);
            Findings findings = comparison.findings();
            quarantine(findings, findings.leader());
            publish(TITLE, report);
            if (pendingDdl.isPresent() && report.skipped().isEmpty()) {
                markChecked(pendingDdl.get().seq());
            }
            if (plan.reseeds() && !report.differences().isEmpty()) {
                DifferenceRepair repair =
                        new DifferenceRepair(this, monitor, changes, findings, report, progress, clock);
                report = plan.source().isPresent() ? repair.from(plan.source().get()) : repair.ofOutvotedFollowers();
                publish(TITLE, report);
            }
            return Map.of("outcome", report.outcome(), "summary", report.summary(), "endedAt", report.endedAt());
        } catch (ProblemException | ExecutionException | TimeoutException e) {
            recordFailure(TITLE, e);
            throw e;
        } finally {
            lock.release();
        }
    }

    Comparison newFullComparison(ClusterView view, Progress progress) {
        return new Comparison(view, NodeView::isComparable, CheckScope.EVERYTHING, this::newCoordinator, progress);
    }

    /** Takes the nodes of a full check out of service if they differ from {@code leader}, and otherwise back in. */
    void quarantine(Findings findings, String leader) throws InterruptedException {
        String leaderId = findings.nodes().stream()
                .filter(node -> node.id().equals(leader))
                .findAny()
                .orElseThrow()
                .memberId();
        for (NodeView node : findings.nodes()) {
            Set<String> differing = findings.between(node.id(), leader);
            try {
                if (!differing.isEmpty()) {
                    runOn(node, new Step.Quarantine(leaderId, differing), new TypeReference<Boolean>() {});
                } else if (node.differs() || !findings.differences().isEmpty()) {
                    runOn(node, new Step.Acquit(findings.unverified()), new TypeReference<Boolean>() {});
                }
            } catch (ProblemException e) {
                log.warn("cannot tell {} the result of the self-check: {}", node.id(), FailureText.of(e));
            }
        }
    }

    Comparison newComparison(Predicate<NodeView> included, CheckScope scope) {
        return new Comparison(monitor.view(), included, scope, this::newCoordinator, Progress.NONE);
    }

    /** Runs a background comparison, which is interrupted when a full check starts. */
    CheckReport compareInBackground(Comparison comparison) throws InterruptedException {
        lock.enterBackground();
        try {
            return comparison.run(clock);
        } finally {
            lock.leaveBackground();
        }
    }

    /** Interrupts a background comparison and waits for its end. Returns false while a full check runs. */
    boolean preemptBackground() throws InterruptedException {
        boolean acquired = lock.tryAcquire();
        if (acquired) {
            lock.release();
        }
        return acquired;
    }

    /** Runs one step on one node, in a session of its own. */
    <T> T runOn(NodeView node, Step step, TypeReference<T> type) throws InterruptedException {
        try (CheckCoordinator coordinator = newCoordinator(List.of(node))) {
            return coordinator.runOn(node.id(), step, type);
        } catch (CheckCoordinator.NodeException e) {
            throw e.asProblem();
        }
    }

    Optional<PendingDdlChecks> pendingDdlChecks() {
        return engine.get().map(CheckedEngine::pendingDdlChecks);
    }

    /**
     * Marks DDL up to {@code seq} as checked on all nodes. A node that misses the notification repeats the check when
     * it becomes the leader.
     */
    void markChecked(long seq) {
        pendingDdlChecks().ifPresent(pending -> pending.markCheckedUpTo(seq));
        CheckCoordinator.announceChecked(Comparison.dataNodes(monitor.view()), nodes, seq);
    }

    void recordFailure(String title, Exception e) {
        monitor.recordEvent(KIND, "warn", null, title + " failed", FailureText.of(e));
    }

    private CheckCoordinator newCoordinator(List<NodeView> members) {
        return new CheckCoordinator(members, nodes, participant);
    }

    void publish(String title, CheckReport report) {
        try {
            store.write(KIND, ClusterJson.mapper().writeValueAsString(report));
        } catch (IOException | StateException e) {
            log.warn("cannot save the self-check report: {}", FailureText.of(e));
        }
        switch (report.outcome()) {
            case "different" -> recordEvent("error", title + " found differences", report);
            case "incomplete" -> recordEvent("warn", title + " could not compare everything", report);
            case "repaired" -> recordEvent("info", title + " repaired the differences", report);
            default -> recordEvent("info", title + " found no difference", report);
        }
    }

    private void recordEvent(String level, String message, CheckReport report) {
        log.info("{}: {}", message, report.summary());
        monitor.recordEvent(KIND, level, null, message, report.summary());
    }

    /** Returns the report of the last check that this node coordinated. */
    public Optional<CheckReport> lastReport() {
        try {
            Optional<String> json = store.read(KIND);
            return json.isEmpty()
                    ? Optional.empty()
                    : Optional.of(ClusterJson.mapper().readValue(json.get(), CheckReport.class));
        } catch (IOException | StateException e) {
            log.warn("cannot read the self-check report: {}", FailureText.of(e));
            return Optional.empty();
        }
    }

    /** Allows only one self-check at a time. A requested check preempts a background check. Thread-safe. */
    private static final class CheckLock {
        private boolean held; // Guarded by this.
        private @Nullable Thread backgroundThread; // Guarded by this.

        synchronized boolean isHeld() {
            return held;
        }

        /**
         * Acquires the lock, or returns false if another check holds it. First interrupts any background check and
         * waits for it to finish.
         */
        synchronized boolean tryAcquire() throws InterruptedException {
            while (backgroundThread != null) {
                backgroundThread.interrupt();
                wait();
            }
            boolean acquired = !held;
            held = true;
            return acquired;
        }

        synchronized void release() {
            held = false;
        }

        /**
         * Registers the calling thread as a background check. The thread may be interrupted until it calls
         * {@link #leaveBackground}, so it must not read the Raft log.
         */
        synchronized void enterBackground() throws InterruptedException {
            if (held || backgroundThread != null) {
                throw new InterruptedException("another self-check is running");
            }
            backgroundThread = Thread.currentThread();
        }

        synchronized void leaveBackground() {
            backgroundThread = null;
            notifyAll();
        }
    }
}
