package io.shareddb.cluster.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Tells a busy block device from a hung one. A small write can wait for many seconds behind the flush of a large file,
 * but the device then completes other writes. The counters come from the kernel's memory, so reading them does not
 * block. Thread-safe.
 *
 * @see <a href="https://docs.kernel.org/block/stat.html">Block layer statistics</a>
 */
final class DeviceActivity {
    private static final Duration WINDOW = Duration.ofSeconds(3);
    private static final long MIN_SECTORS = 2048; // 1 MiB
    private static final int WRITTEN_SECTORS_FIELD = 6;

    private final Path statistics;
    private long activeSectors; // guarded by this
    private long activeUntilNanos; // guarded by this

    DeviceActivity(Path statistics, long nowNanos) {
        this.statistics = statistics;
        this.activeUntilNanos = nowNanos;
    }

    /** Returns the device of {@code directory}, or empty unless Linux keeps that file system on one block device. */
    static Optional<DeviceActivity> of(Path directory, long nowNanos) {
        try {
            long device = (Long) Files.getAttribute(directory, "unix:dev");
            long major = (device >>> 8) & 0xfff;
            long minor = (device & 0xff) | ((device >>> 12) & 0xfff00);
            return Optional.of(Path.of("/sys/dev/block/" + major + ":" + minor + "/stat"))
                    .filter(Files::isReadable)
                    .map(statistics -> new DeviceActivity(statistics, nowNanos));
        } catch (IOException | UnsupportedOperationException e) {
            return Optional.empty();
        }
    }

    /** Returns whether the device has recently completed writes. Only repeated calls can tell when it did so. */
    synchronized boolean isBusy(long nowNanos) {
        try {
            long sectors = Long.parseLong(Files.readString(statistics).strip().split(" +", -1)[WRITTEN_SECTORS_FIELD]);
            if (sectors - activeSectors >= MIN_SECTORS) {
                activeSectors = sectors;
                activeUntilNanos = nowNanos + WINDOW.toNanos();
            }
            return nowNanos - activeUntilNanos < 0;
        } catch (IOException e) {
            return false; // The device has been removed.
        }
    }
}
