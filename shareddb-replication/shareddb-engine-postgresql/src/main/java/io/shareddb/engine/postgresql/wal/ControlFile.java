package io.shareddb.engine.postgresql.wal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The fields of {@code global/pg_control} that the operator needs. The embedded engine has no {@code pg_controldata}.
 * The offsets are those of {@code ControlFileData} in {@code pg_control.h} on 64-bit machines.
 *
 * @param systemId the identifier that {@code initdb} chose, unsigned
 * @param checkpointLsn the start of the last checkpoint record
 * @param redo the point at which recovery from the last checkpoint starts
 * @param recoversBackup whether the recovery of a base backup has begun but not reached the backup's end
 * @param minRecoveryPoint the end of the WAL that a standby needs to be consistent; zeros on a primary
 * @param limits the settings of the last primary that a hot standby must at least match, by name
 * @param hasDefaultWalSizes whether WAL pages have 8 KiB and segments 16 MiB
 * @see <a href="https://www.postgresql.org/docs/current/app-pgcontroldata.html">pg_controldata</a>
 */
public record ControlFile(
        long systemId,
        long checkpointLsn,
        Location redo,
        boolean recoversBackup,
        Location minRecoveryPoint,
        Map<String, Integer> limits,
        boolean hasDefaultWalSizes) {
    private static final int FILE_BYTES = 8192;
    private static final int VERSION_OFFSET = 8;
    private static final int CHECKPOINT_OFFSET = 32;
    private static final int REDO_OFFSET = 40;
    private static final int CHECKPOINT_TIMELINE_OFFSET = 48;
    private static final int FIRST_VERSION_OF_19 = 1900;
    private static final Offsets BEFORE_19 = new Offsets(136, 144, 152, 180, 224, 228);
    private static final Offsets SINCE_19 = new Offsets(144, 152, 160, 188, 236, 240);

    /** The names of the {@link #limits}, in the order of the file. */
    public static final List<String> LIMITS = List.of(
            "max_connections",
            "max_worker_processes",
            "max_wal_senders",
            "max_prepared_transactions",
            "max_locks_per_transaction");

    /** A point in the WAL as PostgreSQL names it, without a timeline's tag. */
    public record Location(int timeline, long lsn) {}

    /** The offsets that depend on the version. */
    private record Offsets(
            int minRecovery,
            int minRecoveryTimeline,
            int backupStart,
            int limits,
            int walPageSize,
            int walSegmentSize) {}

    /** Reads the control file of a data directory. */
    public static ControlFile read(Path data) throws IOException {
        Path file = data.resolve("global/pg_control");
        if (Files.size(file) != FILE_BYTES) {
            throw new IOException(file + " has " + Files.size(file) + " bytes (expected: " + FILE_BYTES + ")");
        }
        ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
        Offsets offsets = in.getInt(VERSION_OFFSET) < FIRST_VERSION_OF_19 ? BEFORE_19 : SINCE_19;
        Map<String, Integer> limits = new HashMap<>();
        for (int i = 0; i < LIMITS.size(); i++) {
            limits.put(LIMITS.get(i), in.getInt(offsets.limits() + i * Integer.BYTES));
        }
        return new ControlFile(
                in.getLong(0),
                in.getLong(CHECKPOINT_OFFSET),
                new Location(in.getInt(CHECKPOINT_TIMELINE_OFFSET), in.getLong(REDO_OFFSET)),
                in.getLong(offsets.backupStart()) != 0,
                new Location(in.getInt(offsets.minRecoveryTimeline()), in.getLong(offsets.minRecovery())),
                Map.copyOf(limits),
                in.getInt(offsets.walPageSize()) == WalParser.PAGE_BYTES
                        && in.getInt(offsets.walSegmentSize()) == WalParser.SEGMENT_BYTES);
    }
}
