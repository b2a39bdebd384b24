package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Output;
import io.shareddb.launcher.terminal.Terminal;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A command that changes the cluster or a node. Supports {@code --dry-run} and {@code --wait}. */
abstract class ChangeCommand extends ApiCommand {
    @Option(names = "--dry-run", order = 80, description = "Show the effect and any obstacles, but change nothing.")
    private boolean dryRun;

    @Option(names = "--wait", order = 81, description = "Show the progress, and wait until the operation ends.")
    private boolean waitForCompletion;

    /** Returns the change that the options describe. */
    abstract Change change();

    /** Prints the details of a dry run, after its checks. */
    void printDryRunDetails(JsonNode preview, Output output) {}

    @Override
    int run(ManagementClient cluster, Output output) throws InterruptedException {
        Change change = change();
        if (dryRun) {
            JsonNode preview = cluster.call(change.request.withParameter("dryRun", true));
            if (preview.has("operation")) {
                JsonNode completed =
                        OperationCommands.awaitSuccess(preview.path("operation"), cluster, output.terminal());
                preview = cluster.call(ApiRequest.get(
                        "/v1/previews/" + completed.at("/result/id").asText()));
            }
            int exitCode = printDryRun(preview, output);
            printDryRunDetails(preview, output);
            return exitCode;
        }
        if (change.consequence != null) {
            confirm(change.consequence, output.terminal());
        }
        JsonNode response = cluster.call(
                change.request.withHeader("Idempotency-Key", UUID.randomUUID().toString()));
        JsonNode operation = response.path("operation");
        if (!operation.isObject()) {
            output.printMessage(response, change.successMessage.apply(response));
        } else if (waitForCompletion || !change.longRunning) {
            JsonNode finishedOperation = OperationCommands.awaitSuccess(operation, cluster, output.terminal());
            return printResult(change, finishedOperation, cluster, output);
        } else {
            String id = operation.path("id").asText();
            output.printMessage(
                    operation,
                    operation.path("title").asText() + ": started. To follow it, run: shareddb operation show " + id
                            + " --wait");
        }
        return ExitCodes.OK;
    }

    /** Asks the user to confirm a destructive change. Throws if the user declines or there is no terminal. */
    void confirm(String consequence, Terminal terminal) {
        askToConfirm(consequence, terminal);
    }

    static void askToConfirm(String consequence, Terminal terminal) {
        String input = terminal.prompt(consequence + " Type yes to continue: ")
                .orElseThrow(() -> new CommandException(
                        ExitCodes.USAGE,
                        consequence + " Nothing was changed. Add --yes to confirm without a terminal."));
        requireYes(input);
    }

    static void requireYes(String input) {
        if (!input.strip().equalsIgnoreCase("yes")) {
            throw new CommandException(ExitCodes.REFUSED, "the change was not confirmed, so nothing was changed");
        }
    }

    /** Prints the result of a completed operation and returns the exit code. */
    int printResult(Change change, JsonNode operation, ManagementClient cluster, Output output)
            throws InterruptedException {
        output.printMessage(operation, change.successMessage.apply(operation.path("result")));
        return ExitCodes.OK;
    }

    static int printDryRun(JsonNode response, Output output) {
        boolean allowed = response.path("allowed").asBoolean();
        StringBuilder text = new StringBuilder(
                allowed ? "The change is possible. This dry run changed nothing." : "The change is not possible.");
        response.path("checks")
                .forEach(check -> text.append(System.lineSeparator())
                        .append("  ")
                        .append(check.path("level").asText())
                        .append(": ")
                        .append(check.path("text").asText()));
        output.printMessage(response, text.toString());
        return allowed ? ExitCodes.OK : ExitCodes.REFUSED;
    }

    /** An API request, with its confirmation prompt and its success message. */
    static final class Change {
        private final ApiRequest request;
        private final Function<JsonNode, String> successMessage;
        private @Nullable String consequence;
        private boolean longRunning;

        /** Creates a change. {@code successMessage} receives the result, which may be a {@code MissingNode}. */
        Change(ApiRequest request, Function<JsonNode, String> successMessage) {
            this.request = request;
            this.successMessage = successMessage;
        }

        /** Makes the command wait for the operation only if {@code --wait} is given. */
        Change longRunning() {
            longRunning = true;
            return this;
        }

        /** Makes the command ask for confirmation. {@code consequence} is a full sentence that describes the effect. */
        Change destructive(String consequence) {
            this.consequence = consequence;
            return this;
        }
    }

    /** A command that can make a destructive change, which {@code --yes} confirms in advance. */
    abstract static class DestructiveCommand extends ChangeCommand {
        @Option(names = "--yes", order = 82, description = "Do not ask for confirmation. Required without a terminal.")
        private boolean yes;

        @Override
        void confirm(String consequence, Terminal terminal) {
            if (!yes) {
                super.confirm(consequence, terminal);
            }
        }
    }
}
