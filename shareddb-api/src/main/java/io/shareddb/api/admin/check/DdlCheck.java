package io.shareddb.api.admin.check;

import io.shareddb.api.admin.monitor.NodeView;
import io.shareddb.engine.admin.ProblemException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the objects affected by DDL shortly after it ran. This is needed because each engine executes the DDL text
 * itself, and no proxy sees the statements that routines and scheduled events execute. Publishes no event if the nodes
 * are equal. Not thread-safe; methods block.
 */
final class DdlCheck {
    /** The prefix of the titles of this check's events. */
    static final String TITLE = "The self-check after schema changes";

    private static final Logger log = LoggerFactory.getLogger(DdlCheck.class);
    private static final int MAX_ATTEMPTS = 3;

    /** A check is followed by a pause of this many times its duration. */
    private static final int PAUSE_FACTOR = 4;

    private final SelfCheck check;
    private long waitStartNanos = System.nanoTime();
    private long pauseEndNanos = waitStartNanos;
    private int attempts;

    DdlCheck(SelfCheck check) {
        this.check = check;
    }

    /**
     * Runs a comparison if one is due, and returns whether it found differences.
     *
     * @param delay the time for which schema changes are collected first; empty while this node must not start a check
     */
    boolean runIfDue(Optional<Duration> delay) {
        check.pendingDdlChecks().ifPresent(PendingDdlChecks::save);
        Optional<PendingDdlChecks.Batch> batch = check.pendingDdlChecks().flatMap(PendingDdlChecks::nextBatch);
        long now = System.nanoTime();
        if (batch.isEmpty() || delay.isEmpty()) {
            waitStartNanos = now;
            attempts = 0;
            return false;
        }
        if (now - waitStartNanos < delay.get().toNanos() || now - pauseEndNanos < 0) {
            return false;
        }
        try {
            return compare(batch.get());
        } catch (InterruptedException e) {
            return false; // A full check has preempted this one, or the node is stopping.
        } finally {
            waitStartNanos = System.nanoTime();
            pauseEndNanos = waitStartNanos + (waitStartNanos - now) * PAUSE_FACTOR;
        }
    }

    boolean hasPendingChanges() {
        return check.pendingDdlChecks().flatMap(PendingDdlChecks::nextBatch).isPresent();
    }

    private boolean compare(PendingDdlChecks.Batch batch) throws InterruptedException {
        attempts++;
        CheckReport report;
        try {
            report = check.compareInBackground(check.newComparison(NodeView::serves, batch.scope()));
        } catch (ProblemException e) {
            if (attempts == MAX_ATTEMPTS) {
                check.recordFailure(TITLE, e);
            }
            return false;
        }
        if (report.outcome().equals("incomplete") && attempts < MAX_ATTEMPTS) {
            return false;
        }
        if (report.outcome().equals("equal")) {
            log.info("self-check after schema changes finished: {}", report.summary());
        } else {
            check.publish(TITLE, report);
        }
        attempts = 0;
        check.markChecked(batch.seq());
        return !report.differences().isEmpty();
    }
}
