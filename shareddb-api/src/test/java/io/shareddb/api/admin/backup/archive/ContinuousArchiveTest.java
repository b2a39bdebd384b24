package io.shareddb.api.admin.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.monitor.ArchiveStatus;
import io.shareddb.engine.backup.TaskContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the reported range, the start of backups and the deletion of the archived log. */
class ContinuousArchiveTest {
    private final TargetFixture target;
    private final FakeArchiveHost node;
    private final Backup base;

    ContinuousArchiveTest(@TempDir Path directory) throws Exception {
        target = new TargetFixture(directory);
        node = target.node("original");
        base = target.backUp(node);
        node.stepAfter(0);
        node.commitAndArchive(2);
    }

    @AfterEach
    void closeLogs() {
        target.close();
    }

    @Test
    void rangeAndLogStartAtTheOldestBackup() throws Exception {
        Backup second = target.backUp(node);
        node.commitAndArchive(1);
        target.backUp(node);
        stepToNextInventory();
        assertThat(target.excerptEnds(1)).containsExactly(0, 1, 2, 3);
        assertProtected(base, 3, 0);

        target.delete(base);
        stepToNextInventory();
        assertThat(target.excerptEnds(1))
                .as("a replay may read the backup's last transaction")
                .containsExactly(2, 3);
        assertProtected(second, 3, 0);
        assertThat(node.startedBackups).isEmpty();
    }

    @Test
    void allPartsOfTheBackupsLastTransactionAreKept() throws Exception {
        node.commitLarge();
        node.runFor(10);
        assertThat(target.excerptEnds(1)).containsExactly(0, 1, 2, 2, 3);

        replaceBase();
        stepToNextInventory();
        assertThat(target.excerptEnds(1)).containsExactly(2, 3);
    }

    @Test
    void logIsKeptUntilARunningBackupEnds() throws Exception {
        replaceBase();
        node.backupRunning = true;
        stepToNextInventory();
        assertThat(target.excerptEnds(1)).containsExactly(0, 1, 2);

        node.backupRunning = false;
        node.stepAfter(0);
        assertThat(target.excerptEnds(1)).containsExactly(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {".json", ".snapshot"})
    void logIsKeptForADamagedBackup(String suffix) throws Exception {
        target.backUp(node);
        Files.writeString(target.root.resolve(base.id() + suffix), "{");
        stepToNextInventory();

        assertThat(target.excerptEnds(1)).containsExactly(0, 1, 2);
        assertThat(node.problem()).contains(base.id() + suffix, "so no old log is deleted");
    }

    @Test
    void deposedLeaderDeletesNothingEvenBeforeItsArchiverNotices() throws Exception {
        replaceBase();
        node.leader = false;
        target.advanceClock(Duration.ofMinutes(2));
        node.continuous.maintain();
        node.continuous.prune();

        assertThat(node.status().fromSeq()).isEqualTo("2");
        assertThat(target.excerptEnds(1)).containsExactly(0, 1, 2);
    }

    @Test
    void supersededClusterDeletesNothing() throws Exception {
        replaceBase();
        target.rebuiltNode("rebuilt", "original").runFor(31);
        stepToNextInventory();

        assertThat(target.excerptEnds(1)).containsExactly(0, 1, 2);
    }

    @Test
    void rebuiltClusterDeletesTheFormerLogWithItsLastBackup() throws Exception {
        Map<Path, String> before = target.files();
        FakeArchiveHost rebuilt = target.rebuiltNode("rebuilt", "original");
        rebuilt.runFor(31);
        assertThat(rebuilt.startedBackups).hasSize(1);
        rebuilt.commitAndArchive(2);
        target.backUp(rebuilt);
        rebuilt.stepAfter(3);

        assertThat(target.excerptEnds(2)).containsExactly(2);
        assertThat(target.files()).containsAllEntriesOf(before);

        assertThat(rebuilt.continuous.protection().orElseThrow().clusters()).containsExactly("rebuilt");
        rebuilt.stepAfter(86_400);
        assertThat(rebuilt.continuous.protection().orElseThrow().clusters()).contains("original");
        target.delete(base);
        rebuilt.stepAfter(10);
        assertThat(target.excerptEnds(1)).isEmpty();
    }

    @Test
    void dumpsAndFailedBackupsNeitherProtectTheClusterNorReleaseTheLog() throws Exception {
        target.backUp(node, ".sql");
        target.unguarded(node.codec)
                .update(target.backUp(node).with(new Backup.Verification("failed", null, null), List.of()));
        target.delete(base);
        stepToNextInventory();

        assertThat(target.excerptEnds(1)).containsExactly(0, 1, 2);
        assertThat(node.problem()).contains("cannot be rebuilt until its first backup");
        assertThat(node.startedBackups).hasSize(1);
    }

    @Test
    void targetNeedsAVerificationWhileNoBackupThatLeadsToThePresentHasPassedOne() throws Exception {
        Backup second = target.backUp(node);
        stepToNextInventory();
        assertThat(node.continuous.unverifiedBase()).map(Backup::id).hasValue(second.id());

        node.continuous.target().update(base.with(new Backup.Verification("ok", null, null), List.of()));
        stepToNextInventory();
        assertThat(node.continuous.unverifiedBase()).isEmpty();

        target.delete(base);
        stepToNextInventory();
        assertThat(node.continuous.unverifiedBase()).map(Backup::id).hasValue(second.id());

        node.continuous.target().update(second.with(new Backup.Verification("failed", null, null), List.of()));
        stepToNextInventory();
        assertThat(node.continuous.unverifiedBase()).isEmpty();
        assertThat(node.problem()).contains(second.id() + " failed its verification");
    }

    @Test
    void newTargetGetsABackupOfItsOwn() throws Exception {
        target.unmount();
        Files.createDirectory(target.root);
        node.restart();
        node.stepAfter(0);
        assertThat(node.startedBackups)
                .as("a backup from before the restart does not count")
                .containsExactly(target.now());

        Backup own = target.backUp(node);
        node.stepAfter(10);
        assertProtected(own, 2, 0);
    }

    @Test
    void backupStartsOnceANodeIsReadyAndNoOtherBackupRuns() throws Exception {
        target.delete(base);
        node.backupRunning = true;
        stepToNextInventory();
        node.backupRunning = false;
        node.readyForBackup = false;
        node.stepAfter(3);
        assertThat(node.startedBackups).isEmpty();

        node.readyForBackup = true;
        node.stepAfter(3);
        assertThat(node.startedBackups).hasSize(1);
    }

    @Test
    void delayBetweenFailedBackupsDoublesUpToHalfAnHour() throws Exception {
        target.delete(base);
        stepToNextInventory();

        for (int seconds : List.of(10, 20, 40, 80, 160, 320, 640, 1280, 1800, 1800)) {
            node.startedBackups.clear();
            node.stepAfter(seconds - 3);
            assertThat(node.startedBackups).isEmpty();
            node.stepAfter(3);
            assertThat(node.startedBackups).hasSize(1);
        }
    }

    @Test
    void shortOutageIsReportedAndLeavesNoGap() throws Exception {
        target.unmount();
        node.commitAndArchive(1);
        assertThat(node.problem()).contains("is not a directory");
        assertThat(node.status().toSeq()).isNull();

        target.mount();
        node.stepAfter(3);
        assertProtected(base, 3, 0);
        assertThat(node.events).isEmpty();
    }

    @Test
    void outageBeyondRetentionLeavesAReportedGapAndStartsABackup() throws Exception {
        target.unmount();
        node.commitAndArchive(1);
        node.compactLog();
        target.mount();
        node.commitAndArchive(1);
        node.runFor(35);
        assertThat(node.events)
                .singleElement()
                .asString()
                .startsWith("error: The archive has a gap. A part of the log was ");
        assertThat(node.problem()).contains("the archive has a gap");
        assertThat(node.status().toSeq()).isNull();
        assertThat(node.startedBackups).hasSize(1);

        Backup afterGap = target.backUp(node);
        stepToNextInventory();
        assertProtected(afterGap, 4, 1);
        assertThat(target.excerptEnds(1)).containsExactly(0, 1, 2);

        target.delete(base);
        stepToNextInventory();
        assertProtected(afterGap, 4, 0);
        assertThat(target.excerptEnds(1)).isEmpty();
        assertThat(target.excerptEnds(2)).containsExactly(4);
    }

    @Test
    void lostExcerptIsNoticedAfterAMinute() throws Exception {
        Files.delete(target.excerptOf(1));
        node.stepAfter(60);

        assertThat(node.problem()).contains("the archive has a gap");
        assertThat(node.startedBackups).hasSize(1);
    }

    @Test
    void gapInTheEnginesOwnLogStartsABackup() throws Exception {
        node.loseEngineLog();
        node.commitAndArchive(1);

        assertThat(node.status().toSeq()).isNull();
        assertThat(node.startedBackups).hasSize(1);
    }

    @Test
    void rangeDoesNotGrowWhileTheLogLagsBehindTheEngine() throws Exception {
        Instant complete = target.now();
        node.captureFails = true;
        node.stepAfter(10);
        assertThat(node.problem()).isEmpty();

        node.stepAfter(1);
        assertThat(node.problem()).isEqualTo("the archive is more than 10 s behind");
        assertThat(node.status().to()).isEqualTo(complete.toString());
    }

    @Test
    void verificationReadsTheLogAndTheStatusDropsADamagedExcerpt() throws Exception {
        TaskContext task = new TaskContext(target.newDirectory(), phase -> {});
        assertThat(node.continuous.verifyLogAfter(base, task)).isEmpty();
        Files.writeString(target.excerptOf(2), "damage");

        assertThat(node.continuous.verifyLogAfter(base, task).orElseThrow())
                .contains(target.excerptOf(2) + " is damaged");
        stepToNextInventory();
        assertThat(node.status().to()).isNull();
        assertThat(node.startedBackups).hasSize(1);

        Backup replacement = target.backUp(node);
        stepToNextInventory();
        assertProtected(replacement, 2, 1);
        assertThat(node.continuous.verifyLogAfter(replacement, task)).isEmpty();
    }

    @Test
    void targetThatHangsIsReportedAfterTheDelayAndLosesItsClaimLater() {
        node.commit();
        target.advanceClock(Duration.ofSeconds(10));
        assertThat(node.problem()).isEqualTo("the archive is more than 10 s behind");
        target.advanceClock(Duration.ofMinutes(2));
        assertThat(node.status().to()).isNull();
        assertThat(node.continuous.protection()).isEmpty();
    }

    private void replaceBase() throws IOException {
        target.backUp(node);
        target.delete(base);
    }

    private void stepToNextInventory() throws Exception {
        node.stepAfter(61);
    }

    private void assertProtected(Backup from, long toSeq, int gaps) {
        assertThat(node.status())
                .isEqualTo(new ArchiveStatus(
                        target.root + "/",
                        from.at(),
                        from.seq(),
                        target.now().toString(),
                        String.valueOf(toSeq),
                        gaps,
                        ""));
    }
}
