package io.shareddb.node.engine;

import io.shareddb.cluster.bootstrap.OwnEngine;
import io.shareddb.cluster.role.RoleSettings;
import io.shareddb.engine.ContentDigest;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.FoundEngine;
import io.shareddb.engine.mysql.external.EngineInUseException;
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
 * Polls the engine of a node that has no cluster yet, because an administrator may repair or fill the engine meanwhile.
 * On request, it also computes checksums for a comparison with other engines. Thread-safe.
 */
public final class EngineExamination implements OwnEngine, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EngineExamination.class);
    private static final long PAUSE_MILLIS = 500;

    /**
     * The age after which a digest is recomputed, so that the node notices when an administrator has removed the
     * differences.
     */
    private static final long COMPARE_AGAIN_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** The longest time that a running operator needs to reconnect to its engine after a failure. */
    private static final Duration RECONNECT =
            RoleSettings.defaults().maxBackOff().plusSeconds(5);

    /** Computes a digest of the engine's data and reports progress to the given consumer. */
    interface Reading extends Function<Consumer<ContentDigest>, ContentDigest> {}

    /** The result of the most recent poll. */
    private record Seen(Optional<FoundEngine> found, String trouble) {}

    private final String node;
    private final Supplier<FoundEngine> examine;
    private final Optional<Reading> reading;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile Seen seen = new Seen(Optional.empty(), "the engine has not been examined yet");
    private volatile boolean compare;
    private volatile @Nullable ContentDigest digest;
    private boolean seenInUse; // This field and the next are confined to the probe thread.
    private long failedNanos;
    private volatile long digestNanos; // The time at which the digest was completed.

    private EngineExamination(String node, Supplier<FoundEngine> examine, Optional<Reading> reading) {
        this.node = node;
        this.examine = examine;
        this.reading = reading;
    }

    /** Returns a probe with a fixed result, which never polls the engine. */
    public static EngineExamination known(FoundEngine found) {
        EngineExamination examination = new EngineExamination("", () -> found, Optional.empty());
        examination.seen = new Seen(Optional.of(found), "");
        return examination;
    }

    /**
     * Starts polling on a dedicated thread and stops after the first success. Use this for an engine that only this
     * node can modify.
     *
     * @param examine inspects the engine; blocks, and throws {@link EngineException} on failure
     */
    static EngineExamination once(String node, Supplier<FoundEngine> examine) {
        EngineExamination examination = new EngineExamination(node, examine, Optional.empty());
        examination.start();
        return examination;
    }

    /**
     * Starts polling on a dedicated thread until the probe is closed.
     *
     * @param examine inspects the engine; blocks, and throws {@link EngineException} while the engine is unreachable or
     *     unusable
     * @param reading computes the digest; blocks, and fails in the same way
     */
    public static EngineExamination of(String node, Supplier<FoundEngine> examine, Reading reading) {
        EngineExamination examination = new EngineExamination(node, examine, Optional.of(reading));
        examination.start();
        return examination;
    }

    private void start() {
        Thread thread = new Thread(this::run, node + "-examination");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public Optional<FoundEngine> found() {
        return seen.found().map(found -> new FoundEngine(found.kind(), found.content(), digest, found.previous()));
    }

    @Override
    public void compare() {
        compare = true;
    }

    /** Returns the reason why the engine's content is unknown, or empty if it is known. */
    public Optional<String> trouble() {
        String trouble = seen.trouble();
        return trouble.isEmpty() ? Optional.empty() : Optional.of("waiting for its engine: " + trouble);
    }

    private void run() {
        try {
            do {
                look();
            } while (!done() && !closed.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean done() {
        return reading.isEmpty() && seen.found().isPresent();
    }

    private void look() {
        try {
            FoundEngine found = examine.get();
            if (seenInUse && found.previous() != null && System.nanoTime() - failedNanos < RECONNECT.toNanos()) {
                seen = new Seen(
                        Optional.empty(),
                        "the engine's owner has disconnected; this node takes over unless it returns within  "
                                + RECONNECT.toSeconds() + " s");
                return;
            }
            seen = new Seen(Optional.of(found), "");
            if (compare && reading.isPresent() && readingDue()) {
                digest = reading.get().apply(progress -> {
                    ContentDigest former = digest;
                    // Keep a complete previous digest rather than replace it with a partial one.
                    if (former == null || !former.finished()) {
                        digest = progress;
                    }
                });
                digestNanos = System.nanoTime();
                compare = false; // The next comparison needs a new request.
            }
        } catch (EngineException e) {
            seenInUse |= e instanceof EngineInUseException;
            failedNanos = System.nanoTime();
            String why = String.valueOf(e.getMessage());
            if (!why.equals(seen.trouble())) {
                log.warn("{} is waiting for its engine: {}", node, why);
            }
            seen = new Seen(Optional.empty(), why);
        }
    }

    private boolean readingDue() {
        ContentDigest former = digest;
        return former == null || !former.finished() || System.nanoTime() - digestNanos > COMPARE_AGAIN_NANOS;
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
