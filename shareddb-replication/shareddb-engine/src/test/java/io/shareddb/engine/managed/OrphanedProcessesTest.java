package io.shareddb.engine.managed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests with idle shells that the search for orphans spares other processes. */
class OrphanedProcessesTest {
    private final List<Process> started = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void stopProcesses() {
        started.forEach(Process::destroyForcibly);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/proc", "/no/proc"})
    void killsOnlyTheProcessWithBothArguments(Path proc) throws Exception {
        Path data = directory.resolve("my data");
        String option = "--datadir=" + data;
        ProcessHandle engine = start(directory, option, "--server");
        List<ProcessHandle> others = List.of(
                start(directory, option, "--backup"),
                start(directory, option + "2", "--server"),
                start(directory, option + " --server"));
        OrphanedProcesses orphans = new OrphanedProcesses(data, proc);

        assertThat(orphans.kill(orphans.withArguments(option, "--server"))).isEqualTo(1);

        assertThat(engine.isAlive()).isFalse();
        assertThat(others).allMatch(ProcessHandle::isAlive);
    }

    @Test
    void workingDirectoryAndProgramMustBothMatch() throws IOException {
        ProcessHandle child = start(directory);
        start(Files.createDirectory(directory.resolve("other")));

        assertThat(new OrphanedProcesses(directory).workingInData("bash")).containsExactly(child);
        assertThat(new OrphanedProcesses(directory).workingInData("bas")).isEmpty();
        assertThat(new OrphanedProcesses(directory.resolve("missing")).workingInData("bash"))
                .isEmpty();
    }

    @Test
    void engineOfAContainerWithTheSamePathIsSpared() throws IOException {
        Path proc = directory.resolve("proc");
        Path entry = Files.createDirectories(
                proc.resolve(String.valueOf(start(directory).pid())));
        Files.writeString(entry.resolve("cmdline"), "engine\0--data\0--server\0");
        OrphanedProcesses orphans = new OrphanedProcesses(directory.resolve("data"), proc);
        assertThat(orphans.withArguments("--data", "--server")).hasSize(1);

        Files.createDirectories(entry.resolve("root" + directory));

        assertThat(orphans.withArguments("--data", "--server")).isEmpty();
    }

    private ProcessHandle start(Path workingDirectory, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("bash", "-c", "echo; read line", "name"));
        command.addAll(List.of(arguments));
        Process process =
                new ProcessBuilder(command).directory(workingDirectory.toFile()).start();
        started.add(process);
        assertThat(process.getInputStream().read()).isPositive();
        return process.toHandle();
    }
}
