package io.shareddb.log.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileIdentityTest {
    @Test
    void movedOrReplacedFileIsReportedAsLost(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(directory.resolve("lock"));
        FileIdentity identity = new FileIdentity(file);
        assertThat(identity.isLost()).isFalse();
        assertThat(identity.isLost()).isFalse();

        Files.move(file, directory.resolve("old"));
        assertThat(identity.isLost()).isTrue();
        Files.createFile(file);
        assertThat(identity.isLost()).isTrue();
    }
}
