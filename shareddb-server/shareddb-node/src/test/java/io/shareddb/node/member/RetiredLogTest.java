package io.shareddb.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.node.layout.NodeLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RetiredLogTest {
    private final NodeLayout layout;

    RetiredLogTest(@TempDir Path directory) {
        this.layout = new NodeLayout(directory);
    }

    @Test
    void retryKeepsTheOriginalLog() throws IOException {
        Path retired = retire("first", "commits");

        retire("first", "an unfinished attempt to rejoin");

        assertThat(retired).hasContent("commits");
        assertThat(layout.log()).doesNotExist();
    }

    @Test
    void onlyTheLastRetiredLogIsKept() throws IOException {
        Path older = retire("first", "old commits");
        Path newer = retire("second", "new commits");

        assertThat(older).doesNotExist();
        assertThat(newer).hasContent("new commits");
    }

    @Test
    void retiredFilesStayOnTheirDisk(@TempDir Path disk) throws IOException {
        Files.createSymbolicLink(layout.directory().resolve("log"), disk);
        layout.prepareVolumes();
        Files.createDirectory(layout.history());

        assertThat(retire("first", "commits")).startsWith(disk);
        assertThat(layout.directory().resolve("former/first/history")).exists();

        new RetiredLog(layout).delete();
        assertThat(layout.directory().resolve("former")).doesNotExist();
    }

    /** Retires a log with one segment, and returns the new path of that segment. */
    private Path retire(String id, String content) throws IOException {
        Files.writeString(Files.createDirectories(layout.log()).resolve("segment"), content);
        new RetiredLog(layout).moveAside(id);
        return layout.retiredLog()
                .resolve(id)
                .resolve(layout.log().getFileName())
                .resolve("segment");
    }
}
