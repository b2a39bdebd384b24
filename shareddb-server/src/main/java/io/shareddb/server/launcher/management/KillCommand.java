package io.shareddb.server.launcher.management;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.server.client.ApiRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code shareddb kill}. */
@Command(name = "kill", description = "Ends a session of a database client, or only what it executes.")
final class KillCommand extends ChangeCommand {
    @Parameters(paramLabel = "SESSION", description = "Its id, as shareddb sessions and SHOW PROCESSLIST show it.")
    private String id = "";

    @Option(names = "--query", description = "Only end its statement.")
    private boolean query;

    @Override
    ApiRequest request() {
        return ApiRequest.change("DELETE", "/v1/sessions/" + ApiRequest.encode(id) + (query ? "/query" : ""), null);
    }

    @Override
    String sentence(JsonNode result) {
        return (query ? "the statement of session " : "session ") + id + " is ended";
    }
}
