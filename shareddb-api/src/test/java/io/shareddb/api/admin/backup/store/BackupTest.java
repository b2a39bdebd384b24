package io.shareddb.api.admin.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupTest {
    private static final String ID = "b-20261201-100000-00ff";

    @Test
    void fileSuffixOfAnyEngineFamilyIsAccepted() {
        for (String suffix : List.of(".sql", ".sql.gz.gpg", ".tar.gz", ".archive.gpg")) {
            assertThat(withFile(ID + suffix).file()).endsWith(suffix);
        }
    }

    @Test
    void fileCannotBeAManifestOrLeaveTheDirectory() {
        for (String file : List.of(ID, ID + ".json", ID + ".sql/../x", "../" + ID + ".sql")) {
            assertThatIllegalArgumentException().as(file).isThrownBy(() -> withFile(file));
        }
    }

    @Test
    void backupWhoseManifestCannotBeWrittenLeavesNoFile(@TempDir Path directory) throws IOException {
        DirectoryStore store = new DirectoryStore("node1", directory);
        Backup backup = withFile(ID + ".sql");
        Path other = Files.createFile(directory.resolve("b-20261130-100000-00ff.sql"));
        Path upload = Files.createFile(directory.resolve("upload"));
        Files.createFile(directory.resolve(".unfinished-node1")); // The manifest needs a directory of this name.

        assertThatThrownBy(() -> store.add(backup, upload)).isInstanceOf(IOException.class);

        assertThat(upload).doesNotExist();
        assertThat(store.file(backup)).doesNotExist();
        assertThat(other).exists();
    }

    private static Backup withFile(String file) {
        return new Backup(
                ID,
                "name",
                Backup.Kind.uploaded,
                "2026-12-01T10:00:00Z",
                null,
                null,
                "",
                file,
                1,
                "",
                0,
                "node1",
                "admin",
                Backup.Verification.NONE,
                List.of(),
                null);
    }
}
