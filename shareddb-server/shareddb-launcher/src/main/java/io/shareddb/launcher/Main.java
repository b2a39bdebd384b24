package io.shareddb.launcher;

import static io.shareddb.launcher.ServerCommand.STOP_WITH_STANDARD_INPUT;

import io.shareddb.cluster.member.StateException;
import io.shareddb.launcher.admin.CommandGroup;
import io.shareddb.launcher.admin.ManagementCommands;
import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Terminal;
import io.shareddb.log.io.FailureText;
import io.shareddb.node.config.ConfigException;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** The entry point of the {@code shareddb} program. */
public final class Main {
    private Main() {}

    /** Runs one command and exits with its code. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<String> words = List.of(arguments);
        try {
            ProcessText.requireIntact(words, System.getenv());
        } catch (CommandException e) {
            System.exit(reportFailure(e, standardError()));
        }
        boolean isServerCommand = arguments.length > 0 && arguments[0].equals("server");
        if (isServerCommand
                && ManagementFactory.getRuntimeMXBean().getInputArguments().isEmpty()) {
            System.exit(runInOperatorJvm(words));
        }
        // Picocli would take a tenth of a second to parse the usual command lines of a node.
        if (words.equals(List.of("server")) || words.equals(List.of("server", STOP_WITH_STANDARD_INPUT))) {
            System.exit(runServer(words.contains(STOP_WITH_STANDARD_INPUT)));
        }
        // Unlike picocli's own writer, this one reports a closed pipe.
        PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        System.exit(commandLine(words.isEmpty() ? "" : words.getFirst())
                .setOut(out)
                .setErr(standardError())
                .execute(arguments));
    }

    /**
     * Runs the node in a second JVM and returns its exit code, because a plain {@code java -jar} lacks the flags of an
     * operator. The node stops when this process ends, even if it is killed.
     */
    private static int runInOperatorJvm(List<String> words) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(words);
        Redirect input = Redirect.INHERIT;
        if (!words.contains(STOP_WITH_STANDARD_INPUT)) {
            arguments.add(1, STOP_WITH_STANDARD_INPUT);
            input = Redirect.PIPE;
        }
        Process operator = new ProcessBuilder(Distribution.of(Main.class).operatorCommand(List.of(), arguments))
                .inheritIO()
                .redirectInput(input)
                .start();
        Runnable stop = () -> {
            operator.destroy();
            Runtime.getRuntime().halt(operator.onExit().join().exitValue());
        };
        Runtime.getRuntime().addShutdownHook(new Thread(stop, "stop"));
        return operator.waitFor();
    }

    private static PrintWriter standardError() {
        return new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    }

    private static int runServer(boolean stopWithStandardInput) {
        try {
            return new ServerCommand(Distribution.of(Main.class)).serve(Map.of(), stopWithStandardInput);
        } catch (RuntimeException e) {
            return reportFailure(e, standardError());
        }
    }

    static CommandLine commandLine() {
        return commandLine("");
    }

    /** Creates only the named command if it exists, because reading the annotations of all commands doubles a start. */
    static CommandLine commandLine(String firstWord) {
        Map<String, Supplier<Object>> factories = commandFactories();
        if (factories.containsKey(firstWord) && !firstWord.equals(ManagementCommands.COMPLETION)) {
            factories.keySet().retainAll(Set.of(firstWord));
        }
        CommandLine commandLine = new CommandLine(new SharedDbCommand());
        factories.values().forEach(factory -> commandLine.addSubcommand(factory.get()));
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        HelpLayout.apply(commandLine);
        commandLine.setExpandAtFiles(false); // Parameter values may begin with @.
        commandLine.setParameterExceptionHandler((exception, arguments) -> reportUsageError(exception));
        commandLine.setExecutionExceptionHandler(
                (exception, command, parsed) -> reportFailure(exception, command.getErr()));
        return commandLine;
    }

    private static Map<String, Supplier<Object>> commandFactories() {
        Distribution distribution = Distribution.of(Main.class);
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("up", () -> new UpCommand(distribution));
        commands.put("server", () -> withSettings(new ServerCommand(distribution), /* hidden= */ false));
        commands.put("version", VersionCommand::new);
        commands.put("prepare", () -> new PrepareCommand(distribution));
        commands.putAll(ManagementCommands.factories(() -> withSettings(new RecoverCommand(), /* hidden= */ true)));
        commands.put(
                "account",
                () -> CommandGroup.of(
                        "account", "Reset the password of a database account.", new ResetPasswordCommand()));
        commands.put("import", ImportCommands::group);
        return commands;
    }

    private static CommandLine withSettings(Object command, boolean hidden) {
        CommandLine commandLine = new CommandLine(command);
        SettingOptions.addTo(commandLine.getCommandSpec(), hidden);
        return commandLine;
    }

    private static int reportUsageError(ParameterException exception) {
        CommandLine command = exception.getCommandLine();
        PrintWriter err = command.getErr();
        if (exception instanceof UnmatchedArgumentException unmatched
                && !unmatched.isUnknownOption()
                && !unmatched.getUnmatched().isEmpty()
                && !command.getSubcommands().isEmpty()) {
            String commandName = unmatched.getUnmatched().get(0);
            printError(err, "Unknown command: '" + commandName + "'");
            List<String> suggestions = command.getSubcommands().values().stream()
                    .flatMap(group -> group.getSubcommands().values().stream())
                    .filter(subcommand -> subcommand.getCommandName().equals(commandName))
                    .map(subcommand -> subcommand.getCommandSpec().qualifiedName())
                    .toList();
            if (suggestions.isEmpty()) {
                unmatched.printSuggestions(err);
            } else {
                err.println("Did you mean: " + String.join(" or ", suggestions) + "?");
            }
        } else {
            // Remove the Java exception that picocli appends to the message for an invalid value.
            printError(err, String.valueOf(exception.getMessage()).replace(" (" + exception.getCause() + ")", ""));
            UnmatchedArgumentException.printSuggestions(exception, err);
        }
        err.println("Run '" + command.getCommandSpec().qualifiedName() + " --help' for usage.");
        return ExitCodes.USAGE;
    }

    private static int reportFailure(Exception exception, PrintWriter err) {
        if (exception instanceof ConfigException config) {
            int count = config.problems().size();
            printError(err, String.format(Locale.ROOT, "%d problem%s in the settings", count, count == 1 ? "" : "s"));
            config.problems().forEach(problem -> err.println("  " + problem));
            return ExitCodes.USAGE;
        }
        if (exception instanceof CommandException failure) {
            printError(err, String.valueOf(failure.getMessage()));
            return failure.exitCode();
        }
        if (exception instanceof StateException) {
            printError(err, String.valueOf(exception.getMessage()));
            return ExitCodes.CANNOT_START;
        }
        if (exception instanceof IOException failure) {
            printError(err, FailureText.of(failure));
            return ExitCodes.FAILED;
        }
        printError(err, "an internal error occurred. Include the following trace in a bug report.");
        exception.printStackTrace(err);
        return ExitCodes.FAILED;
    }

    private static void printError(PrintWriter err, String message) {
        err.println(Ansi.AUTO.string("@|bold,red error:|@ ") + message);
    }

    /** The top-level command, which prints its help.  */
    @Command(
            name = "shareddb",
            versionProvider = VersionCommand.class,
            description = "Shared DB runs several MariaDB, MySQL, PostgreSQL or MongoDB servers as one database.",
            footerHeading = "%n",
            footer = {
                "Run 'shareddb up' to try a cluster on this machine.",
                "Run 'shareddb COMMAND --help' for the options and exit codes of a command."
            })
    static final class SharedDbCommand implements Runnable {
        @Option(
                names = {"-V", "--version"},
                versionHelp = true,
                description = "Print the version.")
        private boolean unusedVersion;

        @Spec
        private CommandSpec spec;

        @Override
        public void run() {
            spec.commandLine().usage(spec.commandLine().getOut());
        }
    }

    @Command(
            name = "version",
            description = "Print the versions of Shared DB and Java.",
            exitCodeList = {ExitCodes.Help.OK})
    static final class VersionCommand implements Callable<Integer>, IVersionProvider {
        @Spec
        private CommandSpec spec;

        @Override
        public Integer call() {
            Terminal terminal = Terminal.of(spec);
            for (String line : getVersion()) {
                terminal.print(line);
            }
            return ExitCodes.OK;
        }

        @Override
        public String[] getVersion() {
            String version = Optional.ofNullable(
                            VersionCommand.class.getPackage().getImplementationVersion())
                    .orElse("(not packaged)");
            return new String[] {
                "Shared DB " + version,
                "Java " + Runtime.version() + " on " + System.getProperty("os.name") + " "
                        + System.getProperty("os.arch")
            };
        }
    }
}
