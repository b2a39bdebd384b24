package io.shareddb.cluster.role.health;

import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.engine.EngineProcess;
import java.net.SocketTimeoutException;
import java.time.Duration;

/**
 * Detects an engine that serves its open connections, but does not answer new ones. Role thread only; the probes run on
 * another thread.
 *
 * <p>Silence counts only while the engine answers polls. An engine that is slow as a whole, or a pause of the operator,
 * therefore causes no alarm here.
 */
public final class ConnectionMonitor {
    /**
     * The silence after which the engine is hung. It exceeds the time in which every other node with the same fault has
     * probed its engine and reported it as unresponsive, so the leader does not choose such a node as its successor.
     */
    private static final Duration HANG_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(5);

    /** A longer gap between two answered polls counts only as this much silence. */
    private static final Duration MAX_POLL_GAP = Duration.ofSeconds(2);

    private final RoleExecutor executor;
    private final EngineProcess process;
    private boolean probeInFlight;
    private boolean unanswered; // The engine has not replied since a probe began.
    private long silentNanos;
    private long lastPollNanos;
    private long lastProbeNanos;

    public ConnectionMonitor(RoleExecutor executor, EngineProcess process) {
        this.executor = executor;
        this.process = process;
        this.lastProbeNanos = executor.nanoTime();
    }

    /** Records that the engine has answered a poll on an open connection, and starts a probe if one is due. */
    public void onPollAnswered() {
        long now = executor.nanoTime();
        if (unanswered) {
            silentNanos += Math.min(now - lastPollNanos, MAX_POLL_GAP.toNanos());
        }
        lastPollNanos = now;
        if (!probeInFlight && now - lastProbeNanos >= PROBE_INTERVAL.toNanos()) {
            lastProbeNanos = now;
            probe();
        }
    }

    private void probe() {
        probeInFlight = true;
        unanswered = true;
        executor.runBlocking(
                () -> {
                    process.probeConnection(() -> executor.execute(this::reset));
                    return true;
                },
                (done, failure) -> {
                    probeInFlight = false;
                    if (!(failure instanceof SocketTimeoutException)) {
                        reset();
                    }
                });
    }

    /** Forgets the silence, because the engine has replied or was restarted. */
    public void reset() {
        unanswered = false;
        silentNanos = 0;
    }

    /** Returns whether the engine has answered no new connection for longer than {@code timeout}. */
    public boolean isSilent(Duration timeout) {
        return silentNanos > timeout.toNanos();
    }

    /** Returns whether the silence has lasted so long that the engine should be replaced or restarted. */
    public boolean isHung() {
        return isSilent(HANG_TIMEOUT);
    }
}
