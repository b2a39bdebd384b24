package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiException;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.client.UnreachableException;
import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.ProgressBar;
import io.shareddb.launcher.terminal.Terminal;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Polls an operation until it finishes, even across a failover. Not thread-safe. */
final class OperationPoller {
    private static final long POLL_INTERVAL_MILLIS = 250;
    private static final Duration UNREACHABLE_TIMEOUT = Duration.ofSeconds(60);

    private final ManagementClient cluster;
    private final Terminal terminal;

    OperationPoller(ManagementClient cluster, Terminal terminal) {
        this.cluster = cluster;
        this.terminal = terminal;
    }

    /**
     * Blocks until the operation has succeeded.
     *
     * @return the finished operation
     * @throws CommandException if the operation failed or was cancelled, or its state is unknown
     */
    JsonNode awaitSuccess(JsonNode started) throws InterruptedException {
        ProgressBar progress = new ProgressBar(terminal);
        JsonNode operation = started;
        String id = started.path("id").asText();
        long lastResponseNanos = System.nanoTime();
        try {
            while (operation.path("state").asText().equals("running")) {
                progress.update(
                        operation.path("percent").asInt(-1),
                        operation.path("phase").asText(),
                        operation.path("secondsLeft").asDouble());
                TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
                try {
                    operation = poll(id);
                    lastResponseNanos = System.nanoTime();
                } catch (UnreachableException | ApiException e) {
                    if (System.nanoTime() - lastResponseNanos > UNREACHABLE_TIMEOUT.toNanos()) {
                        throw new CommandException(
                                ExitCodes.FAILED,
                                "cannot get the state of operation " + id + ", which may still be running: "
                                        + e.getMessage());
                    }
                }
            }
        } finally {
            progress.clear();
        }
        return requireSuccess(operation);
    }

    private JsonNode poll(String id) throws InterruptedException {
        JsonNode response = cluster.call(ApiRequest.get("/v1/operations/" + ApiRequest.encode(id)));
        return response.path("operation").isObject() ? response.path("operation") : response;
    }

    private static JsonNode requireSuccess(JsonNode operation) {
        String title = operation.path("title").asText();
        switch (operation.path("state").asText()) {
            case "done" -> {
                return operation;
            }
            case "cancelled" -> throw new CommandException(ExitCodes.REFUSED, title + " was cancelled");
            default -> {
                JsonNode problem = operation.path("problem");
                boolean notLeading = problem.path("code").asText().equals("not-leading");
                throw new CommandException(
                        notLeading
                                ? ExitCodes.NOT_READY
                                : ApiCommand.exitCode(problem.path("status").asInt(500)),
                        title + " failed: "
                                + problem.path("detail")
                                        .asText(operation.path("phase").asText()));
            }
        }
    }
}
