package io.shareddb.node.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.log.io.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeLayoutTest {
    private final NodeLayout layout;
    private final Path disk;

    NodeLayoutTest(@TempDir Path directory) throws IOException {
        layout = new NodeLayout(Files.createDirectory(directory.resolve("node")));
        disk = directory.resolve("disk");
        Files.createDirectories(disk.resolve("lost+found"));
    }

    @Test
    void emptyVolumeIsNotALog() throws IOException {
        link("log");
        FormatFile.claim(layout, "mysql");
        layout.prepareVolumes();

        assertThat(layout.log()).doesNotExist();
        assertThat(layout.diskProbes()).hasSize(2);
        assertThat(layout.diskProbes().get(0).getParent()).startsWith(disk);
    }

    @Test
    void replacementKeepsTheLinkAndForeignFiles() throws IOException {
        Path link = link("data");
        Path foreign = Files.createFile(disk.resolve("photo"));
        layout.prepareVolumes();

        Files.createDirectory(layout.data());
        Folders.replace(layout.data(), Files.createDirectory(layout.data().resolveSibling("incoming")));

        assertThat(link).isSymbolicLink();
        assertThat(layout.data()).startsWith(disk).isEmptyDirectory();
        assertThat(foreign).exists();
    }

    @Test
    void onlyAnExistingNodeTakesOverMovedFiles() throws IOException {
        link("data");
        Files.createFile(disk.resolve("ibdata1"));
        Files.createDirectory(disk.resolve("data"));
        assertThatThrownBy(layout::prepareVolumes).hasMessageContaining("another server's files");

        Files.createFile(layout.identity());
        layout.prepareVolumes();
        assertThat(layout.data().toFile().list()).containsExactlyInAnyOrder("ibdata1", "data");
    }

    @Test
    void interruptedTakeoverContinues() throws IOException {
        link("data");
        Files.createFile(
                Files.createDirectories(disk.resolve("shareddb.d.new/data")).resolve("ibdata1"));
        Files.createDirectory(disk.resolve("shop"));

        layout.prepareVolumes();
        assertThat(layout.data().toFile().list()).containsExactlyInAnyOrder("ibdata1", "shop");
    }

    @Test
    void missingDiskStopsTheStart() throws IOException {
        Path folder = link("log");
        layout.prepareVolumes();

        Folders.delete(disk);
        assertThatThrownBy(layout::prepareVolumes).hasMessageContaining("is missing");
        Files.createDirectory(disk);
        assertThatThrownBy(layout::prepareVolumes).hasMessageContaining("is missing");
        Files.delete(folder);
        Files.createDirectory(folder);
        assertThatThrownBy(layout::prepareVolumes).hasMessageContaining("is missing");
    }

    @Test
    void outdatedFilesUnderAMissingDiskStopTheStart() throws IOException {
        Path folder = link("log");
        layout.prepareVolumes();
        Files.createFile(layout.identity());

        Files.delete(folder);
        Files.createFile(Files.createDirectory(folder).resolve("term"));
        assertThatThrownBy(layout::prepareVolumes).hasMessageContaining("is missing");

        Files.delete(folder.resolveSibling("log.volume"));
        layout.prepareVolumes();
        assertThat(layout.hasLog()).isTrue();
    }

    @Test
    void scratchDiskMayBeEmptyAfterAReboot() throws IOException {
        link("scratch");
        layout.prepareVolumes();

        Folders.delete(disk);
        Files.createDirectory(disk);
        layout.prepareVolumes();
        assertThat(layout.scratch().getParent()).startsWith(disk);
    }

    @Test
    void strayDirectoryDoesNotHideTheLog() throws IOException {
        Files.createFile(Files.createDirectory(layout.log()).resolve("term"));
        Files.createDirectory(layout.log().resolve("shareddb.d"));

        assertThatThrownBy(layout::prepareVolumes).hasMessageContaining("beside shareddb.d");
    }

    private Path link(String name) throws IOException {
        return Files.createSymbolicLink(layout.directory().resolve(name), disk);
    }
}
