package io.shareddb.launcher.admin;

import io.shareddb.launcher.client.ApiException;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.client.UnreachableException;
import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.IoErrors;
import io.shareddb.launcher.terminal.Output;
import io.shareddb.launcher.terminal.OutputFormat;
import io.shareddb.launcher.terminal.Terminal;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A command that calls the API of a cluster. */
@Command(
        sortOptions = false,
        exitCodeList = {
            ExitCodes.Help.OK,
            ExitCodes.Help.FAILED,
            ExitCodes.Help.USAGE,
            ExitCodes.Help.NOT_READY,
            ExitCodes.Help.UNREACHABLE,
            ExitCodes.Help.REFUSED,
            ExitCodes.Help.NOT_ALLOWED
        })
abstract class ApiCommand implements Callable<Integer> {
    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            order = 90,
            description = "The output format: ${COMPLETION-CANDIDATES}.")
    private Optional<OutputFormat> format = Optional.empty();

    @ArgGroup(exclusive = false, validate = false, order = 100, heading = "%nConnection options:%n")
    private ConnectionOptions connection = new ConnectionOptions();

    @Spec
    private CommandSpec spec;

    /** Calls the API, prints the response and returns the exit code. */
    abstract int run(ManagementClient cluster, Output output) throws InterruptedException, IOException;

    /** Returns the output format to use if {@code --output} is not given. */
    OutputFormat defaultFormat(Terminal terminal) {
        return OutputFormat.table;
    }

    @Override
    public final Integer call() throws InterruptedException {
        Terminal terminal = Terminal.of(spec);
        try {
            return run(
                    connection.open(terminal), new Output(format.orElseGet(() -> defaultFormat(terminal)), terminal));
        } catch (ApiException e) {
            throw new CommandException(exitCode(e), String.valueOf(e.getMessage()));
        } catch (UnreachableException e) {
            throw new CommandException(
                    e.possiblyDelivered() ? ExitCodes.FAILED : ExitCodes.UNREACHABLE, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new CommandException(ExitCodes.FAILED, IoErrors.describe(e));
        }
    }

    private static int exitCode(ApiException error) {
        boolean outcomeUnknown = error.code().contains("(08"); // SQLSTATE class 08 means that the outcome is unknown.
        return outcomeUnknown ? ExitCodes.FAILED : exitCode(error.status());
    }

    static int exitCode(int status) {
        return switch (status) {
            case 401, 403 -> ExitCodes.NOT_ALLOWED;
            case 503 -> ExitCodes.UNREACHABLE;
            default -> status < 500 ? ExitCodes.REFUSED : ExitCodes.FAILED;
        };
    }
}
