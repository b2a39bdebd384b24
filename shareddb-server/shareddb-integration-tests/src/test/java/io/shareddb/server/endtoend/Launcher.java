package io.shareddb.server.endtoend;

import io.shareddb.junit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs the start script {@code ./shareddb}, as a user does. Stateless. */
public final class Launcher {
    public static final Path REPOSITORY = Path.of("..", "..").toAbsolutePath().normalize();

    private Launcher() {}

    /** The exit code and the merged standard output and standard error of a command. */
    public record Outcome(int exitCode, String output) {}

    /** Starts the script with {@code arguments} in the background, and appends its output to {@code output}. */
    public static Process start(Path output, Map<String, String> environment, List<String> arguments)
            throws IOException {
        List<String> command =
                new ArrayList<>(List.of(REPOSITORY.resolve("shareddb").toString()));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putAll(environment);
        return builder.start();
    }

    /** Runs the script with {@code arguments} and waits for it to exit. */
    public static Outcome run(Path directory, String... arguments) throws IOException, InterruptedException {
        return run(directory, Map.of(), arguments);
    }

    /** Runs the script with additional environment variables and waits for it to exit. */
    public static Outcome run(Path directory, Map<String, String> environment, String... arguments)
            throws IOException, InterruptedException {
        Path output = Files.createTempFile(directory, "launcher", ".out");
        Process process = start(output, environment, List.of(arguments));
        if (!process.waitFor(60, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new AssertionError(
                    "did not exit within 60 s: " + List.of(arguments) + "\n" + Files.readString(output));
        }
        return new Outcome(process.exitValue(), Files.readString(output));
    }

    /** Runs a management command against {@code node}. */
    public static Outcome run(TestNode node, String... arguments) throws IOException, InterruptedException {
        return run(node.directory().resolveSibling("."), Map.of("SHAREDDB_URL", node.url()), arguments);
    }
}
