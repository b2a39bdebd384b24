package io.shareddb.api.admin.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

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
                List.of());
    }
}
