package io.shareddb.cluster.storage;

import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.IdleDetector;
import io.shareddb.log.io.RepeatedTask;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Monitors the file systems of a node by writing and syncing one line every second, or less often on an idle node.
 * This detects a failing device or a read-only file system early. The probe runs on its own thread, because a write may
 * block indefinitely.
 */
public final class ProbedDisk implements NodeDisk, DiskProbe, AutoCloseable {
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

    /**
     * A write is slow after this fraction of its timeout. Each node thus reports a slow disk before the leader looks
     * for a successor, even if that node was idle.
     */
    private static final int SLOW_DIVISOR = 4;

    /** The time for overwriting one block, unless the device is busy. The file system commits no metadata for that. */
    private static final Duration OVERWRITE_TIMEOUT = Duration.ofSeconds(7);

    /** The time for any write. It allows a healthy device to flush a few gigabytes of other pending writes first. */
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(20);

    /**
     * Only creating a file detects a lack of inodes or blocks. That costs a journal commit, so only every tenth probe
     * creates one.
     */
    private static final int PROBES_PER_NEW_FILE = 10;

    /** With less free space, a copy-on-write file system may refuse even to overwrite a file. */
    private static final long MIN_USABLE_BYTES = 16 << 20;

    /** A step of the probe that has not finished yet, and the device that it waits for, if that is known. */
    private record Step(long startNanos, Duration timeout, Optional<DeviceActivity> device) {}

    private final List<Path> files;
    private final Map<Path, DeviceActivity> devices = new HashMap<>(); // Does not change after the constructor.
    private final Runnable beforeProbe;
    private final ScheduledExecutorService prober;
    private final LongSupplier nanoTime;
    private volatile @Nullable Step step;
    private long probeCount; // Probe thread only.
    private volatile boolean full; // Also covers quotas and inodes, which the free space does not show.
    private volatile @Nullable String failure;

    /**
     * Starts probing.
     *
     * @param files a reserved file in an existing directory of each file system, first in that of the log
     * @param threadName the name of the probe thread
     * @param beforeProbe runs on the probe thread before each write and may block on the disk
     * @param nanoTime a monotonic clock, in nanoseconds
     */
    public ProbedDisk(
            List<Path> files,
            String threadName,
            IdleDetector idleDetector,
            Runnable beforeProbe,
            LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.beforeProbe = beforeProbe;
        this.files = List.copyOf(files);
        for (Path file : files) {
            DeviceActivity.of(file.resolveSibling(""), nanoTime.getAsLong())
                    .ifPresent(device -> devices.put(file, device));
        }
        this.prober = Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory(threadName));
        RepeatedTask.schedule(prober, idleDetector, PROBE_INTERVAL, "probe the disk", this::probe);
    }

    private void probe() {
        boolean overwritten = false;
        try {
            step = new Step(nanoTime.getAsLong(), OVERWRITE_TIMEOUT, Optional.empty());
            beforeProbe.run();
            for (Path file : files) {
                beginWrite(file, OVERWRITE_TIMEOUT);
                write(file);
            }
            overwritten = true;
            if (full || probeCount++ % PROBES_PER_NEW_FILE == 0) {
                for (Path file : files) {
                    beginWrite(file, WRITE_TIMEOUT);
                    Path newFile = file.resolveSibling(file.getFileName() + ".new");
                    write(newFile);
                    Files.delete(newFile);
                }
            }
            failure = null;
            full = false;
        } catch (IOException e) {
            full = isFull(e, overwritten);
            failure = full ? null : String.valueOf(e.getMessage());
        } finally {
            step = null;
        }
    }

    private void beginWrite(Path file, Duration timeout) {
        step = new Step(nanoTime.getAsLong(), timeout, Optional.ofNullable(devices.get(file)));
    }

    private static void write(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.write(
                    ByteBuffer.wrap((Instant.now() + System.lineSeparator()).getBytes(StandardCharsets.US_ASCII)));
            channel.force(false);
        }
    }

    /**
     * Infers whether a write failed for lack of space. Java reports no error number, and the message depends on the
     * locale. A disk that still overwrites a file but creates none has reached a quota, or lacks inodes or blocks.
     */
    private boolean isFull(IOException failure, boolean overwritten) {
        File disk = fullestDirectory();
        return !(failure instanceof AccessDeniedException)
                && (overwritten || (disk.getTotalSpace() > 0 && disk.getUsableSpace() < MIN_USABLE_BYTES));
    }

    @Override
    public State poll() throws IOException {
        File disk = fullestDirectory();
        if (disk.getTotalSpace() == 0) {
            throw new IOException("the size of " + disk + " is unknown");
        }
        return new State(full ? 0 : disk.getUsableSpace(), disk.getTotalSpace(), failure());
    }

    @Override
    public long logFreeBytes() {
        return full ? 0 : files.get(0).resolveSibling("").toFile().getUsableSpace();
    }

    private File fullestDirectory() {
        return files.stream()
                .map(file -> file.resolveSibling("").toFile())
                .min(Comparator.comparingLong(File::getUsableSpace))
                .orElseThrow();
    }

    @Override
    public boolean isSlow() {
        Step pending = step;
        return pending != null && age(pending).compareTo(pending.timeout().dividedBy(SLOW_DIVISOR)) > 0;
    }

    @Override
    public boolean isHung() {
        Step pending = step;
        if (pending == null || !isSlow()) {
            return false;
        }
        boolean busy = pending.device()
                .map(device -> device.isBusy(nanoTime.getAsLong()))
                .orElse(false);
        return age(pending).compareTo(busy ? WRITE_TIMEOUT : pending.timeout()) > 0;
    }

    @Override
    public Optional<String> failure() {
        Duration age = age(step);
        if (age.compareTo(WRITE_TIMEOUT) > 0) {
            return Optional.of("no answer for " + age.toSeconds() + " s");
        }
        return Optional.ofNullable(failure);
    }

    private Duration age(@Nullable Step pending) {
        return pending == null ? Duration.ZERO : Duration.ofNanos(nanoTime.getAsLong() - pending.startNanos());
    }

    /** Stops probing without waiting for a write in progress. */
    @Override
    public void close() {
        prober.shutdownNow();
    }
}
