package io.shareddb.api.admin.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.api.admin.backup.store.TargetStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when the log reaches the target, and which cluster may write there. The archive delay is 10 seconds. */
class ArchiverTest {
    private final TargetFixture target;
    private final FakeArchiveHost node;

    ArchiverTest(@TempDir Path directory) throws Exception {
        target = new TargetFixture(directory);
        node = target.node("original");
        node.readyForBackup = false;
        node.commitAndArchive(1);
    }

    @AfterEach
    void closeLogs() {
        target.close();
    }

    @Test
    void commitsAreUploadedTogetherAfterHalfOfTheDelay() throws Exception {
        node.commit();
        node.commit();
        node.runFor(2);
        assertThat(target.excerptEnds(1)).containsExactly(1);

        node.stepAfter(1);
        assertThat(target.excerptEnds(1)).containsExactly(1, 3);
        assertThat(target.store.head(1).last().span().lastSeq()).isEqualTo(3);
    }

    @Test
    void idleClusterWritesOneHeartbeatPerDelay() throws Exception {
        Map<Path, String> before = target.files();
        node.runFor(9);
        assertThat(target.files()).isEqualTo(before);

        node.stepAfter(1);
        assertThat(target.store.head(1).completeMillis()).isEqualTo(target.now().toEpochMilli());
    }

    @Test
    void deposedLeaderUploadsItsRestAndThenStopsWriting() throws Exception {
        node.commit();
        node.leader = false;
        node.stepAfter(0);
        node.commitAndArchive(1);

        assertThat(target.excerptEnds(1)).containsExactly(1, 2);
        assertThat(target.store.head(1).last().span().lastSeq()).isEqualTo(2);
        assertThat(node.continuous.status()).isEmpty();

        node.leader = true;
        node.stepAfter(0);
        assertThat(target.excerptEnds(1)).containsExactly(1, 2, 3);
        assertThat(node.events).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"head.json", "owner.json"})
    void restartedLeaderContinuesDespiteOneDamagedFile(String name) throws Exception {
        Files.writeString(target.logFile(name), "{");
        node.restart();
        node.commitAndArchive(1);

        assertThat(target.store.generations()).containsExactly(1);
        assertThat(target.store.head(1).last().span().lastSeq()).isEqualTo(2);
    }

    @Test
    void newTargetGetsTheRetainedLogDespiteAnInterruptedClaim() throws Exception {
        target.unmount();
        Files.createDirectories(target.logFile(""));
        Files.createFile(target.logFile(".temporary"));
        node.compactLog();
        node.restart();
        node.commitAndArchive(1);

        assertThat(target.excerptEnds(1)).containsExactly(2);
        assertThat(node.events).isEmpty();
    }

    @Test
    void foreignClustersChangeNothing() throws Exception {
        Map<Path, String> before = target.files();
        for (FakeArchiveHost foreign : List.of(target.node("new"), target.rebuiltNode("rebuilt", "unrelated"))) {
            foreign.commit();
            foreign.runFor(60);

            assertThat(foreign.problem()).contains("holds the archive of another cluster, original");
            assertThat(foreign.startedBackups).isEmpty();
            assertThat(target.files()).isEqualTo(before);
        }
    }

    @Test
    void oldDisksDoNotContinueTheArchive() throws Exception {
        node.commitAndArchive(1);
        Map<Path, String> before = target.files();
        FakeArchiveHost oldDisks = target.node("original");

        for (String length : List.of("shorter", "equally long", "longer")) {
            oldDisks.commitAndArchive(1);
            assertThat(oldDisks.problem())
                    .as("the log is %s", length)
                    .contains("has transactions that this cluster lacks");
        }
        FakeBackup backup = FakeBackup.of(1, ".files", oldDisks, oldDisks.codec, "rows");
        TargetStore store = oldDisks.continuous.target();
        assertThatThrownBy(() -> backup.upload(store, target.newDirectory()))
                .hasMessageContaining("this cluster lacks");
        assertThatThrownBy(() -> store.update(backup.manifest())).hasMessageContaining("this cluster lacks");
        assertThatThrownBy(() -> store.delete(backup.manifest())).hasMessageContaining("this cluster lacks");
        assertThat(target.files()).isEqualTo(before);
    }

    @Test
    void recoveredClusterStartsAGenerationAfterThreeMissedHeartbeats() throws Exception {
        Map<Path, String> before = target.files();
        node.membership = node.membership.replacedBy("recovered");
        node.restart();
        node.runFor(31);

        assertThat(target.store.owner(2).cluster()).isEqualTo("recovered");
        assertThat(target.files()).containsAllEntriesOf(before);
    }

    @Test
    void rebuiltClusterTakesOverAfterThreeMissedHeartbeats() throws Exception {
        Map<Path, String> before = target.files();
        FakeArchiveHost rebuilt = target.rebuiltNode("rebuilt", "original");
        rebuilt.stepAfter(0);
        rebuilt.runFor(29);
        assertThat(rebuilt.problem()).contains("has been silent for 30 s");
        assertThat(target.files()).isEqualTo(before);

        rebuilt.stepAfter(1);
        assertThat(target.store.owner(2).cluster()).isEqualTo("rebuilt");
        assertThat(target.files()).containsAllEntriesOf(before);
    }

    @Test
    void outageOfTheTargetDoesNotCountAsSilence() throws Exception {
        FakeArchiveHost copy = target.rebuiltNode("copy", "original");
        copy.stepAfter(0);
        target.unmount();
        copy.runFor(60);
        target.mount();
        copy.runFor(29);
        assertThat(target.store.generations()).containsExactly(1);

        copy.runFor(5);
        assertThat(target.store.generations()).containsExactly(2, 1);
    }

    @Test
    void copyThatSawTheOriginalWriteTakesOverOnlyAfterARestart() throws Exception {
        FakeArchiveHost copy = target.rebuiltNode("copy", "original");
        copy.stepAfter(0);
        node.stepAfter(10);
        copy.runFor(60);
        assertThat(copy.problem()).contains("stop that cluster and restart this one");
        assertThat(target.store.generations()).containsExactly(1);

        copy.restart();
        copy.runFor(31);
        assertThat(target.store.owner(2).cluster()).isEqualTo("copy");
    }

    @Test
    void supersededClustersNoticeAtTheirNextWriteAndNeverTakeTheTargetBack() throws Exception {
        FakeArchiveHost first = target.rebuiltNode("first", "original");
        first.runFor(31);
        target.rebuiltNode("second", "original").runFor(31);
        first.stepAfter(0);
        assertThat(first.problem()).contains("holds the archive of another cluster, second");

        Map<Path, String> before = target.files();
        for (FakeArchiveHost superseded : List.of(node, first)) {
            superseded.restart();
            superseded.runFor(60);
            assertThat(superseded.problem()).contains("holds the archive of another cluster, second");
        }
        assertThat(target.files()).isEqualTo(before);
    }

    @Test
    void oldDisksWhoseLogCannotBeComparedGetAGenerationOfTheirOwn() throws Exception {
        Map<Path, String> before = target.files();
        FakeArchiveHost oldDisks = target.node("original");
        oldDisks.commitAndArchive(3);
        oldDisks.compactLog();
        oldDisks.runFor(35);
        assertThat(target.files()).isEqualTo(before);

        oldDisks.restart();
        oldDisks.runFor(35);

        assertThat(target.store.generations()).containsExactly(2, 1);
        assertThat(target.files()).containsAllEntriesOf(before);
    }

    @Test
    void emptyMountPointIsNotMistakenForANewTarget() throws Exception {
        target.unmount();
        Files.createDirectory(target.root);
        node.commitAndArchive(2);
        assertThat(node.problem()).contains("has lost its archive");

        Files.delete(target.root);
        target.mount();
        node.stepAfter(3);
        assertThat(target.excerptEnds(1)).containsExactly(1, 3);
    }

    @Test
    void restartedNodeStartsAnArchiveInAnEmptiedTargetOnlyOnRequest() throws Exception {
        node.knownTarget = Optional.of(node.status().target());
        target.unmount();
        Files.createDirectory(target.root);
        node.restart();
        node.commitAndArchive(2);
        assertThat(node.problem()).contains("has lost its archive", "new-archive");
        assertThat(target.root).isEmptyDirectory();

        Files.createFile(target.root.resolve("new-archive"));
        node.stepAfter(3);
        assertThat(target.excerptEnds(1)).containsExactly(3);
    }
}
