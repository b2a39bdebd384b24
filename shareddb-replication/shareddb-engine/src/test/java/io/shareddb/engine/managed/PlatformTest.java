package io.shareddb.engine.managed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlatformTest {
    @TempDir
    Path directory;

    @Test
    void searchGoesFromThePathToVersionedInstallationsAndIgnoresTheWorkingDirectory() throws IOException {
        Path older = Files.createDirectories(directory.resolve("postgresql@15/bin"));
        Path newer = Files.createDirectories(directory.resolve("postgresql@18/bin"));

        assertThat(Platform.searchPath(":.:/own/bin", List.of(directory.toString(), "/no/such/parent")))
                .startsWith(Path.of("/own/bin"))
                .contains(Path.of("/usr/sbin"), Path.of("/usr/libexec"), Path.of("/opt/homebrew/bin"))
                .endsWith(newer, older);
    }

    @Test
    void installCommandUsesThePackageManagerOfTheMachine() throws IOException {
        Files.createSymbolicLink(directory.resolve("dnf"), Path.of("/bin/sh"));
        Platform fedora = new Platform("Linux", "aarch64", List.of(directory));

        assertThat(fedora.installCommand("a", "apt-get install b", "dnf install c"))
                .isEqualTo("  sudo dnf install c");
    }
}
