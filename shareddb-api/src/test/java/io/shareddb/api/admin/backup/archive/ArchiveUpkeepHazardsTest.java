package io.shareddb.api.admin.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.monitor.ArchiveStatus;
import io.shareddb.cluster.member.Membership;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.log.position.FakeCodec;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the archive while verifications, deletions and recoveries overlap. */
class ArchiveUpkeepHazardsTest {
    private final TargetFixture target;
    private final FakeArchiveHost node;
    private final Backup base;
    private final TaskContext task;

    ArchiveUpkeepHazardsTest(@TempDir Path directory) throws Exception {
        target = new TargetFixture(directory);
        task = new TaskContext(target.newDirectory(), phase -> {});
        node = target.node("original");
        base = target.backUp(node);
        node.stepAfter(0);
        node.commitAndArchive(4);
    }

    @AfterEach
    void closeLogs() {
        target.close();
    }

    @Test
    void repairOfTheOldestCopyKeepsItsLog() throws Exception {
        target.backUp(node);
        node.continuous.target().deleteFile(base); // A verification does this before it uploads the file again.
        node.runFor(11);

        assertThat(target.excerptEnds(1)).contains(1, 2, 3, 4);
    }

    @Test
    void failedVerificationKeepsTheLogWhileTheBackupExists() throws Exception {
        target.backUp(node);
        node.continuous.target().update(base.with(new Backup.Verification("failed", null, "series"), List.of()));
        node.runFor(11);

        assertThat(target.excerptEnds(1)).contains(1, 2, 3, 4);
    }

    @Test
    void damageToAnEmptyExcerptDoesNotHideEarlierDamage() throws Exception {
        node.continuous.archiver().expedite();
        node.stepAfter(1);
        Files.writeString(target.excerptOf(2), "rot");
        Files.writeString(target.logFile(target.store.head(1).last().fileName()), "rot");
        assertThat(node.continuous.verifyLogAfter(base, task)).isPresent();
        node.runFor(70);

        assertThat(node.status().to()).as(node.status().toString()).isNull();
    }

    @Test
    void wrongTimestampWithinAnExcerptIsNoticed() throws Exception {
        String before = target.now().minusSeconds(6).toString();
        target.advanceClock(Duration.ofHours(2));
        node.commit();
        target.advanceClock(Duration.ofHours(-2));
        node.commit();
        String after = target.now().toString();
        node.commitAndArchive(2);

        assertThatThrownBy(() -> resolve(after)).hasMessageContainingAll("is ambiguous", "[4, 6]");
        assertThat(resolve(before)).isEqualTo(3);
    }

    @Test
    void commitWithAClockAheadDoesNotShortenARebuild() throws Exception {
        target.advanceClock(Duration.ofHours(2));
        node.commit();
        target.advanceClock(Duration.ofHours(-2));
        node.stepAfter(5);
        node.commitAndArchive(3);
        ArchiveStatus claim = node.status();
        node.commitAndArchive(1);

        assertThatThrownBy(() -> resolve(String.valueOf(claim.to())))
                .hasMessageContainingAll("is ambiguous", "REBUILD_AT=1:8");
    }

    @Test
    void recoveredCopyOfARunningClusterDoesNotTakeItsArchive() throws Exception {
        FakeArchiveHost copy = target.node("copy");
        copy.membership = new Membership("copy", "shop", node.membership.members(), null, List.of("original"), null);
        for (int i = 0; i < 40; i++) {
            copy.stepAfter(0);
            node.stepAfter(1);
        }

        assertThat(node.problem()).isEmpty();
    }

    @Test
    void verificationDoesNotReviveADeletedBackup() throws Exception {
        target.backUp(node);
        target.delete(base);
        // A verification that began before the deletion records its result.
        assertThatThrownBy(() -> node.continuous.target().update(base)).isInstanceOf(NoSuchFileException.class);
        node.runFor(11);

        assertThat(node.problem()).isEmpty();
    }

    @Test
    void verificationReportsAGapInTheEnginesOwnLog() throws Exception {
        node.loseEngineLog();
        node.commitAndArchive(2);
        assertThat(node.status().to()).isNull();

        assertThat(node.continuous.verifyLogAfter(base, task)).isPresent();
    }

    @Test
    void logThatIsDeletedDuringARoundIsNotClaimed() throws Exception {
        node.commit();
        node.restart();
        node.duringRound = node::compactLog;
        node.stepAfter(1);

        assertThat(node.status().to()).isNull();
    }

    private long resolve(String at) {
        return new RebuildSource(target.store.target().objects(), node.codec, List.of(new FakeCodec()), List.of())
                .resolve(RequestedState.parse(at).orElseThrow(), Optional.empty(), reason -> {})
                .seq();
    }
}
