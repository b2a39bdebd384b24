package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code shareddb node resume}. */
@Command(name = "resume", description = "Return a drained node to normal service.")
final class ResumeCommand extends ChangeCommand {
    @Parameters(paramLabel = "NODE", description = "The name of the node.")
    private String node = "";

    @Override
    ApiRequest request() {
        return ofNode("POST", node, "/resume");
    }

    @Override
    String sentence(JsonNode result) {
        return node + " is resumed";
    }
}
