package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Output;
import java.util.UUID;
import picocli.CommandLine.Option;

/** A command that changes the cluster or a node. Supports {@code --dry-run} and {@code --wait}. */
abstract class ChangeCommand extends ApiCommand {
    @Option(names = "--dry-run", order = 80, description = "Show the effect and any obstacles, but change nothing.")
    private boolean dryRun;

    @Option(names = "--wait", order = 81, description = "Show the progress, and wait until the operation ends.")
    private boolean wait;

    /** Returns the request that makes the change. */
    abstract ApiRequest request();

    /** Returns the success message for {@code result}, which may be a Jackson {@code MissingNode}. */
    abstract String successMessage(JsonNode result);

    /** Runs before the request is sent. A destructive command asks for confirmation here. */
    void confirm(Output output) {}

    /** Prints the details of a dry run, after its checks. */
    void printDryRunDetails(JsonNode preview, Output output) {}

    /** Returns whether the operation is long-running. If so, the command waits for it only with {@code --wait}. */
    boolean isLongRunning() {
        return false;
    }

    @Override
    int run(ManagementClient cluster, Output output) throws InterruptedException {
        if (dryRun) {
            JsonNode preview = cluster.call(request().withParameter("dryRun", true));
            if (preview.has("operation")) {
                JsonNode completed =
                        new OperationPoller(cluster, output.terminal()).awaitSuccess(preview.path("operation"));
                preview = cluster.call(ApiRequest.get(
                        "/v1/previews/" + completed.at("/result/id").asText()));
            }
            int exitCode = printDryRun(preview, output);
            printDryRunDetails(preview, output);
            return exitCode;
        }
        confirm(output);
        JsonNode response = cluster.call(
                request().withHeader("Idempotency-Key", UUID.randomUUID().toString()));
        JsonNode operation = response.path("operation");
        if (!operation.isObject()) {
            output.printMessage(response, successMessage(response));
        } else if (wait || !isLongRunning()) {
            JsonNode ended = new OperationPoller(cluster, output.terminal()).awaitSuccess(operation);
            return printResult(ended, cluster, output);
        } else {
            String id = operation.path("id").asText();
            output.printMessage(
                    operation,
                    operation.path("title").asText() + ": started. To follow it, run: shareddb operation show " + id
                            + " --wait");
        }
        return ExitCodes.OK;
    }

    /** Prints the result of a completed operation and returns the exit code. */
    int printResult(JsonNode operation, ManagementClient cluster, Output output) throws InterruptedException {
        output.printMessage(operation, successMessage(operation.path("result")));
        return ExitCodes.OK;
    }

    private static int printDryRun(JsonNode response, Output output) {
        boolean allowed = response.path("allowed").asBoolean();
        StringBuilder text = new StringBuilder(
                allowed ? "The change is possible. This dry run changed nothing." : "The change is not possible.");
        response.path("checks").forEach(check -> text.append(System.lineSeparator())
                .append("  ")
                .append(check.path("level").asText())
                .append(": ")
                .append(check.path("text").asText()));
        output.printMessage(response, text.toString());
        return allowed ? ExitCodes.OK : ExitCodes.REFUSED;
    }
}
