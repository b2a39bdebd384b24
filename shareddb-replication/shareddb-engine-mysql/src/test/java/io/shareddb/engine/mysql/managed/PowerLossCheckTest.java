package io.shareddb.engine.mysql.managed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PowerLossCheckTest {
    @TempDir
    Path directory;

    private PowerLossCheck boot(String id) {
        return new PowerLossCheck(directory.resolve("marker"), directory.resolve("data"), id);
    }

    private void runEngineWith(String file, String content) throws IOException {
        Files.writeString(
                Files.createDirectories(directory.resolve("data/shop")).resolve(file), content);
        assertThat(boot("first").beforeStart()).isEmpty();
    }

    @Test
    void emptySchemaFileIsDistrustedUntilItIsReplaced() throws IOException {
        runEngineWith("db.opt", "");
        assertThat(boot("second").beforeStart()).get().asString().contains("db.opt");
        assertThat(boot("second").beforeStart()).isPresent();
        boot("second").trust();
        assertThat(boot("second").beforeStart()).isEmpty();
    }

    @Test
    void nonTransactionalTableIsDistrustedOnlyAfterPowerLoss() throws IOException {
        runEngineWith("t.MYD", "rows");
        assertThat(boot("first").beforeStart()).isEmpty();
        boot("first").afterStop();
        assertThat(boot("second").beforeStart()).isEmpty();
        assertThat(boot("third").beforeStart()).isPresent();
    }

    @Test
    void innoDbRecoversItself() throws IOException {
        runEngineWith("t.ibd", "pages");
        assertThat(boot("second").beforeStart()).isEmpty();
    }

    @Test
    void schemaChangeIsDistrustedUntilItIsSynced() throws IOException {
        Files.createDirectories(directory.resolve("data/shop"));
        boot("first").beforeStart();
        boot("first").beforeDdl();
        assertThat(boot("first").beforeStart())
                .as("a process restart without a reboot")
                .isEmpty();
        assertThat(boot("second").beforeStart()).get().asString().contains("schema change");

        boot("first").syncDdl();
        assertThat(boot("second").beforeStart()).isEmpty();
    }

    @Test
    void intactSchemaFilesAndSystemTablesCauseNoReseed() throws IOException {
        runEngineWith("t.frm", "\0definition");
        Files.writeString(
                Files.createDirectories(directory.resolve("data/mysql")).resolve("db.MAD"), "grants");

        assertThat(boot("second").beforeStart()).isEmpty();
    }

    @Test
    void schemaFileOfZerosIsDistrusted() throws IOException {
        runEngineWith("t.frm", "\0".repeat(100));

        assertThat(boot("second").beforeStart()).get().asString().contains("t.frm has lost its content");
    }
}
