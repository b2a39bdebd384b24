package io.shareddb.api.admin.backup.archive;

import io.netty.util.concurrent.ImmediateEventExecutor;
import io.shareddb.api.admin.backup.store.BackupCodec;
import io.shareddb.api.admin.backup.store.TestCodecs;
import io.shareddb.api.admin.monitor.ArchiveStatus;
import io.shareddb.api.admin.settings.Configuration;
import io.shareddb.cluster.member.Membership;
import io.shareddb.engine.EngineKind;
import io.shareddb.log.history.Fragment;
import io.shareddb.log.history.HistoryFixture;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.position.FakeCodec;
import io.shareddb.log.position.LogMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A node with an in-memory log and a {@link ContinuousArchive}, whose steps run on the test's thread. */
final class FakeArchiveHost implements ArchiveHost {
    private static final Duration DELAY = Duration.ofSeconds(10);

    final List<String> events = new ArrayList<>();

    /** The argument of each successful call of {@link #startBaseBackup}. */
    final List<Instant> startedBackups = new ArrayList<>();

    BackupCodec codec = TestCodecs.of("");
    Membership membership;
    Optional<String> knownTarget = Optional.empty();
    Configuration configuration = Configuration.NONE;
    boolean leader = true;
    boolean backupRunning;
    boolean readyForBackup = true;
    boolean captureFails;
    Runnable duringRound = () -> {};
    EngineKind engine = EngineKind.of("MariaDB", "10.11.9");
    Duration clockError = Duration.ZERO;
    ContinuousArchive continuous;

    private final TargetFixture target;
    private final HistoryFixture log;
    private String origin = "a";
    private long epoch = 1;
    private long batches;

    FakeArchiveHost(TargetFixture target, Membership membership, Path directory) {
        this.target = target;
        this.membership = membership;
        this.log = new HistoryFixture(directory);
        this.continuous = newArchive();
        log.openEpoch(epoch, "");
    }

    private ContinuousArchive newArchive() {
        return new ContinuousArchive(
                target.store.target().objects(), codec, DELAY, this, ImmediateEventExecutor.INSTANCE);
    }

    /** Simulates a crash and a restart, which keep only the log. */
    void restart() {
        continuous = newArchive();
    }

    /** Advances the clock, and then runs one step of the archiver and one of the maintenance. */
    void stepAfter(int seconds) throws IOException, InterruptedException {
        target.advanceClock(Duration.ofSeconds(seconds));
        continuous.archiver().step(leader);
        continuous.maintain();
        continuous.prune();
    }

    /** Runs one step per second. */
    void runFor(int seconds) throws IOException, InterruptedException {
        for (int i = 0; i < seconds; i++) {
            stepAfter(1);
        }
    }

    /** Commits a transaction one second from now. */
    void commit() {
        target.advanceClock(Duration.ofSeconds(1));
        append(/* first= */ true, /* last= */ true, 1);
    }

    /** Commits a transaction of 5 MB, which needs two excerpts. */
    void commitLarge() {
        for (int i = 1; i <= 20; i++) {
            append(i == 1, i == 20, Fragment.MAX_BYTES);
        }
    }

    private void append(boolean first, boolean last, int bytes) {
        String id = first ? origin + "-" + (history().committed().seq() + 1) : "";
        long millis = first ? target.now().toEpochMilli() : 0;
        log.appendBatch(epoch, ++batches, new Fragment(first, last, id, millis, ByteBuffer.allocate(bytes)));
    }

    /** Commits transactions, and runs a step five seconds after each, when its excerpt is due. */
    void commitAndArchive(int transactions) throws IOException, InterruptedException {
        for (int i = 0; i < transactions; i++) {
            commit();
            stepAfter(5);
        }
    }

    /** Deletes all transactions from the node's log, as retention does. */
    void compactLog() {
        openEpoch(); // Compaction needs a checkpoint, which each new epoch gets.
        history().compact(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    void openEpoch() {
        log.openEpoch(++epoch, position());
        batches = 0;
    }

    /** Puts a gap in the engine's own log before the next transaction. */
    void loseEngineLog() {
        origin = FakeCodec.AFTER_GAP;
    }

    String position() {
        return history().committed().position().text();
    }

    ArchiveStatus status() {
        return continuous.status().orElseThrow();
    }

    String problem() {
        return status().problem();
    }

    @Override
    public boolean isLeader() {
        return leader;
    }

    @Override
    public Optional<String> knownTarget() {
        return knownTarget;
    }

    @Override
    public Configuration configuration() {
        return configuration;
    }

    @Override
    public Membership membership() {
        return membership;
    }

    @Override
    public LogHistory history() {
        return log.history;
    }

    @Override
    public LogMark.Relation relationTo(LogMark mark) throws InterruptedException {
        return history().relationTo(mark);
    }

    @Override
    public long millis() {
        return target.now().plus(clockError).toEpochMilli();
    }

    @Override
    public long nanoTime() {
        return target.nanoTime();
    }

    @Override
    public void sleep(Duration duration) {}

    @Override
    public Optional<EngineKind> engineKind() {
        return Optional.of(engine);
    }

    @Override
    public void awaitCaptured() {
        duringRound.run();
        if (captureFails) {
            throw new IllegalStateException("the log lags behind the engine");
        }
    }

    @Override
    public boolean isBackupRunning() {
        return backupRunning;
    }

    @Override
    public boolean startBaseBackup(Instant neededSince) {
        if (readyForBackup) {
            startedBackups.add(neededSince);
        }
        return readyForBackup;
    }

    @Override
    public void recordEvent(String level, String text, String detail) {
        events.add(level + ": " + text + ". " + detail);
    }
}
