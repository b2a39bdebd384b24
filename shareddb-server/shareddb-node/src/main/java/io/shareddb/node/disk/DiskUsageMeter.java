package io.shareddb.node.disk;

import io.shareddb.api.admin.monitor.DiskUsage;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures a node's files repeatedly on a thread of its own, so that neither many files nor a hung disk delay a reader
 * of the result. Thread-safe.
 */
public final class DiskUsageMeter implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(DiskUsageMeter.class);

    /** A node that has just started creates its files, so the first pauses are short. Each doubles the last one. */
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(2);

    private static final Duration REGULAR_PAUSE = Duration.ofMinutes(1);

    /** A pause is at least this many times as long as the measurement, which limits the load from many files. */
    private static final int PAUSE_FACTOR = 100;

    /** A single measurement that a stalled disk has prolonged must not prevent the next one for days. */
    private static final Duration MAX_PAUSE = Duration.ofHours(1);

    private final Path dataDirectory;
    private final Path backupDirectory;
    private final Du du;
    private final ScheduledExecutorService thread;
    private volatile Optional<DiskUsage> latest = Optional.empty();
    private boolean failing; // Confined to the thread.

    DiskUsageMeter(String nodeName, Path dataDirectory, Path backupDirectory, Du du) {
        this.dataDirectory = dataDirectory;
        this.backupDirectory = backupDirectory;
        this.du = du;
        this.thread = Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory(nodeName + "-disk-usage"));
    }

    /** Starts to measure the files of a node. Returns immediately. */
    public static DiskUsageMeter start(String nodeName, Path dataDirectory, Path backupDirectory) {
        DiskUsageMeter meter = new DiskUsageMeter(nodeName, dataDirectory, backupDirectory, new Du("du"));
        meter.start();
        return meter;
    }

    void start() {
        thread.execute(() -> measureAndRepeat(FIRST_PAUSE));
    }

    /** Returns the latest measurement, or empty before the first one. Does not block. */
    public Optional<DiskUsage> latest() {
        return latest;
    }

    private void measureAndRepeat(Duration minPause) {
        long startNanos = System.nanoTime();
        try {
            latest = Optional.of(measure());
            failing = false;
        } catch (IOException | RuntimeException e) {
            if (!failing && !thread.isShutdown()) {
                log.warn("cannot measure the files in {}, will retry: {}", dataDirectory, FailureText.of(e));
            }
            failing = true;
        }
        Duration pause = pauseAfter(Duration.ofNanos(System.nanoTime() - startNanos), minPause);
        Duration nextMinPause = Collections.min(List.of(minPause.multipliedBy(2), REGULAR_PAUSE));
        // After a shutdown, the rejection ends the repetition.
        var _ = thread.schedule(() -> measureAndRepeat(nextMinPause), pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    static Duration pauseAfter(Duration measurement, Duration minPause) {
        long nanos = measurement.multipliedBy(PAUSE_FACTOR).toNanos();
        return Duration.ofNanos(Math.clamp(nanos, minPause.toNanos(), MAX_PAUSE.toNanos()));
    }

    DiskUsage measure() throws IOException {
        Instant start = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        DiskParts parts = DiskParts.find(dataDirectory, backupDirectory);
        return new DiskUsage(
                du.bytes(parts.data()),
                du.bytes(parts.log()),
                du.bytes(parts.history()),
                du.bytes(parts.backups()),
                du.bytes(parts.other()),
                start.toString());
    }

    @Override
    public void close() {
        thread.shutdownNow();
        du.close();
    }
}
