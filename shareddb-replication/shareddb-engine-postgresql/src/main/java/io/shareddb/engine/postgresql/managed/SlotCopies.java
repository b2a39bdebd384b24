package io.shareddb.engine.postgresql.managed;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.managed.EngineFiles;
import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.engine.postgresql.wal.ControlFile;
import io.shareddb.engine.postgresql.wal.TimelineHistory;
import io.shareddb.engine.postgresql.wal.WalBackfill;
import io.shareddb.engine.postgresql.wal.WalDirectory;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.engine.sql.Jdbc;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the logical slots of a standby equal to those in the {@link SlotTable}. A running engine can drop and advance
 * a slot, but it loads an image only when it starts. Methods block. Not thread-safe.
 */
record SlotCopies(Path data, CommittedWal committed) {
    private static final Logger log = LoggerFactory.getLogger(SlotCopies.class);

    /** Bounds the time for which one step can delay a promotion. */
    private static final long MAX_ADVANCE_BYTES = 64 << 20;

    private static final String SLOTS = """
            SELECT slot_name, (confirmed_flush_lsn - '0/0')::bigint, wal_status = 'lost'
            FROM pg_replication_slots WHERE slot_type = 'logical'""";

    private static final String LOCKS = """
            SELECT count(*) FROM pg_locks WHERE mode = 'AccessExclusiveLock'
                AND (relation = to_regclass('public.slots') OR relation IS NOT NULL AND database = 0)""";

    /**
     * The result of a comparison.
     *
     * @param replayedLsn the position at which the images were read
     * @param missing the images that need a restart
     * @param settled whether another comparison at the same position would have nothing to do
     */
    record Plan(long replayedLsn, List<SlotImage> missing, boolean settled) {}

    private record Copy(String name, long confirmedLsn, boolean lost) {}

    /**
     * Drops and advances the engine's slots.
     *
     * @param promoting whether a slot that cannot be copied must be created as lost
     */
    Plan update(RunningServer server, boolean promoting) throws IOException {
        if (!server.value(LOCKS).equals("0")) { // A lock of a lost primary lasts until the promotion.
            throw new IOException("the primary has locked a catalog or the table of slots");
        }
        long replayedLsn = WalPosition.parseLsn(server.value("SELECT pg_last_wal_replay_lsn()"));
        List<SlotImage> images = server.call(SlotTable::read);
        WalPosition replayed = server.relay().progress().position();
        Map<String, Copy> copies = new HashMap<>();
        for (Copy copy : server.call(connection ->
                Jdbc.query(connection, row -> new Copy(row.getString(1), row.getLong(2), row.getBoolean(3)), SLOTS))) {
            String id = SlotImage.localId(data, copy.name());
            if (images.stream().anyMatch(image -> image.id().equals(id) && (copy.lost() || !image.isLost()))) {
                copies.put(copy.name(), copy);
            } else {
                server.call(connection -> Sql.column(connection, "SELECT pg_drop_replication_slot(?)", copy.name()));
            }
        }
        List<SlotImage> missing = new ArrayList<>();
        boolean settled = true;
        for (SlotImage image : images) {
            Copy copy = copies.get(image.name());
            if (copy != null && !copy.lost()) {
                settled &= advance(server, copy, image.confirmedLsn());
            } else if (!image.isLost() && canLoad(image, replayed)) {
                missing.add(image);
            } else if (copy == null && (promoting || image.isLost())) {
                missing.add(image.asLost());
            }
        }
        return new Plan(replayedLsn, missing, settled && missing.isEmpty());
    }

    /** Moves a copy toward {@code lsn}, and returns whether it has arrived. */
    private static boolean advance(RunningServer server, Copy copy, long lsn) {
        long target = Math.min(lsn, copy.confirmedLsn() + MAX_ADVANCE_BYTES);
        try {
            if (target > copy.confirmedLsn()) {
                server.call(connection -> Sql.column(
                        connection,
                        "SELECT pg_replication_slot_advance(?, ?::pg_lsn)",
                        copy.name(),
                        WalPosition.formatLsn(target)));
            }
        } catch (EngineException e) { // The consumer would receive more changes twice, but miss none.
            log.warn("cannot advance the copy of the replication slot {}: {}", copy.name(), FailureText.of(e));
        }
        return target == lsn;
    }

    private boolean canLoad(SlotImage image, WalPosition replayed) throws IOException {
        WalDirectory wal = new WalDirectory(data);
        TimelineHistory history = wal.history(replayed.timeline().number());
        return image.timeline().equals(replayed.timeline())
                && (committed.reachesBackTo(history.positionAt(image.restartLsn()))
                        || wal.missingSegments(image.restartLsn(), replayed).isEmpty());
    }

    /**
     * Stages the WAL that the images need, for an engine that has stopped at {@code end}.
     *
     * @return the step that installs the WAL and the images
     */
    EngineFiles.IoRunnable stage(Plan plan, WalPosition end) throws IOException {
        // The engine replays again from its last checkpoint. Before that, it would not notice the removal of rows.
        if (ControlFile.read(data).checkpointLsn() > plan.replayedLsn()) {
            return () -> {};
        }
        List<SlotImage> images = new ArrayList<>();
        for (SlotImage image : plan.missing()) {
            if (image.isLost() || canLoad(image, end)) {
                images.add(image);
            }
        }
        long fromLsn = images.stream()
                .filter(image -> !image.isLost())
                .mapToLong(SlotImage::restartLsn)
                .min()
                .orElse(end.lsn());
        WalBackfill backfill = new WalBackfill(data, fromLsn, end);
        if (!backfill.isEmpty()) {
            committed.copy(backfill.history(), backfill.startLsn(), backfill.endLsn(), backfill::write);
            backfill.finish();
        }
        return () -> {
            backfill.install();
            for (SlotImage image : images) {
                image.write(data);
                log.info("copied the replication slot {}: lost={}", image.name(), image.isLost());
            }
        };
    }
}
