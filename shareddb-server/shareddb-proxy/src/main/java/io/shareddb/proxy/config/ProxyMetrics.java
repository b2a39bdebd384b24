package io.shareddb.proxy.config;

import io.shareddb.proxy.mysql.sql.SessionPin;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** The counters and timers of the proxy. Thread-safe. Counters only increase unless noted otherwise. */
public final class ProxyMetrics {
    private static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final ConcurrentHistogram gateNanos = new ConcurrentHistogram(MAX_NANOS, 2);
    private final WriterCount writers = new WriterCount();
    public final LongAdder connections = new LongAdder();
    public final LongAdder refused = new LongAdder();
    public final LongAdder deniedLogins = new LongAdder();
    public final LongAdder idleDisconnects = new LongAdder();
    public final LongAdder slowReaders = new LongAdder();
    public final LongAdder backendReleases = new LongAdder();
    public final LongAdder reused = new LongAdder();
    public final LongAdder localStatements = new LongAdder();
    public final LongAdder leaderStatements = new LongAdder();
    public final LongAdder rerouted = new LongAdder();
    public final LongAdder ownWriteWaits = new LongAdder();
    public final LongAdder ownWriteTimeouts = new LongAdder();
    public final LongAdder heldOks = new LongAdder();
    public final LongAdder passedOks = new LongAdder();
    public final LongAdder unknownOutcomes = new LongAdder();
    public final LongAdder rollbacks = new LongAdder();
    public final LongAdder leaderTimeouts = new LongAdder();
    public final LongAdder waitingForLeader = new LongAdder(); // A gauge of the current number.
    public final LongAdder retried = new LongAdder();
    public final LongAdder resolvedCommits = new LongAdder();
    public final LongAdder engineConnectionLosses = new LongAdder(); // Reset whenever the node's role reads it.

    private final Map<SessionPin.Reason, LongAdder> pinCounts = new EnumMap<>(SessionPin.Reason.class);

    public ProxyMetrics() {
        for (SessionPin.Reason reason : SessionPin.Reason.values()) {
            pinCounts.put(reason, new LongAdder());
        }
    }

    public void recordPin(SessionPin.Reason reason) {
        LongAdder counter = pinCounts.get(reason);
        if (counter != null) {
            counter.increment();
        }
    }

    /**
     * Returns the number of sessions that were pinned to the leader, by the first reason for pinning. The map contains
     * every reason.
     */
    public Map<SessionPin.Reason, Long> pinCounts() {
        Map<SessionPin.Reason, Long> counts = new EnumMap<>(SessionPin.Reason.class);
        pinCounts.forEach((reason, counter) -> counts.put(reason, counter.sum()));
        return counts;
    }

    /** Returns the counter of the sessions that commit on this node's engine. */
    public WriterCount writers() {
        return writers;
    }

    public void recordGateWait(long nanos) {
        gateNanos.recordValue(Math.min(Math.max(nanos, 0), MAX_NANOS));
    }

    /**
     * Returns a copy of the histogram of commit waits, in nanoseconds. A wait lasts from the arrival of the engine's OK
     * until the log confirms the commit. A commit that did not wait counts as 0.
     */
    public Histogram gateWaitNanos() {
        return gateNanos.copy();
    }

    /** Returns a snapshot of the counters. */
    public Counters counters() {
        return new Counters(
                connections.sum(),
                refused.sum(),
                deniedLogins.sum(),
                idleDisconnects.sum(),
                slowReaders.sum(),
                backendReleases.sum(),
                reused.sum(),
                localStatements.sum(),
                leaderStatements.sum(),
                rerouted.sum(),
                ownWriteWaits.sum(),
                ownWriteTimeouts.sum(),
                passedOks.sum(),
                heldOks.sum(),
                unknownOutcomes.sum(),
                rollbacks.sum(),
                leaderTimeouts.sum(),
                retried.sum(),
                resolvedCommits.sum());
    }

    /**
     * The values of the counters since the proxy started.
     *
     * @param connections accepted connections
     * @param refused connections rejected because of their address or a connection limit
     * @param deniedLogins logins with a wrong user or password
     * @param idleCuts clients disconnected by the idle timeout
     * @param slowReaders clients disconnected because they did not read their responses
     * @param rests the number of times that an idle session released its backend connections
     * @param reused backend connections that a session reused from an earlier session
     * @param localStatements statements served by a read-only connection to this node's engine
     * @param leaderStatements statements served by the leader, which may be this node
     * @param rerouted statements sent to the leader after the local engine rejected them
     * @param ownWriteWaits local reads that had to check whether the session's last write was applied
     * @param ownWriteTimeouts local reads that the leader served because that wait timed out
     * @param passedOks commits that were already in the log when the engine's OK arrived
     * @param heldOks commits whose OK was held until the log had them
     * @param unknownOutcomes commands reported to the client as having an unknown outcome
     * @param rollbacks transactions reported as rolled back because the leader was lost
     * @param leaderTimeouts statements that timed out while waiting for a leader
     * @param retried statements retried because the leader had not executed them, and reads retried after a lost
     *     connection
     * @param resolvedCommits commits that were in flight at the end of an epoch and whose outcome the log determined
     */
    public record Counters(
            long connections,
            long refused,
            long deniedLogins,
            long idleCuts,
            long slowReaders,
            long rests,
            long reused,
            long localStatements,
            long leaderStatements,
            long rerouted,
            long ownWriteWaits,
            long ownWriteTimeouts,
            long passedOks,
            long heldOks,
            long unknownOutcomes,
            long rollbacks,
            long leaderTimeouts,
            long retried,
            long resolvedCommits) {}
}
