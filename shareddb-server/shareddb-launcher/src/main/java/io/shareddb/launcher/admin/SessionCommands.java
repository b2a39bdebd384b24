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

/** The commands of {@code shareddb session}. */
final class SessionCommands {
    private SessionCommands() {}

    static CommandLine group() {
        return CommandGroup.of("session", "List and kill the sessions of database clients.", new Listing(), new Kill());
    }

    /** {@code shareddb session list}. */
    @Command(name = "list", description = "List the sessions on all nodes with their current statements.")
    static final class Listing extends ApiCommand {
        private static final List<Column> COLUMNS = List.of(
                Column.of("ID", "/id"),
                Column.of("USER", "/user"),
                Column.of("CLIENT", "/client"),
                Column.of("NODE", "/node"),
                Column.of("DATABASE", "/database"),
                Column.of("STATE", "/state"),
                Column.of("TIME", "/seconds").formattedWith(ValueFormats::seconds),
                Column.of("BLOCKED BY", "/blockedBy"),
                Column.of("STATEMENT", "/statement"));

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            JsonNode sessions = cluster.call(ApiRequest.get("/v1/sessions"));
            output.printList(sessions, sessions.path("items"), COLUMNS);
            return ExitCodes.OK;
        }
    }

    /** {@code shareddb session kill}. */
    @Command(name = "kill", description = "Close a session, or cancel only its current statement.")
    static final class Kill extends ChangeCommand {
        @Parameters(paramLabel = "SESSION", description = "The ID from 'shareddb session list' or SHOW PROCESSLIST.")
        private String id = "";

        @Option(names = "--query", description = "Cancel the current statement, and keep the session open.")
        private boolean queryOnly;

        @Override
        ApiRequest request() {
            return ApiRequest.change(
                    "DELETE", "/v1/sessions/" + ApiRequest.encode(id) + (queryOnly ? "/query" : ""), null);
        }

        @Override
        String successMessage(JsonNode result) {
            return queryOnly ? "The statement of session " + id + " is cancelled." : "Session " + id + " is closed.";
        }
    }
}
