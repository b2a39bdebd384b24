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

    /** Whoever changes data so that there is no difference should be told in the end. */
    private static final long COMPARE_AGAIN_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** The longest time that a running operator needs to reconnect to its engine after a failure. */
    private static final Duration RECONNECT =
            RoleSettings.defaults().maxBackOff().plusSeconds(5);

    /** Reads what the engine holds; hears how far it is. */
    interface Reading extends Function<Consumer<ContentDigest>, ContentDigest> {}

    /** The last look. */
    private record Seen(Optional<FoundEngine> found, String trouble) {}

    private final String node;
    private final Supplier<FoundEngine> examine;
    private final Optional<Reading> reading;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile Seen seen = new Seen(Optional.empty(), "the engine has not been examined yet");
    private volatile boolean compare;
    private volatile @Nullable ContentDigest digest;
    private boolean seenInUse; // this field and the next: the examination's thread only
    private long failedNanos;
    private volatile long digestNanos; // when it was finished

    private EngineExamination(String node, Supplier<FoundEngine> examine, Optional<Reading> reading) {
        this.node = node;
        this.examine = examine;
        this.reading = reading;
    }

    /** Where nothing need be looked at. */
    public static EngineExamination known(FoundEngine found) {
        EngineExamination examination = new EngineExamination("", () -> found, Optional.empty());
        examination.seen = new Seen(Optional.of(found), "");
        return examination;
    }

    /**
     * Begins to look, on a thread of its own, until that succeeds once: of an engine that nobody else can change.
     *
     * @param examine blocks; fails with {@link EngineException}
     */
    static EngineExamination once(String node, Supplier<FoundEngine> examine) {
        EngineExamination examination = new EngineExamination(node, examine, Optional.empty());
        examination.start();
        return examination;
    }

    /**
     * Begins to look, on a thread of its own.
     *
     * @param examine blocks; fails with {@link EngineException} while the engine is away or cannot be used
     * @param reading blocks; fails alike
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

    /** Why it is not known what the engine holds; empty if it is. */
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
                    if (former == null || !former.finished()) { // else the former one is better than half of a new one
                        digest = progress;
                    }
                });
                digestNanos = System.nanoTime();
                compare = false; // until somebody asks again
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
