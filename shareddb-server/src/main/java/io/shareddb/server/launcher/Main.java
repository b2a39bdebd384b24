package io.shareddb.server.launcher;

import io.shareddb.server.config.ConfigException;
import io.shareddb.server.launcher.management.ManagementCommands;
import io.shareddb.server.launcher.terminal.CommandException;
import io.shareddb.server.launcher.terminal.ExitCodes;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/** Where the process begins and ends. */
public final class Main {
    private Main() {}

    /** Runs one command and exits with its code. */
    public static void main(String[] arguments) {
        // Unlike picocli's own writer, this one reports a closed pipe.
        PrintWriter out = new PrintWriter(System.out, true, Charset.defaultCharset());
        // Reading the annotations of all commands takes a tenth of a node's start.
        boolean node = arguments.length > 0 && arguments[0].equals("server");
        System.exit(
                (node ? commandLine(unused -> {}) : commandLine()).setOut(out).execute(arguments));
    }

    static CommandLine commandLine() {
        return commandLine(ManagementCommands::addTo);
    }

    private static CommandLine commandLine(Consumer<CommandLine> moreCommands) {
        CommandLine commandLine = new CommandLine(new SharedDbCommand());
        for (String node : List.of("server", "recover")) {
            CommandLine command =
                    Objects.requireNonNull(commandLine.getSubcommands().get(node), "declared in SharedDbCommand");
            SettingOptions.addTo(command.getCommandSpec());
        }
        moreCommands.accept(commandLine);
        commandLine.setExpandAtFiles(false); // values of parameters may begin with @
        commandLine.setExecutionExceptionHandler((exception, command, parsed) -> report(exception, command.getErr()));
        return commandLine;
    }

    private static int report(Exception exception, PrintWriter err) {
        Ansi ansi = Ansi.AUTO;
        if (exception instanceof ConfigException config) {
            int count = config.problems().size();
            err.println(ansi.string("@|bold,red error:|@ ")
                    + String.format(Locale.ROOT, "%d problem%s in the settings", count, count == 1 ? "" : "s"));
            config.problems().forEach(problem -> err.println("  " + problem));
            return ExitCodes.USAGE;
        }
        if (exception instanceof CommandException launch) {
            err.println(ansi.string("@|bold,red error:|@ ") + launch.getMessage());
            return launch.exitCode();
        }
        exception.printStackTrace(err);
        return ExitCodes.FAILED;
    }
}
