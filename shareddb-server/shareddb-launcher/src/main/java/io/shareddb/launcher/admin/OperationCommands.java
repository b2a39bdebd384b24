package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.Column;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Output;
import io.shareddb.launcher.terminal.ValueFormats;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code shareddb operation}. */
final class OperationCommands {
    private static final List<Column> COLUMNS = List.of(
            Column.of("ID", "/id"),
            Column.of("OPERATION", "/title"),
            Column.of("STATE", "/state"),
            Column.of("PROGRESS", "/percent").formattedWith(percent -> percent.asText() + "%"),
            Column.of("PHASE", "/phase"),
            Column.of("STARTED", "/startedAt").formattedWith(ValueFormats::time),
            Column.of("STARTED BY", "/by"));

    private OperationCommands() {}

    static CommandLine group() {
        return CommandGroup.of(
                "operation", "Follow and cancel long-running operations.", new Listing(), new Show(), new Cancel());
    }

    private static String path(String id) {
        return "/v1/operations/" + ApiRequest.encode(id);
    }

    /** {@code shareddb operation list}. */
    @Command(name = "list", description = "List the running and recently finished operations.")
    static final class Listing extends ApiCommand {
        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            JsonNode response = cluster.call(ApiRequest.get("/v1/operations"));
            output.printList(response, response.path("items"), COLUMNS);
            return ExitCodes.OK;
        }
    }

    /** {@code shareddb operation show}. */
    @Command(name = "show", description = "Show the state of one operation.")
    static final class Show extends ApiCommand {
        @Parameters(paramLabel = "ID", description = "The ID from 'shareddb operation list'.")
        private String id = "";

        @Option(names = "--wait", description = "Show the progress, and wait until the operation ends.")
        private boolean wait;

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            JsonNode operation = cluster.call(ApiRequest.get(path(id)));
            if (wait) {
                operation = new OperationPoller(cluster, output.terminal()).awaitSuccess(operation);
            }
            output.printList(operation, List.of(operation), COLUMNS);
            return ExitCodes.OK;
        }
    }

    /** {@code shareddb operation cancel}. */
    @Command(name = "cancel", description = "Cancel an operation, if its current phase allows that.")
    static final class Cancel extends ApiCommand {
        @Parameters(paramLabel = "ID", description = "The ID from 'shareddb operation list'.")
        private String id = "";

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            output.printMessage(cluster.call(ApiRequest.change("DELETE", path(id), null)), id + " is cancelled");
            return ExitCodes.OK;
        }
    }
}
