package io.shareddb.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.node.config.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class CommandLineTest {
    @TempDir
    Path directory;

    /** The exit code and the output of a command. */
    record Outcome(int exitCode, String out, String err) {}

    static Outcome run(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine commandLine =
                Main.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
        int exitCode = commandLine.execute(arguments);
        return new Outcome(exitCode, out.toString(), err.toString());
    }

    /** Returns {@code command} and all visible commands below it. */
    static Stream<CommandLine> commandTree(CommandLine command) {
        return Stream.concat(
                Stream.of(command),
                command.getSubcommands().values().stream()
                        .filter(child -> !child.getCommandSpec().usageMessage().hidden())
                        .flatMap(CommandLineTest::commandTree));
    }

    @Test
    void commandThatIsCreatedAloneHasItsUsualHelp() {
        Main.commandLine().getSubcommands().forEach((name, command) -> {
            var created = Main.commandLine(name).getSubcommands();

            assertThat(created.size() == 1).as(name).isEqualTo(!name.equals("completion"));
            assertThat(created)
                    .extractingByKey(name)
                    .extracting(CommandLine::getUsageMessage)
                    .isEqualTo(command.getUsageMessage());
        });
    }

    @Test
    void topLevelHelpListsEveryCommandInASection() {
        CommandLine shareddb = Main.commandLine();

        assertThat(HelpLayout.SECTIONS.stream().flatMap(section -> section.commands().stream()))
                .containsExactlyInAnyOrderElementsOf(commandTree(shareddb)
                        .filter(command -> shareddb.equals(command.getParent()))
                        .map(CommandLine::getCommandName)
                        .toList());
        assertThat(run().out())
                .contains("MariaDB, MySQL, PostgreSQL or MongoDB", "Manage the cluster:")
                .doesNotContain("prepare");
    }

    @Test
    void everyCommandHasHelpWithItsExitCodes() {
        assertThat(commandTree(Main.commandLine())
                        .filter(command -> command.getSubcommands().isEmpty()))
                .allSatisfy(command ->
                        assertThat(command.getUsageMessage()).contains("Usage: shareddb ", "--help", "Exit codes:"));
    }

    @Test
    void commandGroupWithoutSubcommandPrintsItsHelp() {
        Outcome outcome = run("node");

        assertThat(outcome.exitCode()).isZero();
        assertThat(outcome.out()).contains("Usage: shareddb node", "drain", "reseed");
    }

    @ParameterizedTest
    @CsvSource({"stauts,shareddb status", "node resum,node resume", "switchover node2,shareddb cluster switchover"})
    void unknownCommandGetsASuggestion(String typed, String suggestion) {
        Outcome outcome = run(typed.split(" ", -1));

        assertThat(outcome.exitCode()).isEqualTo(ExitCodes.USAGE);
        assertThat(outcome.err()).contains("Unknown command", suggestion);
    }

    @Test
    void missingFileErrorContainsPathAndReason() {
        Path file = directory.resolve("ca.pem");

        assertThat(run("status", "--ca", file.toString()).err()).contains(file + ": no such file or directory");
    }

    @Test
    void everyOptionHasADescription() {
        for (CommandLine command : commandTree(Main.commandLine()).toList()) {
            assertThat(command.getCommandSpec().options())
                    .allSatisfy(option -> assertThat(option.description())
                            .as("%s %s", command.getCommandName(), option.longestName())
                            .isNotEmpty());
        }
    }

    @Test
    void serverHasAnOptionForEveryNonSecretSetting() {
        String help = run("server", "--help").out();

        for (Setting setting : Setting.values()) {
            if (setting.isSecret()) {
                assertThat(help).doesNotContain(setting.flag() + "=");
            } else {
                assertThat(help).contains(setting.flag() + "=");
            }
        }
    }

    @Test
    void unknownOptionIsAUsageError() {
        assertThat(run("up", "--nodse", "3").exitCode()).isEqualTo(ExitCodes.USAGE);
    }

    @Test
    void unreachableNodeHasItsOwnExitCode() {
        Outcome outcome = run("status", "--url", "http://127.0.0.1:1");

        assertThat(outcome.exitCode()).isEqualTo(ExitCodes.UNREACHABLE);
        assertThat(outcome.err()).contains("cannot connect to http://127.0.0.1:1: Connection refused");
    }

    @Test
    void forbiddenResponseIsNotReportedAsUnreachable() throws IOException {
        byte[] problem = "{\"detail\":\"only the node's own machine\"}".getBytes(StandardCharsets.UTF_8);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(403, problem.length);
            exchange.getResponseBody().write(problem);
            exchange.close();
        });
        server.start();
        try {
            String url = "http://127.0.0.1:" + server.getAddress().getPort();

            Outcome status = run("status", "--url", url);
            Outcome drain = run("node", "drain", "node1", "--url", url);

            assertThat(status.exitCode()).isEqualTo(ExitCodes.NOT_ALLOWED);
            assertThat(status.err()).contains("only the node's own machine");
            assertThat(drain.exitCode()).isEqualTo(ExitCodes.NOT_ALLOWED);
            assertThat(drain.err()).contains("only the node's own machine");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void serverReportsEveryInvalidSetting() {
        Outcome outcome = run("server", "--admin-port", "x", "--cluster-size", "10");

        assertThat(outcome.exitCode()).isEqualTo(ExitCodes.USAGE);
        assertThat(outcome.err()).contains("ADMIN_PORT: x (expected: ").contains("CLUSTER_SIZE: 10 (expected: 1 to 9)");
    }

    @Test
    void upRejectsNodeCountThatDiffersFromTheDirectory() throws IOException {
        Files.createDirectory(directory.resolve("node1"));

        Outcome outcome = run("up", "--dir", directory.toString(), "--nodes", "3");

        assertThat(outcome.exitCode()).isEqualTo(ExitCodes.USAGE);
        assertThat(outcome.err()).contains("--nodes: 3 (expected: 1, the number of nodes in " + directory + ")");
    }

    @ParameterizedTest
    @ValueSource(strings = {"NODE_NAME=x", "CLUSTER_SECRET=x", "PEERS=a:1", "LEADER_TIMEUOT=1s"})
    void upRejectsUnknownAndReservedSettings(String setting) {
        Outcome outcome = run("up", "--dir", directory.toString(), "--set", setting);

        assertThat(outcome.exitCode()).isEqualTo(ExitCodes.USAGE);
        assertThat(outcome.err()).contains("--set: " + setting.substring(0, setting.indexOf('=')) + " (expected: ");
    }

    @Test
    void upReportsInvalidValuesBeforeStartingNodes() {
        Outcome outcome = run("up", "--dir", directory.toString(), "--set", "LEADER_WAIT=soon");

        assertThat(outcome.exitCode()).isEqualTo(ExitCodes.USAGE);
        assertThat(outcome.err()).contains("LEADER_WAIT: soon (expected: ");
    }
}
