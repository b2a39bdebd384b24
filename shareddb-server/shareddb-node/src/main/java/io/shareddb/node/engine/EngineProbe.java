package io.shareddb.node.engine;

import io.shareddb.cluster.bootstrap.Bootstrap.BootstrapEngine;
import io.shareddb.cluster.role.RoleSettings;
import io.shareddb.engine.ContentDigest;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineInUseException;
import io.shareddb.engine.EngineProbeResult;
import io.shareddb.log.io.DaemonThreads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the engine of a node that has no cluster yet, because an administrator may repair the engine or load data into
 * it meanwhile. On request, it also computes checksums for a comparison with other engines. Thread-safe.
 */
public final class EngineProbe implements BootstrapEngine, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EngineProbe.class);
    private static final long POLL_INTERVAL_MILLIS = 500;

    /**
     * The age after which a digest is recomputed, so that the node notices when an administrator has removed the
     * differences.
     */
    private static final long DIGEST_TTL_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** The longest time that a running operator needs to reconnect to its engine after a failure. */
    private static final Duration RECONNECT_GRACE =
            RoleSettings.defaults().maxBackOff().plusSeconds(5);

    /** Computes a digest of the engine's data and reports progress to the given consumer. */
    interface DigestFunction extends Function<Consumer<ContentDigest>, ContentDigest> {}

    /** The result of the most recent poll. */
    private record PollResult(Optional<EngineProbeResult> found, String failureReason) {}

    private final String nodeName;
    private final Supplier<EngineProbeResult> inspector;
    private final Optional<DigestFunction> digestFunction;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile PollResult lastResult = new PollResult(Optional.empty(), "the engine has not been examined yet");
    private volatile boolean comparisonRequested;
    private volatile @Nullable ContentDigest digest;
    private boolean wasInUse; // This field and the next are confined to the probe thread.
    private long lastFailureNanos;
    private volatile long digestCompletedNanos;

    private EngineProbe(
            String nodeName, Supplier<EngineProbeResult> inspector, Optional<DigestFunction> digestFunction) {
        this.nodeName = nodeName;
        this.inspector = inspector;
        this.digestFunction = digestFunction;
    }

    /** Returns a probe with a fixed result, which never polls the engine. */
    public static EngineProbe fixed(EngineProbeResult found) {
        EngineProbe probe = new EngineProbe("", () -> found, Optional.empty());
        probe.lastResult = new PollResult(Optional.of(found), "");
        return probe;
    }

    /**
     * Starts polling on a dedicated thread and stops after the first success. Use this for an engine that only this
     * node can modify.
     *
     * @param inspector inspects the engine; blocks, and throws {@link EngineException} on failure
     */
    static EngineProbe pollUntilSuccess(String nodeName, Supplier<EngineProbeResult> inspector) {
        EngineProbe probe = new EngineProbe(nodeName, inspector, Optional.empty());
        probe.start();
        return probe;
    }

    /**
     * Starts polling on a dedicated thread until the probe is closed.
     *
     * @param inspector inspects the engine; blocks, and throws {@link EngineException} while the engine is unreachable
     *     or unusable
     * @param digestFunction computes the digest; blocks, and fails in the same way
     */
    public static EngineProbe pollContinuously(
            String nodeName, Supplier<EngineProbeResult> inspector, DigestFunction digestFunction) {
        EngineProbe probe = new EngineProbe(nodeName, inspector, Optional.of(digestFunction));
        probe.start();
        return probe;
    }

    private void start() {
        DaemonThreads.start(nodeName + "-engine-probe", this::run);
    }

    @Override
    public Optional<EngineProbeResult> probeResult() {
        return lastResult
                .found()
                .map(found -> new EngineProbeResult(found.kind(), found.content(), digest, found.previous(), false));
    }

    @Override
    public void startComparison() {
        comparisonRequested = true;
    }

    /** Returns the reason why the engine's content is unknown, or empty if it is known. */
    public Optional<String> statusReason() {
        String reason = lastResult.failureReason();
        return reason.isEmpty() ? Optional.empty() : Optional.of("waiting for its engine: " + reason);
    }

    private void run() {
        try {
            do {
                poll();
            } while (!isDone() && !closed.await(POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isDone() {
        return digestFunction.isEmpty() && lastResult.found().isPresent();
    }

    private void poll() {
        try {
            EngineProbeResult found = inspector.get();
            if (wasInUse
                    && found.previous() != null
                    && System.nanoTime() - lastFailureNanos < RECONNECT_GRACE.toNanos()) {
                lastResult = new PollResult(
                        Optional.empty(),
                        "the engine's owner has disconnected; this node takes over unless it returns within "
                                + RECONNECT_GRACE.toSeconds() + " s");
                return;
            }
            lastResult = new PollResult(Optional.of(found), "");
            if (comparisonRequested && digestFunction.isPresent() && isDigestDue()) {
                digest = digestFunction.get().apply(progress -> {
                    ContentDigest previousDigest = digest;
                    // Keep a complete previous digest rather than replace it with a partial one.
                    if (previousDigest == null || !previousDigest.finished()) {
                        digest = progress;
                    }
                });
                digestCompletedNanos = System.nanoTime();
                comparisonRequested = false; // The next comparison needs a new request.
            }
        } catch (EngineException e) {
            wasInUse |= e instanceof EngineInUseException;
            lastFailureNanos = System.nanoTime();
            String reason = String.valueOf(e.getMessage());
            if (!reason.equals(lastResult.failureReason())) {
                log.warn("{} is waiting for its engine: {}", nodeName, reason);
            }
            lastResult = new PollResult(Optional.empty(), reason);
        }
    }

    private boolean isDigestDue() {
        ContentDigest previousDigest = digest;
        return previousDigest == null
                || !previousDigest.finished()
                || System.nanoTime() - digestCompletedNanos > DIGEST_TTL_NANOS;
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
