package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code shareddb node drain}. */
@Command(
        name = "drain",
        description = {
            "Prepare a node for maintenance.",
            "A drained node hands over leadership and does not become the leader. Its /readyz probe"
                    + " fails until you resume or restart the node. The node continues to serve connected" + " clients."
        })
final class DrainCommand extends ChangeCommand {
    @Parameters(paramLabel = "NODE", description = "The name of the node.")
    private String node = "";

    @Override
    ApiRequest request() {
        return ofNode("POST", node, "/drain");
    }

    @Override
    String sentence(JsonNode result) {
        return node + " is drained";
    }
}
