package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.Column;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Figures;
import io.shareddb.launcher.terminal.Output;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code shareddb session list}. */
@Command(name = "list", description = "List the sessions on all nodes with their current statements.")
final class SessionsCommand extends ClusterCommand {
    private static final List<Column> COLUMNS = List.of(
            Column.of("ID", "/id"),
            Column.of("USER", "/user"),
            Column.of("CLIENT", "/client"),
            Column.of("NODE", "/node"),
            Column.of("DATABASE", "/database"),
            Column.of("STATE", "/state"),
            Column.of("TIME", "/seconds").as(Figures::seconds),
            Column.of("BLOCKED BY", "/blockedBy"),
            Column.of("STATEMENT", "/statement"));

    @Override
    int run(ManagementClient cluster, Output output) throws InterruptedException {
        JsonNode sessions = cluster.call(ApiRequest.get("/v1/sessions"));
        output.list(sessions, sessions.path("items"), COLUMNS);
        return ExitCodes.OK;
    }
}
