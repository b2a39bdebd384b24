package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.internal.Processes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs client programs that are installed on this machine. */
public final class Programs {
    private Programs() {}

    /** Fails unless {@code command} succeeds, which shows that a program or library is installed. */
    static void require(String... command) {
        assertThat(Processes.tryRun(command))
                .as("this test needs a tool that is missing: %s", String.join(" ", command))
                .isTrue();
    }

    /**
     * The result of a program run.
     *
     * @param output the combined standard output and standard error
     */
    public record Result(int exitCode, String output) {}

    /**
     * Runs {@code command} with {@code input} and waits up to a minute for it to exit. Temporary files are written to
     * {@code directory}.
     */
    public static Result execute(Path directory, String input, List<String> command)
            throws IOException, InterruptedException {
        Path in = Files.writeString(directory.resolve("input.txt"), input, StandardCharsets.UTF_8);
        Path out = directory.resolve("output.txt");
        Process process = new ProcessBuilder(command)
                .redirectInput(in.toFile())
                .redirectOutput(out.toFile())
                .redirectErrorStream(true)
                .start();
        if (!process.waitFor(60, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new AssertionError(command.get(0) + " did not exit: " + Files.readString(out));
        }
        return new Result(process.exitValue(), Files.readString(out));
    }
}
