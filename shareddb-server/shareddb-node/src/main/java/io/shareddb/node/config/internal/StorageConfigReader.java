package io.shareddb.node.config.internal;

import io.shareddb.cluster.storage.StorageLimits;
import io.shareddb.node.config.Setting;
import io.shareddb.node.layout.NodeLayout;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/** Reads and validates the settings that limit a node's disk usage. Stateless. */
final class StorageConfigReader {
    private static final long MIN_LOG_BYTES = 16_000_000; // This is eight segments of 2 MB.
    private static final long MIN_REFUSE_BYTES = 128_000_000; // With less space, the next log segment may not fit.

    private StorageConfigReader() {}

    static StorageLimits read(SettingReader reader, Path dataDirectory) {
        NodeLayout layout = new NodeLayout(dataDirectory);
        Stream<Path> folders = Stream.of(dataDirectory, layout.data(), layout.log(), layout.history());
        return read(
                reader, folders.mapToLong(StorageConfigReader::diskBytes).min().orElseThrow());
    }

    /**
     * Reads the limits. The defaults scale with {@code diskBytes}, so that a small disk does not count as nearly full
     * while it is empty.
     */
    static StorageLimits read(SettingReader reader, long diskBytes) {
        long refuseBytes =
                size(reader, Setting.DISK_REFUSE, MIN_REFUSE_BYTES, Math.min(diskBytes / 100 * 8, 512_000_000));
        long warnBytes = size(
                reader,
                Setting.DISK_WARN,
                MIN_REFUSE_BYTES,
                Math.max(refuseBytes, Math.min(diskBytes / 100 * 15, 2_000_000_000)));
        if (warnBytes < refuseBytes) {
            reader.addProblem(Setting.DISK_WARN, "at least DISK_REFUSE, which is " + refuseBytes / 1_000_000 + "MB");
        }
        return new StorageLimits(
                size(reader, Setting.HISTORY_RETENTION_SIZE, MIN_LOG_BYTES, Math.min(diskBytes / 5, 4_000_000_000L)),
                reader.duration(Setting.HISTORY_RETENTION_AGE, Duration.ofMinutes(1), Duration.ofDays(3650)),
                warnBytes,
                refuseBytes);
    }

    private static long size(SettingReader reader, Setting setting, long min, long defaultBytes) {
        return reader.isSet(setting) ? reader.bytes(setting, min) : Math.max(min, defaultBytes);
    }

    /** Returns the size of the file system on which {@code directory} is, or will be created. */
    private static long diskBytes(Path directory) {
        for (Path path = directory; path != null; path = path.getParent()) {
            long bytes = path.toFile().getTotalSpace();
            if (bytes > 0) {
                return bytes;
            }
        }
        return Long.MAX_VALUE;
    }
}
