package io.shareddb.engine.mysql.managed;

import io.shareddb.log.io.ClockWatch;
import io.shareddb.log.io.DurableFiles;
import io.shareddb.log.io.Folders;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Detects engine files that a power loss may have damaged. InnoDB recovers its own files, but engines sync neither
 * {@code db.opt} nor non-transactional tables. Not thread-safe.
 *
 * <p>A marker file holds the id of the boot in which the engine runs, and a graceful stop deletes it. A marker from
 * another boot therefore means that the machine went down while the engine was running.
 */
final class PowerLossCheck {
    private static final Set<String> SYSTEM_DATABASES = Set.of("mysql", "sys", "performance_schema");
    private static final Pattern SCHEMA_FILE = Pattern.compile("db\\.opt|.*\\.(frm|TRG|TRN|par)");
    private static final Pattern NON_TRANSACTIONAL_FILE = Pattern.compile(".*\\.(MYD|MAD|CSV|ARZ)");

    /** Covers the resolution of file times, and the steps that are too small for a {@link ClockWatch}. */
    private static final Duration TIMESTAMP_ERROR = Duration.ofSeconds(12);

    private final Path marker;
    private final Path ddlMarker;
    private final Path data;
    private final String bootId;
    private final ClockWatch clock = new ClockWatch(System::currentTimeMillis, System::nanoTime);

    PowerLossCheck(Path marker, Path data, String bootId) {
        this.marker = marker;
        this.ddlMarker = marker.resolveSibling(marker.getFileName() + ".definition");
        this.data = data;
        this.bootId = bootId;
    }

    /**
     * Returns the reason why the data cannot be trusted, if any. The result stays the same across starts until
     * {@link #trust} is called.
     */
    Optional<String> beforeStart() throws IOException {
        boolean powerLost = Files.exists(marker) && !Files.readString(marker).equals(bootId);
        Optional<String> damage = powerLost ? findDamage() : Optional.empty();
        if (damage.isEmpty()) {
            DurableFiles.write(marker, bootId);
        }
        return damage.map(found -> "the machine lost power, and " + found);
    }

    /**
     * Records that the applier may execute DDL from now on. MariaDB commits DDL and the applier's position separately,
     * so a power loss before {@link #syncDdl} may preserve one without the other.
     */
    void beforeDdl() throws IOException {
        if (Files.notExists(ddlMarker)) {
            DurableFiles.write(ddlMarker, bootId);
        }
    }

    /** Returns whether the last run has ended without a graceful stop. Valid until {@link #beforeStart}. */
    boolean wasInterrupted() {
        return Files.exists(marker);
    }

    boolean hasUnsyncedDdl() {
        return Files.exists(ddlMarker);
    }

    /** Syncs the DDL that the applier has finished, and the applier's position in InnoDB's redo log. */
    void syncDdl() throws IOException {
        if (Files.notExists(ddlMarker)) {
            return;
        }
        Instant since = clock.poll().isZero()
                ? Files.getLastModifiedTime(ddlMarker).toInstant().minus(TIMESTAMP_ERROR)
                : Instant.MIN;
        try (DirectoryStream<Path> databases = Files.newDirectoryStream(data, Files::isDirectory)) {
            for (Path database : databases) {
                syncIfChanged(database.resolve("db.opt"), since);
                syncIfChanged(database, since);
            }
        }
        syncIfChanged(data.resolve("ib_logfile0"), Instant.MIN);
        Folders.force(data);
        Files.deleteIfExists(ddlMarker); // if this deletion is lost, the only cost is a needless reseed
    }

    private static void syncIfChanged(Path path, Instant since) throws IOException {
        try {
            if (Files.getLastModifiedTime(path).toInstant().isAfter(since)) {
                Folders.force(path);
            }
        } catch (NoSuchFileException e) {
            // MySQL has neither db.opt nor ib_logfile0.
        }
    }

    /** Records that the current data, which the caller has synced, is valid in this boot. */
    void trust() throws IOException {
        Files.deleteIfExists(ddlMarker);
        DurableFiles.write(marker, bootId);
    }

    /** Makes the files of the stopped engine durable, so that the machine may be restarted. */
    void afterStop() throws IOException {
        Folders.forceRecursively(data);
        Files.deleteIfExists(ddlMarker);
        Files.deleteIfExists(marker);
        Folders.force(marker.resolveSibling(""));
    }

    private Optional<String> findDamage() throws IOException {
        if (Files.exists(ddlMarker)) {
            return Optional.of("the engine had not yet synced a schema change");
        }
        try (DirectoryStream<Path> databases = Files.newDirectoryStream(data, Files::isDirectory)) {
            for (Path database : databases) {
                Optional<String> damage =
                        SYSTEM_DATABASES.contains(database.getFileName().toString())
                                ? Optional.empty()
                                : findDamage(database);
                if (damage.isPresent()) {
                    return damage;
                }
            }
        }
        return Optional.empty();
    }

    private Optional<String> findDamage(Path database) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(database)) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                if (NON_TRANSACTIONAL_FILE.matcher(name).matches()) {
                    return Optional.of("the engine does not sync " + data.relativize(file));
                }
                if (SCHEMA_FILE.matcher(name).matches() && isBlank(file)) {
                    return Optional.of(data.relativize(file) + " has lost its content");
                }
            }
        }
        return Optional.empty();
    }

    /** A file whose content never reached the disk is empty on ext4, and may consist of zeros on XFS. */
    private static boolean isBlank(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            for (byte octet : in.readNBytes(Long.BYTES)) {
                if (octet != 0) {
                    return false;
                }
            }
            return true;
        }
    }
}
