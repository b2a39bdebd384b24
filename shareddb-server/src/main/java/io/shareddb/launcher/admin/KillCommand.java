package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code shareddb session kill}. */
@Command(name = "kill", description = "Close a session, or cancel only its current statement.")
final class KillCommand extends ChangeCommand {
    @Parameters(paramLabel = "SESSION", description = "The ID from 'shareddb session list' or SHOW PROCESSLIST.")
    private String id = "";

    @Option(names = "--query", description = "Cancel the current statement, and keep the session open.")
    private boolean query;

    @Override
    ApiRequest request() {
        return ApiRequest.change("DELETE", "/v1/sessions/" + ApiRequest.encode(id) + (query ? "/query" : ""), null);
    }

    @Override
    String sentence(JsonNode result) {
        return query ? "The statement of session " + id + " is cancelled." : "Session " + id + " is closed.";
    }
}
