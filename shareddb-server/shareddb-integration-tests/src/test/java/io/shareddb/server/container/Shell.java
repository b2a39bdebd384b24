package io.shareddb.server.container;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Runs shell commands as a user would type them.
 *
 * @param directory the working directory
 * @param variables additional environment variables
 */
record Shell(Path directory, Map<String, String> variables) {
    static final Path REPOSITORY = Path.of(System.getProperty("shareddb.launcher"))
            .resolve("../../../..")
            .toAbsolutePath()
            .normalize();
    static final Shell ROOT = new Shell(REPOSITORY, Map.of());

    private static final int TIMEOUT_MINUTES = 14;

    private record Result(int exitCode, String output) {}

    /** Returns the output of {@code script}, which must succeed. */
    String run(String script) throws IOException, InterruptedException {
        Result result = execute(script);
        assertThat(result.exitCode()).as("%s%n%s", script, result.output()).isZero();
        return result.output().strip();
    }

    boolean succeeds(String script) throws IOException, InterruptedException {
        return execute(script).exitCode() == 0;
    }

    private Result execute(String script) throws IOException, InterruptedException {
        Path output = Files.createTempFile("shell", ".log");
        ProcessBuilder builder = new ProcessBuilder("sh", "-ec", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().putAll(variables);
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            int exitCode = process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES) ? process.exitValue() : -1;
            return new Result(exitCode, new String(Files.readAllBytes(output), UTF_8));
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            Files.delete(output);
        }
    }
}
