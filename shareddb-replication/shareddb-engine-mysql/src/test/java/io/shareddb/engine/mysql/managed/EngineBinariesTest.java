package io.shareddb.engine.mysql.managed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests engine detection with fake executables that only print a version. */
class EngineBinariesTest {
    private static final String MYSQL = "mysqld  Ver 9.7.4-2 for Linux on x86_64 ((Debian))";

    @TempDir
    Path directory;

    private Path fakeProgram(String name, String versionOutput, String comment) throws IOException {
        Path file = directory.resolve("bin").resolve(name);
        Files.createDirectories(directory.resolve("bin"));
        Files.writeString(file, "#!/bin/sh\n# " + comment + "\necho '" + versionOutput + "'\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
        return file;
    }

    @Test
    void detectsProductFromVersionOutput() throws Exception {
        EngineBinaries mysql = EngineBinaries.installed(fakeProgram("mysqld", MYSQL, ""));
        assertThat(mysql.product()).isEqualTo(EngineBinaries.Product.MYSQL);
        assertThat(mysql.describe()).isEqualTo("MySQL 9.7.4");
        assertThat(mysql.baseCommand()).endsWith("--no-defaults");
        Path other = fakeProgram("other", "something 1.2.3", "");
        assertThatThrownBy(() -> EngineBinaries.installed(other)).hasMessageContaining("expected: MariaDB or MySQL");
    }

    /** The engine accepts {@code --no-defaults} only as its first option. */
    @Test
    void omitsNoDefaultsIfWrapperScriptPassesIt() throws Exception {
        EngineBinaries wrapped = EngineBinaries.installed(fakeProgram("mysqld", MYSQL, "exec mysqld --no-defaults"));
        assertThat(wrapped.baseCommand()).containsExactly(wrapped.server().toString());
    }

    @Test
    void findAcceptsAPathAndReportsMissingExecutable() throws Exception {
        assertThat(EngineBinaries.find(fakeProgram("mysqld", MYSQL, "").toString())
                        .describe())
                .isEqualTo("MySQL 9.7.4");
        assertThatThrownBy(() -> EngineBinaries.find("/no/such/mysqld"))
                .hasMessageContaining("/no/such/mysqld is not an executable file");
        assertThatThrownBy(() -> EngineBinaries.find("no-such-mysqld"))
                .hasMessageContaining("no-such-mysqld is not on the PATH");
    }
}
