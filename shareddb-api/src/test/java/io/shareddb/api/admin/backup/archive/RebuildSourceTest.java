package io.shareddb.api.admin.backup.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.BackupCodec;
import io.shareddb.api.admin.backup.store.TestCodecs;
import io.shareddb.cluster.member.RebuildPoint;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineKind;
import io.shareddb.log.position.FakeCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the choice of a state and of the objects that lead to it. The archive starts with a backup at 10:00:00, has
 * transactions 1 to 3 at the seconds 1, 7 and 13, and is complete up to second 18.
 */
class RebuildSourceTest {
    private final TargetFixture target;
    private final FakeArchiveHost node;
    private final Backup base;
    private BackupCodec key = TestCodecs.of("");

    RebuildSourceTest(@TempDir Path directory) throws Exception {
        target = new TargetFixture(directory);
        node = target.node("original");
        base = target.backUp(node);
        node.stepAfter(0);
        node.commitAndArchive(3);
    }

    @AfterEach
    void closeLogs() {
        target.close();
    }

    @Test
    void latestAndNumbersSelectThatTransaction() throws Exception {
        assertThat(rebuild("latest")).containsExactly("backup of 0", "log to a-3");
        assertThat(rebuild("2")).containsExactly("backup of 0", "log to a-2");
        assertThat(resolve("1:1")).extracting("cluster", "generation", "seq").containsExactly("original", 1, 1L);
        assertThat(rebuild(base.id())).containsExactly("backup of 0");
        assertRefused("4", "transaction 4 cannot be reached", "REBUILD_AT=1:3");
    }

    @Test
    void timeSelectsTheLastTransactionUpToItsMillisecond() throws Exception {
        assertThat(resolve("2026-12-01T10:00Z").seq()).isZero();
        assertThat(resolve("2026-12-01T10:00:06.999Z").seq()).isEqualTo(1);
        assertThat(resolve("2026-12-01T12:00:07+02:00").seq()).isEqualTo(2);
        assertThat(resolve("2026-12-01T10:00:18Z").seq()).isEqualTo(3);
    }

    @Test
    void timeOutsideTheArchiveIsRefused() throws Exception {
        assertRefused("2026-12-01T10:00:18.001Z", "the archive ends before", "REBUILD_AT=1:3");
        assertRefused("2026-12-01T09:59:59.999Z", "is not part of the archive", "starts at 2026-12-01T10:00:00Z");
    }

    @Test
    void backupThatIsAheadOfTheLogIsTheLatestState() throws Exception {
        node.commit();
        node.clockError = Duration.ofHours(-2); // The clock of the donor does not matter.
        target.backUp(node);

        assertThat(rebuild("latest")).containsExactly("backup of 4");
    }

    @Test
    void lossOfTheNewestExcerptNeverSelectsAnEarlierState() throws Exception {
        Files.delete(target.excerptOf(3));

        assertRefused("latest", "missing", "transaction 2 of 2026-12-01T10:00:07Z", "REBUILD_AT=1:2");
        assertRefused("2026-12-01T10:00:15Z", "the archive ends before", "REBUILD_AT=1:2");
    }

    @Test
    void latestIsRefusedWithoutTheHead() throws Exception {
        Files.delete(target.logFile("head.json"));

        assertRefused("latest", "the end of the archive is unknown", "REBUILD_AT=1:3");
        assertThat(rebuild("1:3")).containsExactly("backup of 0", "log to a-3");
    }

    @Test
    void damagedExcerptIsNamedWithTheLastRecoverablePoint() throws Exception {
        Path excerpt = target.excerptOf(2);
        damage(excerpt);

        assertRefused("1:2", excerpt + " is damaged", "REBUILD_AT=1:1");
        assertRefused("2026-12-01T10:00:05Z", excerpt + " is damaged", "REBUILD_AT=1:1");
        assertThat(rebuild("1:1")).containsExactly("backup of 0", "log to a-1");
    }

    @Test
    void olderBackupReplacesADamagedOne() throws Exception {
        Backup newer = target.backUp(node);
        assertThat(rebuild("latest")).containsExactly("backup of 3");

        damage(target.root.resolve(newer.file()));
        assertThat(rebuild("latest")).containsExactly("backup of 0", "log to a-3");
    }

    @Test
    void statesFromAGapToTheNextBackupAreRefused() throws Exception {
        target.unmount();
        node.commitAndArchive(2); // The transactions are at the seconds 19 and 25.
        node.compactLog();
        target.mount();
        node.commitAndArchive(1);
        node.runFor(35);
        assertRefused("latest", "generation 2", "has no usable backup", "REBUILD_AT=1:3");

        target.backUp(node);
        node.commitAndArchive(1);
        assertThat(rebuild("latest")).containsExactly("backup of 6", "log to a-7");
        assertThat(rebuild("1:3")).containsExactly("backup of 0", "log to a-3");
        assertRefused("1:4", "cannot be reached", "REBUILD_AT=1:3");
        assertRefused("2026-12-01T10:00:20Z", "the archive ends before", "REBUILD_AT=1:3");
    }

    @Test
    void gapInTheEnginesOwnLogIsNotCrossed() throws Exception {
        node.loseEngineLog();
        node.commitAndArchive(2);

        assertRefused("latest", "the engine's own log had a gap", "REBUILD_AT=1:3");
        assertRefused("2026-12-01T10:00:18.500Z", "the engine's own log had a gap", "REBUILD_AT=1:3");
    }

    @Test
    void statesFromTheOldestBackupOnSurviveTheDeletionOfOldLog() throws Exception {
        target.backUp(node);
        node.commitAndArchive(2);
        target.backUp(node);
        target.delete(base);
        node.restart(); // A new leader examines the target at once.
        node.stepAfter(0);

        assertThat(target.excerptEnds(1)).containsExactly(3, 4, 5);
        assertThat(rebuild("3")).containsExactly("backup of 3");
        assertThat(rebuild("4")).containsExactly("backup of 3", "log to a-4");
        assertRefused("2", "no intact backup precedes it", "No earlier point");
    }

    @Test
    void newestGenerationIsUsedUnlessThePointBelongsToAnother() throws Exception {
        FakeArchiveHost rebuilt = target.rebuiltNode("rebuilt", "original");
        rebuilt.runFor(31);
        assertRefused("latest", "generation 2", "has no usable backup", "REBUILD_AT=1:3");

        target.backUp(rebuilt);
        rebuilt.commitAndArchive(1);
        for (String at : List.of("latest", "1", target.now().toString())) {
            assertThat(resolve(at)).extracting("cluster", "generation", "seq").containsExactly("rebuilt", 2, 1L);
        }
        for (String at : List.of("1:0", base.id(), base.at())) {
            assertThat(resolve(at)).extracting("cluster", "generation", "seq").containsExactly("original", 1, 0L);
        }
    }

    @Test
    void engineThatWouldMisreadTheFilesIsRefused() {
        EngineKind engine = EngineKind.of("MariaDB", "10.11.5").withVariant("lower_case_table_names=1");

        assertThatThrownBy(() -> source(key).resolve(new RequestedState.Latest(), Optional.of(engine), reason -> {}))
                .hasMessageContaining("has the files of an engine with lower_case_table_names=0");
    }

    @Test
    void engineOfAnotherSeriesIsRefusedButAWitnessIsNot() throws Exception {
        assertThatThrownBy(() -> source(key)
                        .resolve(
                                new RequestedState.Latest(),
                                Optional.of(EngineKind.of("MariaDB", "10.1.5")),
                                reason -> {}))
                .isInstanceOf(RebuildException.class)
                .hasMessageContaining("the backups come from MariaDB 10.11.5");
        assertThat(source(key)
                        .resolve(new RequestedState.Latest(), Optional.empty(), reason -> {})
                        .seq())
                .isEqualTo(3);
    }

    @Test
    void keyIsRotatedWithoutAnUnprotectedMoment() throws Exception {
        target.unmount();
        Files.createDirectory(target.root);
        restartWith(TestCodecs.of("old"));
        target.backUp(node);
        assertRefused("latest", "BACKUP_KEY is needed");

        key = TestCodecs.of("new");
        restartWith(key);
        assertThat(node.problem()).contains("BACKUP_KEY is not the key");
        assertThatThrownBy(() -> node.continuous.target().delete(base)).hasMessageContaining("is not the key");
        assertRefused("latest", "BACKUP_KEY is not the key");

        key = TestCodecs.of("new", "old");
        restartWith(key);
        assertThat(node.problem()).contains("with BACKUP_KEY alone");
        assertThat(rebuild("latest")).containsExactly("backup of 4", "log to a-6");

        target.backUp(node);
        node.commitAndArchive(1);
        key = TestCodecs.of("new");
        assertThat(node.status().fromSeq()).isEqualTo("6");
        assertThat(rebuild("latest")).containsExactly("backup of 6", "log to a-7");
        assertRefused("5", "BACKUP_KEY_PREVIOUS");
    }

    private void restartWith(BackupCodec codec) throws Exception {
        node.codec = codec;
        node.restart();
        node.commitAndArchive(1);
    }

    @Test
    void backupOfAnotherHistoryIsUsedOnlyByItsId() throws Exception {
        FakeArchiveHost oldDisks = target.node("original");
        oldDisks.commit();
        oldDisks.commit();
        Backup foreign = target.backUp(oldDisks);

        assertThat(rebuild("latest")).containsExactly("backup of 0", "log to a-3");
        assertThat(rebuild("2")).containsExactly("backup of 0", "log to a-2");
        assertThat(rebuild(foreign.id())).containsExactly("backup of 2");
    }

    @Test
    void anyFailureOfTheEngineLeadsToAnOlderBackupAndIsReported() throws Exception {
        Backup newer = target.backUp(node);
        Rebuild rebuild = new Rebuild(source(key), resolve("latest"), target.newDirectory(), progress -> {});

        assertThatThrownBy(() -> rebuild.run(seed -> {
                    throw new EngineException(
                            "cannot replay the " + new String(seed.backup().readAllBytes(), UTF_8));
                }))
                .hasMessageContainingAll(
                        newer.id() + " failed: cannot replay the backup of 3",
                        base.id() + " failed: cannot replay the backup of 0");
    }

    @Test
    void targetWithoutABackupOrAnArchiveIsRefused() throws Exception {
        target.delete(base);
        assertRefused("latest", "has no usable backup", "No earlier point");
        target.unmount();
        assertRefused("latest", "is not a directory");
        Files.createDirectory(target.root);
        assertRefused("latest", "holds no archive");
    }

    private RebuildSource source(BackupCodec codec) {
        return new RebuildSource(target.store.target().objects(), codec, List.of(new FakeCodec()), List.of());
    }

    private RebuildPoint resolve(String at) {
        return source(key)
                .resolve(
                        RequestedState.parse(at).orElseThrow(),
                        Optional.of(EngineKind.of("MariaDB", "10.11.9")),
                        reason -> {});
    }

    /** Returns the backup that the engine receives, and the end of the replay if there is one. */
    private List<String> rebuild(String at) throws Exception {
        List<String> installed = new ArrayList<>();
        new Rebuild(source(key), resolve(at), target.newDirectory(), progress -> {}).run(seed -> {
            installed.add(new String(seed.backup().readAllBytes(), UTF_8));
            seed.replay()
                    .ifPresent(range -> installed.add("log to " + range.to().text()));
        });
        return installed;
    }

    private void assertRefused(String at, String... texts) {
        assertThatThrownBy(() -> rebuild(at))
                .isInstanceOf(RebuildException.class)
                .hasMessageContainingAll(texts);
    }

    private static void damage(Path file) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[content.length - 1] ^= 1;
        Files.write(file, content);
    }
}
