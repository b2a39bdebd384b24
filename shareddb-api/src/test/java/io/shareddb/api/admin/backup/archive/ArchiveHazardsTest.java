package io.shareddb.api.admin.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.BackupCodec;
import io.shareddb.api.admin.backup.store.TestCodecs;
import io.shareddb.cluster.member.RebuildPoint;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.log.position.FakeCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the archive with cloned disks, wrong clocks, retired keys and missing mounts. */
class ArchiveHazardsTest {
    private final TargetFixture target;
    private final FakeArchiveHost node;
    private final Backup base;
    private final TaskContext task;

    ArchiveHazardsTest(@TempDir Path directory) throws Exception {
        target = new TargetFixture(directory);
        task = new TaskContext(target.newDirectory(), phase -> {});
        node = target.node("original");
        node.codec = TestCodecs.of("old");
        node.restart();
        base = target.backUp(node);
        node.stepAfter(0);
        node.commitAndArchive(2);
    }

    @AfterEach
    void closeLogs() {
        target.close();
    }

    @Test
    void cloneThatHasSeenTheOriginalWriteNeverTakesItsArchive() throws Exception {
        FakeArchiveHost clone = withKey(target.node("original"));
        clone.commitAndArchive(5);
        assertThat(clone.problem()).contains("old disks");
        clone.compactLog();
        runBoth(clone, 40);
        clone.runFor(35); // The original is down for maintenance.
        node.commitAndArchive(1);

        assertThat(node.problem()).isEmpty();
    }

    @Test
    void clockThatWasAheadLeavesNoClaimOnTheFuture() throws Exception {
        runWithClockAhead();
        node.commit(); // This transaction is lost with the cluster.

        assertThatThrownBy(() -> resolve(target.now().toString())).hasMessageContaining("the archive ends before");
    }

    @Test
    void clockThatWasAheadDoesNotHideADelay() throws Exception {
        runWithClockAhead();
        node.commit();
        target.advanceClock(Duration.ofSeconds(60));

        assertThat(node.problem()).as(node.status().toString()).contains("behind");
    }

    @Test
    void clockThatWasAheadDoesNotLetADrillTakeTheArchive() throws Exception {
        runWithClockAhead();
        runBoth(withKey(target.rebuiltNode("drill", "original")), 50);

        assertThat(node.problem()).isEmpty();
    }

    @Test
    void lostHeadIsReplacedAfterAChangeOfKey() throws Exception {
        rotateKey();
        Files.delete(target.logFile("head.json"));
        node.commitAndArchive(3);

        assertThat(node.problem()).isEmpty();
    }

    @Test
    void backupIsRebuiltWithoutAHeadAfterAChangeOfKey() throws Exception {
        Backup backup = rotateKey();
        Files.delete(target.logFile("head.json"));

        assertThat(resolve(backup.id()).seq()).isEqualTo(backup.lastSeq());
    }

    @Test
    void leaderWithTheRetiredKeyDoesNotLockOutTheCurrentKey() throws Exception {
        rotateKey();
        restartWith(TestCodecs.of("old"));
        restartWith(TestCodecs.of("new"));

        assertThat(node.problem()).isEmpty();
    }

    @Test
    void verificationRefusesALongerBackupOfAnotherHistory() throws Exception {
        FakeArchiveHost other = withKey(target.node("original"));
        other.commitAndArchive(5);
        Backup foreign = target.backUp(other);
        node.runFor(30);

        assertThat(node.continuous.verifyLogAfter(foreign, task)).isPresent();
    }

    @Test
    void verificationReadsTheLogOfAnEarlierGeneration() throws Exception {
        target.unmount();
        node.commitAndArchive(1);
        node.compactLog();
        target.mount();
        node.runFor(40);
        assertThat(resolve("1:2").seq()).isEqualTo(2);

        assertThat(node.continuous.verifyLogAfter(base, task)).isEmpty();
    }

    @Test
    void shortUnmountDuringAVerificationCondemnsNoExcerpt() throws Exception {
        TaskContext unmounting = new TaskContext(target.newDirectory(), phase -> {
            if (phase.endsWith(" 1")) {
                target.unmount();
                Files.createDirectory(target.root);
            }
        });
        assertThatThrownBy(() -> node.continuous.verifyLogAfter(base, unmounting))
                .hasMessageContaining("is missing");
        Files.delete(target.root);
        target.mount();

        assertThat(node.continuous.verifyLogAfter(base, task)).isEmpty();
    }

    @Test
    void upgradeOfTheEngineStartsABackup() throws Exception {
        node.engine = EngineKind.of("MariaDB", "11.4.5");
        restartWith(node.codec);

        assertThat(node.status().to()).isNull();
        assertThat(node.startedBackups).hasSize(1);
    }

    private void runWithClockAhead() throws Exception {
        node.clockError = Duration.ofHours(2);
        node.stepAfter(10);
        node.clockError = Duration.ZERO;
        node.commitAndArchive(2);
    }

    private void runBoth(FakeArchiveHost other, int seconds) throws Exception {
        for (int i = 0; i < seconds; i++) {
            node.stepAfter(1);
            other.stepAfter(0);
        }
    }

    private FakeArchiveHost withKey(FakeArchiveHost other) {
        other.codec = node.codec;
        other.restart();
        return other;
    }

    private Backup rotateKey() throws Exception {
        restartWith(TestCodecs.of("new", "old"));
        Backup backup = target.backUp(node);
        target.delete(base);
        restartWith(TestCodecs.of("new"));
        assertThat(node.problem()).isEmpty();
        return backup;
    }

    private void restartWith(BackupCodec codec) throws IOException, InterruptedException {
        node.codec = codec;
        node.restart();
        node.commitAndArchive(1);
    }

    private RebuildPoint resolve(String at) {
        return new RebuildSource(target.store.target().objects(), node.codec, List.of(new FakeCodec()), List.of())
                .resolve(RequestedState.parse(at).orElseThrow(), Optional.empty(), reason -> {});
    }
}
