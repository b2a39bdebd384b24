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
    abstract String sentence(JsonNode result);

    /** Runs before the request is sent. A destructive command asks for confirmation here. */
    void confirm(Output output) {}

    /** Prints the details of a dry run, after its checks. */
    void showDetails(JsonNode preview, Output output) {}

    /** Returns whether the operation is long-running. If so, the command waits for it only with {@code --wait}. */
    boolean isLong() {
        return false;
    }

    @Override
    int run(ManagementClient cluster, Output output) throws InterruptedException {
        if (dryRun) {
            JsonNode preview = cluster.call(request().with("dryRun", true));
            if (preview.has("operation")) {
                JsonNode done = new OperationWatch(cluster, output.terminal()).awaitDone(preview.path("operation"));
                preview = cluster.call(
                        ApiRequest.get("/v1/previews/" + done.at("/result/id").asText()));
            }
            int exitCode = report(preview, output);
            showDetails(preview, output);
            return exitCode;
        }
        confirm(output);
        JsonNode answer = cluster.call(
                request().header("Idempotency-Key", UUID.randomUUID().toString()));
        JsonNode operation = answer.path("operation");
        if (!operation.isObject()) {
            output.answer(answer, sentence(answer));
        } else if (wait || !isLong()) {
            JsonNode ended = new OperationWatch(cluster, output.terminal()).awaitDone(operation);
            return finish(ended, cluster, output);
        } else {
            String id = operation.path("id").asText();
            output.answer(
                    operation,
                    operation.path("title").asText() + ": started. To follow it, run: shareddb operation show " + id
                            + " --wait");
        }
        return ExitCodes.OK;
    }

    /** Prints the result of a completed operation and returns the exit code. */
    int finish(JsonNode operation, ManagementClient cluster, Output output) throws InterruptedException {
        output.answer(operation, sentence(operation.path("result")));
        return ExitCodes.OK;
    }

    private static int report(JsonNode answer, Output output) {
        boolean allowed = answer.path("allowed").asBoolean();
        StringBuilder text = new StringBuilder(
                allowed ? "The change is possible. This dry run changed nothing." : "The change is not possible.");
        answer.path("checks").forEach(check -> text.append(System.lineSeparator())
                .append("  ")
                .append(check.path("level").asText())
                .append(": ")
                .append(check.path("text").asText()));
        output.answer(answer, text.toString());
        return allowed ? ExitCodes.OK : ExitCodes.REFUSED;
    }
}
