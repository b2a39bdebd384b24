package io.shareddb.api.admin.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.ImmediateEventExecutor;
import io.shareddb.api.admin.backup.archive.SimulatedHistory.Commit;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.BackupCodec;
import io.shareddb.api.admin.backup.store.ObjectStore;
import io.shareddb.api.admin.backup.store.TestCodecs;
import io.shareddb.api.admin.monitor.ArchiveStatus;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.RebuildPoint;
import io.shareddb.engine.spi.EngineInstallation;
import io.shareddb.log.NodeId;
import io.shareddb.log.history.CommitPoint;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.history.TransactionCursor;
import io.shareddb.log.position.FakeCodec;
import io.shareddb.log.position.LogMark;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One seeded schedule of the real archiver, gate, retention and rebuild, on one thread and a manual clock. Requests to
 * the target fail and hang. The target loses objects, is unmounted and is rolled back. The cluster changes its leader
 * and its key, drops its log, returns to old disks, and is replaced. A request hangs by running the rest of the
 * simulation, so every other event can happen between two requests. In half of the schedules, the wall clock steps
 * in both directions, and a rebuild may then refuse a time.
 *
 * <ol>
 *   <li>A rebuild fails, or gives a state that one history has had.
 *   <li>The current key alone rebuilds every moment that the status claims. After damage from outside, the status has
 *       the time of its next confirmation to withdraw the claim.
 *   <li>A status without a problem covers every commit that is older than the delay.
 *   <li>After the faults end, and an administrator has followed the status's advice, the range reaches the present.
 * </ol>
 */
final class ArchiveSimulation implements AutoCloseable {
    private static final Duration DELAY = Duration.ofSeconds(10);
    private static final int TICK_MILLIS = 2500;
    private static final int EVENTS = 40;
    private static final long CLOCK_STEP_MILLIS = Duration.ofHours(17).toMillis();
    private static final int ROUND_SECONDS = 25;
    private static final int LISTING_SECONDS = 75;
    // The codecs are shared, because they derive their keys slowly.
    private static final BackupCodec PLAIN = TestCodecs.of("");
    private static final BackupCodec OLD_KEY = TestCodecs.of("old");
    private static final BackupCodec BOTH_KEYS = TestCodecs.of("new", "old");
    private static final BackupCodec NEW_KEY = TestCodecs.of("new");

    final StringBuilder trace = new StringBuilder();
    final SimulatedObjects objects = new SimulatedObjects();
    int rebuiltClaims;

    private final Random random;
    private final Path directory;
    private final List<SimulatedHistory> histories = new ArrayList<>();
    private final Set<Work> running = new HashSet<>();
    private final List<Node> nodes = new ArrayList<>();
    private BackupCodec codec;
    private Node leader;
    private long now = Duration.ofDays(100).toMillis();
    private final boolean clockSteps;
    private long clockError;
    private long trustedFrom;
    private long outageEnd;
    private int faultsPerMille;
    private boolean hanging;
    private int counter;

    /** The code of one simulated thread. */
    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    ArchiveSimulation(long seed, Path directory) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.directory = directory;
        this.clockSteps = seed % 2 == 0;
        this.codec = random.nextInt(6) == 0 ? OLD_KEY : PLAIN;
        this.faultsPerMille = random.nextInt(3) * 4;
        this.leader = new Node(newCluster(null));
        nodes.add(leader);
    }

    void run() {
        for (int i = 0; i < EVENTS; i++) {
            causeEvent();
            runFor(random.nextInt(6) == 0 ? 40 : random.nextInt(8));
            if (random.nextInt(3) == 0) {
                checkClaim();
            }
        }
        faultsPerMille = 0;
        clockError = clockSteps ? 3 * CLOCK_STEP_MILLIS : 0; // No timestamp remains in the future.
        leader.history.finish();
        objects.setMounted(true);
        checkAnyRebuild();
        restart(leader.history);
        runFor(LISTING_SECONDS + 60);
        if (leader.archive
                .status()
                .filter(status -> status.problem().matches(".*(BACKUP_TARGET|owner.json).*"))
                .isPresent()) {
            objects.clear();
            restart(leader.history);
            runFor(LISTING_SECONDS);
        }
        assertThat(leader.archive.status().map(ArchiveStatus::toSeq))
                .as("the final status %s", leader.archive.status())
                .contains(String.valueOf(leader.history.commits.size()));
        checkClaim();
    }

    private void causeEvent() {
        SimulatedHistory history = leader.history;
        switch (random.nextInt(48)) {
            case 0, 1, 2, 3, 4 -> cause("backup", leader::backUp);
            case 5, 6 -> cause("failover", this::failOver);
            case 7 -> cause("restart", () -> restart(history));
            case 8 ->
                cause("log retention", () -> {
                    history.openEpoch();
                    history.log.history.compact(Long.MAX_VALUE, Long.MAX_VALUE);
                });
            case 9 ->
                cause("old disks", () -> {
                    histories.add(history.onOldDisks(random.nextInt(6), newDirectory()));
                    restart(histories.get(histories.size() - 1));
                });
            case 10 ->
                cause(
                        "new cluster",
                        () -> restart(
                                newCluster(new RebuildPoint(history.membership.clusterId(), 1, 0, new LogMark(0, 0)))));
            case 11, 12 ->
                cause("new key", () -> {
                    codec = codec == PLAIN ? PLAIN : BOTH_KEYS;
                    failOver();
                });
            case 13 -> cause("outage", () -> outageEnd = now + random.nextInt(40_000));
            case 14, 15 -> cause("snapshot", objects::takeSnapshot);
            case 16 -> damage("rollback", LISTING_SECONDS, objects::rollBack);
            case 17 -> damage("unmount", ROUND_SECONDS, () -> objects.setMounted(false));
            case 18, 19, 20, 21 -> damage("mount", ROUND_SECONDS, () -> objects.setMounted(true));
            case 22 -> damage("loss", LISTING_SECONDS, () -> trace.append(objects.loseOne(random)));
            case 23, 24, 25 -> cause("backup retention", () -> attempt(leader::deleteBackup));
            case 31 ->
                cause(
                        "a day",
                        () -> now += running.isEmpty() ? Duration.ofDays(1).toMillis() : 0);
            case 32, 33, 34 ->
                cause("clock step", () -> {
                    clockError = clockSteps ? random.nextInt(-2, 3) * CLOCK_STEP_MILLIS : 0;
                    trace.append(clockError);
                });
            case 26, 27 -> cause("drill", this::checkAnyRebuild);
            case 28, 29, 30 ->
                cause("slow commit", () -> {
                    history.begin(new Commit("t" + ++counter, ++now, now + clockError));
                    runFor(random.nextInt(6));
                    history.finish();
                });
            default -> cause("commit", () -> commit(history));
        }
    }

    private void cause(String event, Runnable action) {
        trace.append('\n').append(now).append(' ').append(event).append(' ');
        action.run();
    }

    private void damage(String event, int noticeSeconds, Runnable action) {
        String before = objects.toString();
        cause(event, action);
        if (!event.endsWith("mount") || !before.equals(objects.toString())) {
            distrustFor(noticeSeconds);
        }
    }

    private void distrustFor(int seconds) {
        trustedFrom = Math.max(trustedFrom, now + seconds * 1000L);
    }

    private void commit(SimulatedHistory history) {
        history.begin(new Commit("t" + ++counter, ++now, now + clockError));
        history.finish();
    }

    private SimulatedHistory newCluster(@Nullable RebuildPoint origin) {
        Member member = new Member(new NodeId("n1"), "node1", "127.0.0.1", 3307, 7071, 8008);
        SimulatedHistory history = new SimulatedHistory(
                new Membership("c" + histories.size(), "shop", List.of(member), null, List.of(), origin),
                newDirectory());
        histories.add(history);
        history.openEpoch();
        return history;
    }

    private Path newDirectory() {
        return directory.resolve(String.valueOf(++counter));
    }

    /** Replaces all processes. A request that hangs may still arrive. */
    private void restart(SimulatedHistory history) {
        nodes.clear();
        if (random.nextBoolean()) { // A snapshot of the memory would keep the epoch.
            history.openEpoch();
        }
        leader = new Node(history);
        nodes.add(leader);
    }

    private void failOver() {
        leader.history.openEpoch();
        leader = new Node(leader.history);
        nodes.add(leader);
    }

    private void runFor(int seconds) {
        for (long end = now + seconds * 1000L; now < end; ) {
            now += TICK_MILLIS;
            List<Work> threads = new ArrayList<>();
            nodes.forEach(node -> threads.addAll(node.threads));
            Collections.shuffle(threads, random);
            threads.forEach(this::attempt);
            leader.archive
                    .status()
                    .filter(status -> status.problem().isEmpty())
                    .ifPresent(status -> assertThat(Long.parseLong(status.toSeq()))
                            .as("the promise of %s", status)
                            .isGreaterThanOrEqualTo(leader.history.seqAt(now - DELAY.toMillis() - 1)));
        }
    }

    private void attempt(Work thread) {
        if (running.add(thread)) {
            try {
                thread.run();
            } catch (IOException | UncheckedIOException e) {
                trace.append('!');
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            } finally {
                running.remove(thread);
            }
        }
    }

    private void cross(Node node) throws IOException {
        if (!nodes.contains(node) || now < outageEnd || random.nextInt(1000) < faultsPerMille) {
            throw new IOException("the request failed");
        }
        if (!hanging && random.nextInt(1000) < faultsPerMille) {
            cause("hang", () -> hang(node));
        }
    }

    private void hang(Node node) {
        long start = now;
        hanging = true;
        for (int i = random.nextInt(4); i >= 0; i--) {
            causeEvent();
            runFor(random.nextInt(12));
        }
        if (trustedFrom <= start) {
            checkClaim();
        }
        hanging = false;
        // A late answer postpones the discovery of damage, and a former leader's late write is damage.
        cause(
                "end of the hang",
                () -> distrustFor(trustedFrom > start ? LISTING_SECONDS : node == leader ? 0 : ROUND_SECONDS));
    }

    private void checkClaim() {
        ArchiveStatus status = leader.archive.status().orElse(null);
        if (status == null || status.from() == null || now < trustedFrom) {
            return;
        }
        trace.append(status);
        SimulatedHistory history = leader.history;
        BackupCodec key = codec == BOTH_KEYS ? NEW_KEY : codec;
        long from = Instant.parse(status.from()).toEpochMilli();
        long to = Instant.parse(status.to()).toEpochMilli();
        long toSeq = Long.parseLong(status.toSeq());
        long millis = List.of(from, to, random.nextLong(from, to + 1)).get(random.nextInt(3));
        long seq = random.nextLong(Long.parseLong(status.fromSeq()), toSeq + 1);
        switch (random.nextInt(3)) {
            case 0 -> checkTime(millis, status, key);
            case 1 ->
                assertThat(rebuild(new RequestedState.AtSeq(Optional.empty(), seq), key))
                        .isEqualTo(history.dataAt(seq));
            default -> assertThat(rebuild(new RequestedState.Latest(), key)).startsWith(history.dataAt(toSeq));
        }
        rebuiltClaims++;
    }

    private void checkTime(long millis, ArchiveStatus status, BackupCodec key) {
        SimulatedHistory history = leader.history;
        RequestedState at = new RequestedState.AtTime(Instant.ofEpochMilli(millis));
        if (!clockSteps) {
            assertThat(rebuild(at, key)).as("the data at %d", millis).isEqualTo(history.dataAt(history.seqAt(millis)));
            return;
        }
        try {
            String data = rebuild(at, key);
            for (Commit commit :
                    history.commits.subList(Integer.parseInt(status.fromSeq()), Integer.parseInt(status.toSeq()))) {
                assertThat(data.contains(commit.text() + ";"))
                        .as("%s is in the data at %d", commit, millis)
                        .isEqualTo(commit.timestamp() <= millis);
            }
        } catch (RebuildException e) {
            assertThat(e).hasMessageContaining("ambiguous");
        }
    }

    private void checkAnyRebuild() {
        try {
            trace.append(rebuild(new RequestedState.Latest(), codec));
        } catch (RebuildException e) {
            trace.append("refused");
        }
    }

    /** Runs a rebuild, in which one request fails, and returns its data. */
    private String rebuild(RequestedState at, BackupCodec key) {
        AtomicInteger untilFailure = new AtomicInteger(random.nextInt(200));
        ObjectStore store = objects.through(() -> {
            if (untilFailure.decrementAndGet() == 0) {
                throw new IOException("the request failed");
            }
        });
        RebuildSource source = new RebuildSource(store, key, List.of(new FakeCodec()), List.of(), Duration.ZERO);
        StringBuilder data = new StringBuilder();
        try {
            new Rebuild(source, source.resolve(at, Optional.empty(), reason -> {}), newDirectory(), progress -> {})
                    .run(seed -> data.append(install(seed)));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        assertThat(histories)
                .withFailMessage("the rebuild mixed histories: %s", data)
                .anyMatch(history -> history.dataAt(Long.MAX_VALUE).startsWith(data.toString()));
        return data.toString();
    }

    private static String install(EngineInstallation.Seed seed) throws IOException, InterruptedException {
        StringBuilder data = new StringBuilder(new String(seed.backup().readAllBytes(), StandardCharsets.UTF_8));
        if (seed.replay().isPresent()) {
            long seq = data.chars().filter(character -> character == ';').count();
            try (TransactionCursor cursor = seed.replay().get().history().read(seq + 1)) {
                for (; seq < seed.replay().get().toSeq(); seq++) {
                    Objects.requireNonNull(cursor.next(Duration.ZERO))
                            .events()
                            .forEachRemaining(events -> data.append(StandardCharsets.UTF_8.decode(events)));
                }
            }
        }
        return data.toString();
    }

    @Override
    public void close() {
        histories.forEach(history -> history.log.history.close());
    }

    /** One process, with the threads that access the target. */
    private final class Node implements ArchiveHost {
        final SimulatedHistory history;
        final BackupCodec key = codec;
        final Deque<FakeBackup> uploads = new ArrayDeque<>();
        final ContinuousArchive archive;
        final List<Work> threads;

        Node(SimulatedHistory history) {
            this.history = history;
            this.archive = new ContinuousArchive(
                    objects.through(() -> cross(this)), key, DELAY, this, ImmediateEventExecutor.INSTANCE);
            this.threads =
                    List.of(() -> archive.archiver().step(isLeader()), archive::maintain, archive::prune, this::upload);
        }

        void backUp() {
            CommitPoint state = history().committed();
            if (faultsPerMille > 0 && random.nextBoolean()) {
                commit(history);
            }
            attempt(() ->
                    uploads.add(FakeBackup.of(++counter, ".files", this, state, key, history.dataAt(state.seq()))));
        }

        private void upload() throws IOException {
            if (!uploads.isEmpty()) {
                uploads.element().upload(archive.target(), directory);
                uploads.remove();
            }
        }

        void deleteBackup() throws IOException {
            Optional<ContinuousArchive.Protection> protection = archive.protection();
            List<Backup> listed = archive.target().list();
            for (Backup backup : listed) {
                if (protection.filter(known -> known.canSpare(backup, listed)).isPresent() && random.nextBoolean()) {
                    distrustFor(ROUND_SECONDS);
                    archive.target().delete(backup);
                }
            }
        }

        @Override
        public boolean isLeader() {
            return leader == this;
        }

        @Override
        public Membership membership() {
            return history.membership;
        }

        @Override
        public LogHistory history() {
            return history.log.history;
        }

        @Override
        public LogMark.Relation relationTo(LogMark mark) throws InterruptedException {
            return history().relationTo(mark);
        }

        @Override
        public long millis() {
            return now + clockError;
        }

        @Override
        public long nanoTime() {
            return now * 1_000_000;
        }

        @Override
        public void sleep(Duration duration) {
            throw new UncheckedIOException(new IOException("the simulation retries at the next tick"));
        }

        @Override
        public void awaitCaptured() {}

        @Override
        public boolean isBackupRunning() {
            return false;
        }

        @Override
        public boolean startBaseBackup(Instant neededSince) {
            boolean ready = uploads.isEmpty();
            if (ready) {
                backUp();
            }
            return ready;
        }

        @Override
        public void recordEvent(String level, String text, String detail) {
            trace.append(text);
        }
    }
}
