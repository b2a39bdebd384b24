package io.shareddb.api.admin.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.member.FileStateStore;
import io.shareddb.cluster.member.RecoveryPlan.Fork;
import io.shareddb.log.Position;
import io.shareddb.log.history.CommitPoint;
import io.shareddb.log.position.FakeCodec;
import io.shareddb.log.position.WriteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoveryCheckTest {
    private final TargetFixture target;
    private final FakeArchiveHost leader;
    private final FileStateStore survivor;

    RecoveryCheckTest(@TempDir Path directory) throws Exception {
        target = new TargetFixture(directory);
        survivor = new FileStateStore(target.newDirectory());
        leader = target.node("original");
        leader.commitAndArchive(1);
    }

    @AfterEach
    void closeLogs() {
        target.close();
    }

    @Test
    void survivorMustHaveEveryArchivedCommit() throws Exception {
        Fork behind = present();
        leader.commitAndArchive(2);
        assertThat(check(behind)).contains("up to transaction 3", "rebuild", "--ignore-archive");
        assertThat(check(present())).isEmpty();

        leader.commit();
        assertThat(check(present())).isEmpty();
    }

    @Test
    void restartedSurvivorNeedNotKnowThatItsEntriesAreCommitted() {
        assertThat(check(new Fork(present().end(), 0L, 0))).isEmpty();
    }

    @Test
    void entriesOfADeposedLeaderDoNotCount() throws Exception {
        Fork before = present();
        leader.openEpoch();
        leader.stepAfter(5);
        assertThat(check(before)).isEmpty();

        leader.commitAndArchive(1);
        assertThat(check(new Fork(new Position(1, 100), 50L, before.lastCommitMillis())))
                .contains("up to transaction 2");
    }

    @Test
    void excerptsAndBackupsAfterTheHeadCount() throws Exception {
        Fork behind = present();
        byte[] head = Files.readAllBytes(target.logFile(ArchiveStore.HEAD));
        leader.commitAndArchive(2);
        Files.write(target.logFile(ArchiveStore.HEAD), head);
        assertThat(check(behind)).contains("up to transaction 3");

        Fork archived = present();
        leader.commit();
        target.backUp(leader);
        assertThat(check(archived)).contains("up to transaction 4");
    }

    @Test
    void engineThatReplicatesByItselfIsJudgedByNeitherItsLogNorAClock() {
        Fork log = present();
        WriteOrder archived = leader.history().committed().position().writeOrder();
        WriteOrder earlier = new WriteOrder(archived.term(), archived.counter() - 1);
        assertThat(check(new Fork(Position.START, null, log.lastCommitMillis() - 1, archived)))
                .isEmpty();
        assertThat(check(new Fork(log.end(), null, log.lastCommitMillis() + 1, earlier)))
                .contains("has newer commits");
    }

    @Test
    void missingEmptyOrForeignTargetProvesNothing() throws Exception {
        target.unmount();
        assertThat(check(present())).contains("cannot be read", "is not a directory");
        Files.createDirectory(target.root);
        assertThat(check(present())).contains("cannot be read");
        target.node("other").commitAndArchive(1);
        assertThat(check(present())).contains("cannot be read");
    }

    @Test
    void forgottenSettingDoesNotHideTheArchive() {
        RecoveryCheck check = new RecoveryCheck(Optional.empty(), leader.codec, List.of());
        assertThat(check.findObstacle("original", present(), survivor)).isEmpty();

        new KnownTarget("s3://bucket/").write(survivor);
        assertThat(check.findObstacle("original", present(), survivor).orElseThrow())
                .contains("s3://bucket/", "BACKUP_TARGET is not set");
    }

    private Fork present() {
        CommitPoint end = leader.history().committed();
        return new Fork(new Position(end.epoch(), end.logIndex()), end.seq(), end.timestampMillis());
    }

    private String check(Fork kept) {
        return new RecoveryCheck(Optional.of(target.store.target().objects()), leader.codec, List.of(new FakeCodec()))
                .findObstacle("original", kept, survivor)
                .orElse("");
    }
}
