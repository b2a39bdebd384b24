package io.shareddb.api.admin.backup.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.backup.TableChecksum;
import io.shareddb.log.position.LogMark;
import io.shareddb.testing.GoldenFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pins the manifest of a backup, and its compressed and encrypted files. */
@ExtendWith(GoldenFiles.class)
class GoldenBackupTest {
    @ParameterizedTest
    @CsvSource({"b-20261201-100000-0001, .sql.gz, ''", "b-20261201-100000-0002, .sql.gz.gpg, golden passphrase"})
    void backupIsReadAndItsManifestIsWrittenAsBefore(String id, String suffix, String key, @TempDir Path directory)
            throws IOException {
        DirectoryStore store = new DirectoryStore("node1", GoldenFiles.copy("backups", directory));
        BackupCodec codec = new BackupCodec(key, "");

        Backup backup = store.manifest(id);

        assertThat(store.list()).contains(backup.summary());
        assertThat(backup.file()).isEqualTo(id + suffix);
        assertThat(backup.lastSeq()).isEqualTo(42);
        assertThat(backup.mark()).isEqualTo(new LogMark(50, 0xabc));
        assertThat(backup.source()).extracting("cluster", "key").containsExactly("original", codec.keyId("original"));
        assertThat(backup.tables())
                .containsExactly(
                        new TableChecksum("shop", "items", 1, "c0ffee", new TableChecksum.EngineDigest(1, "77")));
        assertThat(store.isIntact(backup)).isTrue();
        try (InputStream dump = codec.decode(Files.newInputStream(store.file(backup)))) {
            assertThat(dump).hasContent("INSERT INTO items VALUES (1);");
        }
        GoldenFiles.assertBytes("backups/" + id + ".json", backup.toJson());
    }
}
