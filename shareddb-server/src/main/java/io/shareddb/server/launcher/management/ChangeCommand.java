package io.shareddb.server.launcher.management;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.server.client.ApiRequest;
import io.shareddb.server.client.ManagementClient;
import io.shareddb.server.launcher.terminal.ExitCodes;
import io.shareddb.server.launcher.terminal.Output;
import java.util.UUID;
import picocli.CommandLine.Option;

/** A command that changes the cluster or a node: it can say before what that would do, and wait until it is done. */
abstract class ChangeCommand extends ClusterCommand {
    @Option(
            names = {"--dry-run", "--preview"},
            order = 80,
            description = "Only say what would happen and what stands against it.")
    private boolean dryRun;

    @Option(names = "--wait", order = 81, description = "Show how far it is, and end when it is done.")
    private boolean wait;

    /** What is asked for. */
    abstract ApiRequest request();

    /** What people read when it is done. {@code result}: what the API says of it; may be missing. */
    abstract String sentence(JsonNode result);

    /** Called before the request is sent; whoever destroys something asks. */
    void confirm(Output output) {}

    /** Prints what a preview has beside its checks. */
    void showDetails(JsonNode preview, Output output) {}

    /** Whether it may take long, so that people say whether they wait. */
    boolean isLong() {
        return false;
    }

    static ApiRequest ofNode(String method, String node, String action) {
        return ApiRequest.change(method, "/v1/nodes/" + ApiRequest.encode(node) + action, null);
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
                    operation.path("title").asText() + ": begun. To follow it: shareddb operations " + id + " --wait");
        }
        return ExitCodes.OK;
    }

    /** Prints an operation that is done, and returns the exit code. */
    int finish(JsonNode operation, ManagementClient cluster, Output output) throws InterruptedException {
        output.answer(operation, sentence(operation.path("result")));
        return ExitCodes.OK;
    }

    private static int report(JsonNode answer, Output output) {
        boolean allowed = answer.path("allowed").asBoolean();
        StringBuilder text = new StringBuilder(allowed ? "Possible; nothing was changed." : "Not possible.");
        answer.path("checks").forEach(check -> text.append(System.lineSeparator())
                .append("  ")
                .append(check.path("level").asText())
                .append(": ")
                .append(check.path("text").asText()));
        output.answer(answer, text.toString());
        return allowed ? ExitCodes.OK : ExitCodes.REFUSED;
    }
}
