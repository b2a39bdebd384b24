package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the {@code sh} blocks of the README and of the tutorials, in order, and compares their output with the
 * {@code text} block that follows them. Only the ports and the working directory differ from the documentation.
 */
@Tag(Tags.MARIADB)
class TutorialIT {
    private static final Logger log = LoggerFactory.getLogger(TutorialIT.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\\n(.*?)\\n```(?:\\s+```text\\n(.*?)\\n```)?");
    private static final String UP = "./shareddb up";
    private static final List<String> ADMIN_PORTS = List.of("8008", "8009", "8010");
    private static final List<String> CLIENT_PORTS = List.of("5433", "5434", "5435", "27018", "27019", "27020");

    /** Carries the variables from one block to the next, as one terminal would. */
    @SuppressWarnings("InlineFormatString") // The template is too long for the method that fills it.
    private static final String SHELL_TEMPLATE =
            "set -aeo pipefail; [ ! -f variables ] || . ./variables\n%s\nexport -p >variables";

    private final int firstPort = FreePorts.allocate(9);

    @TempDir
    private Path directory;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void mySqlCommandsWorkAsWritten() throws Exception {
        runPages("README.md", "docs/tutorial/first-cluster.md", "docs/tutorial/undo-a-mistake.md");
    }

    @Test
    @Tag(Tags.POSTGRESQL)
    void postgresCommandsWorkAsWritten() throws Exception {
        runPages("docs/tutorial/postgresql.md");
    }

    @Test
    @Tag(Tags.MONGODB)
    void mongoCommandsWorkAsWritten() throws Exception {
        runPages("docs/tutorial/mongodb.md");
        assertThat(directory.resolve("up.out"))
                .content()
                .contains("@127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d/?replicaSet=shareddb"
                        .formatted(firstPort + 3, firstPort + 4, firstPort + 5));
    }

    /** Runs all pages on the cluster that the first page starts. */
    private void runPages(String... pages) throws Exception {
        Path script = Files.writeString(
                directory.resolve("shareddb"),
                "#!/bin/sh\nexec '" + Launcher.REPOSITORY.resolve("shareddb") + "' \"$@\"\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
        Path upOutput = directory.resolve("up.out");
        Process up = start(
                "exec %s --admin-port %d --client-port %d --cluster-port %d --set LEADER_TIMEOUT=10s"
                        .formatted(upCommand(pages[0]), firstPort, firstPort + 3, firstPort + 6),
                upOutput);
        try {
            Poll.until(() -> "'shareddb up' is ready", TIMEOUT, () -> {
                assertThat(up.isAlive()).as(Files.readString(upOutput)).isTrue();
                return Files.readString(upOutput).contains("reset-password");
            });
            for (String page : pages) {
                runPage(Files.readString(Launcher.REPOSITORY.resolve(page)));
            }
        } finally {
            List<ProcessHandle> nodes = up.descendants().toList();
            up.destroy();
            if (!up.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                up.destroyForcibly();
                nodes.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }

    private static String upCommand(String page) throws IOException {
        return BLOCK.matcher(Files.readString(Launcher.REPOSITORY.resolve(page)))
                .results()
                .map(block -> block.group(1))
                .filter(commands -> commands.startsWith(UP))
                .findFirst()
                .orElseThrow();
    }

    private void runPage(String page) throws Exception {
        Matcher block = BLOCK.matcher(page);
        int blocks = 0;
        for (; block.find(); blocks++) {
            String commands = withTestPorts(block.group(1));
            Pattern expected = outputPattern(Objects.requireNonNullElse(block.group(2), ""));
            // The tutorial tells readers to repeat this command.
            if (commands.endsWith("./shareddb status") && block.group(2) != null) {
                Poll.until(
                        commands,
                        TIMEOUT,
                        () -> expected.matcher(run(commands).output()).find());
            } else if (!commands.startsWith(UP)) {
                Launcher.Outcome outcome = run(commands);
                assertThat(outcome.exitCode())
                        .as("%s%n%s", commands, outcome.output())
                        .isZero();
                assertThat(outcome.output()).as(commands).containsPattern(expected);
            }
        }
        assertThat(blocks).isGreaterThan(1);
    }

    private String withTestPorts(String commands) {
        return Pattern.compile(String.join("|", ADMIN_PORTS) + "|" + String.join("|", CLIENT_PORTS))
                .matcher(commands)
                .replaceAll(port -> String.valueOf(firstPort + offsetOf(port.group())));
    }

    private static int offsetOf(String port) {
        return ADMIN_PORTS.contains(port) ? ADMIN_PORTS.indexOf(port) : 3 + CLIENT_PORTS.indexOf(port) % 3;
    }

    private static Pattern outputPattern(String sample) {
        return Pattern.compile(Pattern.quote(sample).replace("...", "\\E.*\\Q").replace("\n", "\\E\\R\\Q"));
    }

    private Launcher.Outcome run(String commands) throws Exception {
        Path output = directory.resolve("commands.out");
        Process process = start(SHELL_TEMPLATE.formatted(commands), output);
        if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            throw new AssertionError("did not exit: " + commands + "\n" + Files.readString(output));
        }
        log.info("$ {}\n{}", commands, Files.readString(output));
        return new Launcher.Outcome(process.exitValue(), Files.readString(output));
    }

    private Process start(String commands, Path output) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", commands)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("SHAREDDB_URL", "http://127.0.0.1:" + firstPort);
        return builder.start();
    }
}
