package io.shareddb.engine.postgresql.managed;

import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.postgresql.process.Postmaster;
import io.shareddb.engine.postgresql.process.ServerHome;
import io.shareddb.engine.postgresql.replication.WalCapture;
import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.engine.postgresql.wal.Timeline;
import io.shareddb.engine.sql.Jdbc;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the logical slots of a primary in the {@link SlotTable}, for one timeline. The capture's slot retains the
 * catalog rows of each image from before its commit until after its replacement. An image is therefore valid at every
 * position of this timeline at which a standby can read it. Thread-safe; methods block.
 */
final class SlotRecorder {
    private static final Logger log = LoggerFactory.getLogger(SlotRecorder.class);
    private static final int MAX_ATTEMPTS = 5;
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    /** The time in which the followers' copies advance, before the rows of a replaced image are released. */
    private static final Duration GRACE = Duration.ofMinutes(1);

    private static final String POSITIONS = """
            SELECT slot_name, (confirmed_flush_lsn - '0/0')::bigint FROM pg_replication_slots
            WHERE slot_type = 'logical' AND NOT temporary AND confirmed_flush_lsn IS NOT NULL""";
    private static final String WARNINGS = """
            SELECT 'the replication slot ' || slot_name || CASE WHEN wal_status = 'lost'
                THEN ' has lost changes: drop it, and let its consumer copy the data again'
                ELSE ' retains ' || pg_size_pretty(pg_current_wal_lsn() - restart_lsn)
                    || ' of WAL: start its consumer, or drop it' END
            FROM pg_replication_slots
            WHERE slot_type = 'logical' AND (wal_status = 'lost' OR safe_wal_size < pg_current_wal_lsn() - restart_lsn)
            ORDER BY slot_name LIMIT 1""";
    private static final String RETAINED =
            "SELECT catalog_xmin::text FROM pg_replication_slots WHERE slot_name = '" + WalCapture.NAME + "'";

    private final Server server;
    private final Path data;
    private final int major;
    private final Timeline timeline;
    private final Runnable checkpoint;
    private final LongSupplier nanoTime;
    private final Deque<Horizon> formerHorizons = new ArrayDeque<>(); // This field and those below are guarded by this.
    private @Nullable List<SlotImage> recorded; // Null until the table has been read, and after a failure.
    private OptionalLong horizon = OptionalLong.empty();
    private long dueNanos;
    private boolean listsAllSlots; // As found by the current update, before it wrote.
    private volatile String warning = "";

    private record Horizon(long xid, long replacedNanos) {}

    /** The recorder's view of the primary. A failed statement throws an {@link EngineException}. */
    interface Server {
        String warning();

        /** Returns the name and the confirmed position of each complete, persistent logical slot. */
        List<Map.Entry<String, Long>> positions();

        List<SlotImage> readTable();

        void writeTable(List<SlotImage> slots);

        /** Returns a recent transaction ID, with its epoch. */
        long recentXid();

        /** See {@link WalCapture#retainCatalogRows}. The request takes effect asynchronously. */
        void retainCatalogRows(long xid);

        /** Returns the {@code catalog_xmin} of the capture's slot, which has no epoch, or an empty string. */
        String retainedXid();

        void await(Postmaster.Condition condition) throws IOException;
    }

    /** Creates a recorder. {@code checkpoint} runs for each new slot, and shortens the followers' restarts. */
    SlotRecorder(RunningServer server, WalCapture capture, ServerHome home, Timeline timeline, Runnable checkpoint) {
        this(
                new LiveServer(server, capture),
                home.data(),
                home.programs().version().major(),
                timeline,
                checkpoint,
                System::nanoTime);
    }

    SlotRecorder(Server server, Path data, int major, Timeline timeline, Runnable checkpoint, LongSupplier nanoTime) {
        this.server = server;
        this.data = data;
        this.major = major;
        this.timeline = timeline;
        this.checkpoint = checkpoint;
        this.nanoTime = nanoTime;
        this.dueNanos = nanoTime.getAsLong();
    }

    /** Describes a slot that needs attention, or returns an empty string. Does not block. */
    String warning() {
        return warning;
    }

    /**
     * Records new and dropped slots at once, and positions at intervals unless {@code now}. Only logs a failure.
     *
     * @return whether the table lists the slots that exist, although their positions may be older
     */
    synchronized boolean update(boolean now) {
        listsAllSlots = false;
        for (int attempt = 0; attempt < MAX_ATTEMPTS && !tryUpdate(now); attempt++) { // Slots may change concurrently.
            recorded = null;
        }
        return listsAllSlots || recorded != null;
    }

    private boolean tryUpdate(boolean now) {
        try {
            Set<String> names = identifiedNames();
            boolean due = now || nanoTime.getAsLong() - dueNanos >= 0;
            if (!hasRecorded(names) || (due && !(names.isEmpty() && formerHorizons.isEmpty() && warning.isEmpty()))) {
                dueNanos = nanoTime.getAsLong() + INTERVAL.toNanos();
                warning = server.warning();
                record();
            }
            return true;
        } catch (IOException e) {
            log.debug("cannot record the replication slots yet: {}", FailureText.of(e));
            return false;
        } catch (EngineException e) { // The leadership is ending.
            log.debug("cannot record the replication slots: {}", FailureText.of(e));
            recorded = null;
            return true;
        }
    }

    /** Compares the slots with the table. Only the engine knows which of them are temporary or incomplete. */
    private boolean hasRecorded(Set<String> names) {
        List<SlotImage> known = recorded;
        return known != null
                && names.containsAll(identifiedNames(known))
                && (names.size() == known.size() || positions().size() == known.size());
    }

    private Set<String> identifiedNames() throws IOException {
        Set<String> names = new HashSet<>();
        try (DirectoryStream<Path> slots = Files.newDirectoryStream(data.resolve("pg_replslot"))) {
            for (Path slot : slots) {
                String name = slot.getFileName().toString();
                names.add(name + " " + SlotImage.localId(data, name));
            }
        }
        names.remove(WalCapture.NAME + " ");
        return names;
    }

    private static Set<String> identifiedNames(List<SlotImage> slots) {
        return slots.stream().map(slot -> slot.name() + " " + slot.id()).collect(Collectors.toSet());
    }

    private void record() throws IOException {
        List<SlotImage> before = recorded == null ? server.readTable() : recorded;
        if (recorded == null) { // A commit that has seemed to fail may have taken effect.
            replaceHorizon(oldestXid(before.stream()
                    .filter(slot -> slot.timeline().equals(timeline))
                    .toList()));
        }
        List<SlotImage> candidates = readSlots();
        listsAllSlots |= identifiedNames(before).equals(identifiedNames(candidates));
        OptionalLong needed = oldestXid(candidates);
        retain(needed);
        List<SlotImage> slots = needed.isEmpty() ? candidates : readSlots(); // A slot may have advanced meanwhile.
        if (oldestXid(slots).orElse(Long.MAX_VALUE) < needed.orElse(Long.MAX_VALUE)) {
            throw new IOException("a slot was created meanwhile");
        }
        if (!identifiedNames(before).containsAll(identifiedNames(slots))) {
            checkpoint.run();
        }
        if (!Set.copyOf(slots).equals(Set.copyOf(before))) {
            server.writeTable(slots);
        }
        recorded = slots;
        replaceHorizon(needed);
    }

    private void replaceHorizon(OptionalLong needed) {
        if (horizon.isPresent() && !horizon.equals(needed)) {
            formerHorizons.add(new Horizon(horizon.getAsLong(), nanoTime.getAsLong()));
        }
        horizon = needed;
    }

    private List<Map.Entry<String, Long>> positions() {
        return SlotImage.VERSIONS.contains(major) ? server.positions() : List.of();
    }

    private List<SlotImage> readSlots() throws IOException {
        List<SlotImage> slots = new ArrayList<>();
        for (Map.Entry<String, Long> slot : positions()) {
            slots.add(SlotImage.read(data, slot.getKey(), slot.getValue(), timeline)
                    .orElseThrow(() -> new IOException("the slot " + slot.getKey() + " is changing")));
        }
        return slots;
    }

    /** Returns the oldest transaction ID that the slots need, with its epoch. */
    private OptionalLong oldestXid(List<SlotImage> slots) {
        long recent = slots.isEmpty() ? 0 : server.recentXid();
        return slots.stream()
                .filter(slot -> !slot.isLost())
                .mapToLong(slot -> recent + (slot.catalogXmin() - (int) recent))
                .min();
    }

    /** Makes the engine retain the rows of the next images and of the recent ones, and waits until it does. */
    private void retain(OptionalLong needed) throws IOException {
        formerHorizons.removeIf(former -> nanoTime.getAsLong() - former.replacedNanos() > GRACE.toNanos());
        long oldest = Stream.of(
                        needed.stream(),
                        horizon.stream(),
                        formerHorizons.stream().mapToLong(Horizon::xid))
                .flatMapToLong(xids -> xids)
                .min()
                .orElse(0);
        server.retainCatalogRows(oldest);
        long deadlineNanos = nanoTime.getAsLong() + Engine.LEADER_READ_TIMEOUT.toNanos();
        server.await(() -> {
            if (nanoTime.getAsLong() - deadlineNanos > 0) {
                throw new IOException("the engine does not retain the catalog rows of transaction " + oldest);
            }
            return oldest == 0 || server.retainedXid().equals(Integer.toUnsignedString((int) oldest));
        });
    }

    private record LiveServer(RunningServer server, WalCapture capture) implements Server {
        @Override
        public String warning() {
            return server.call(connection -> String.join("", Sql.column(connection, WARNINGS)));
        }

        @Override
        public List<Map.Entry<String, Long>> positions() {
            return server.call(connection ->
                    Jdbc.query(connection, row -> Map.entry(row.getString(1), row.getLong(2)), POSITIONS));
        }

        @Override
        public List<SlotImage> readTable() {
            return server.call(SlotTable::read);
        }

        @Override
        public void writeTable(List<SlotImage> slots) {
            server.call(connection -> {
                SlotTable.write(connection, slots);
                return true;
            });
        }

        @Override
        public long recentXid() {
            return Long.parseLong(server.value("SELECT pg_snapshot_xmax(pg_current_snapshot())"));
        }

        @Override
        public void retainCatalogRows(long xid) {
            capture.retainCatalogRows(xid);
        }

        @Override
        public String retainedXid() {
            return server.value(RETAINED);
        }

        @Override
        public void await(Postmaster.Condition condition) throws IOException {
            server.postmaster().await(condition);
        }
    }
}
