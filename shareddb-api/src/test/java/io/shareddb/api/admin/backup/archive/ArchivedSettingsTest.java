package io.shareddb.api.admin.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.TestCodecs;
import io.shareddb.api.admin.settings.Configuration;
import io.shareddb.log.position.FakeCodec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the settings that a rebuild finds. The archive is signed, and starts with a backup at 10:00:00. */
class ArchivedSettingsTest {
    private final TargetFixture target;
    private final FakeArchiveHost node;
    private final Backup base;
    private final Path history;

    ArchivedSettingsTest(@TempDir Path directory) throws Exception {
        target = new TargetFixture(directory);
        node = target.node("original");
        node.codec = TestCodecs.of("key");
        node.restart();
        node.configuration = allowing("first");
        base = target.backUp(node);
        node.stepAfter(0);
        history = target.logFile(ArchiveStore.SETTINGS);
    }

    @AfterEach
    void closeLogs() {
        target.close();
    }

    @Test
    void eachMomentHasItsOwnSettings() throws Exception {
        node.commitAndArchive(1);
        change("second"); // Observed at the second 7.
        node.commitAndArchive(1);
        change("third");

        assertThat(find("latest")).isEqualTo(exactly("third"));
        assertThat(find("0")).isEqualTo(exactly("first"));
        assertThat(find("1")).isEqualTo(exactly("second"));
        assertThat(find("2026-12-01T10:00:06Z")).isEqualTo(exactly("first"));
        assertThat(find("2026-12-01T10:00:07Z")).isEqualTo(exactly("second"));
        assertThat(find(base.id())).isEqualTo(exactly("first"));
    }

    @Test
    void resetOfTheLastSettingOutlastsTheBackup() throws Exception {
        node.configuration = Configuration.NONE;
        node.runFor(5);

        assertThat(find("latest").configuration()).isEqualTo(Configuration.NONE);
    }

    @Test
    void changeDuringAnOutageKeepsItsTime() throws Exception {
        target.unmount();
        change("second");
        change("third");
        target.mount();
        node.runFor(10);

        assertThat(find("2026-12-01T10:00:03Z")).isEqualTo(exactly("second"));
        assertThat(find("latest")).isEqualTo(exactly("third"));
    }

    @Test
    void leaderThatStepsDownArchivesItsLastChange() throws Exception {
        node.configuration = allowing("second");
        node.leader = false;
        node.stepAfter(1);

        assertThat(find("latest")).isEqualTo(exactly("second"));
    }

    @Test
    void backupThatIsAheadOfTheLogHasTheLatestSettings() throws Exception {
        node.configuration = allowing("second");
        node.commit();
        target.backUp(node);

        assertThat(find("latest")).isEqualTo(exactly("second"));
    }

    @Test
    void editedOutdatedOrMissingHistoryIsRefused() throws Exception {
        String outdated = Files.readString(history);
        change("second");

        Files.writeString(history, Files.readString(history).replace("second", "anyone"));
        assertRefused("signature is wrong");
        Files.writeString(history, outdated);
        assertRefused("outdated");
        Files.delete(history);
        assertRefused("is missing");
    }

    @Test
    void leaderReplacesALostHistoryAndEarlierMomentsUseTheBackup() throws Exception {
        node.commitAndArchive(1);
        change("second");
        Files.delete(history);

        node.runFor(75);

        assertThat(node.events).singleElement().asString().contains("lost its earlier settings");
        assertThat(find("latest")).isEqualTo(exactly("second"));
        assertThat(find("0").configuration()).isEqualTo(allowing("first"));
        assertThat(find("0").caveat().orElseThrow()).contains(base.id());
    }

    private void change(String clients) throws Exception {
        node.configuration = allowing(clients);
        node.runFor(5);
    }

    private static Configuration allowing(String clients) {
        return new Configuration(
                Map.of("ALLOWED_CLIENTS", clients), Map.of("work_mem", "8MB"), Map.of(), Map.of(), List.of());
    }

    private static ArchivedSettings exactly(String clients) {
        return new ArchivedSettings(allowing(clients), Optional.empty());
    }

    private ArchivedSettings find(String at) {
        RebuildSource source =
                new RebuildSource(target.store.target().objects(), node.codec, List.of(new FakeCodec()), List.of());
        RequestedState state = RequestedState.parse(at).orElseThrow();
        return source.settings(state, source.resolve(state, Optional.empty(), _ -> {}), _ -> {});
    }

    private void assertRefused(String reason) {
        assertThatThrownBy(() -> find("latest"))
                .isInstanceOf(RebuildException.class)
                .hasMessageContainingAll("settings.json", reason, "REBUILD_SETTINGS=false");
    }
}
