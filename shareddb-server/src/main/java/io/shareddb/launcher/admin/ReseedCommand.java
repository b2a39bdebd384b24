package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.terminal.Output;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code shareddb node reseed}. */
@Command(
        name = "reseed",
        description = {
            "Replace a node's data with a copy from another node.",
            "The node serves no reads until the reseed is complete."
        })
final class ReseedCommand extends ChangeCommand {
    @Parameters(paramLabel = "NODE", description = "The name of the node.")
    private String node = "";

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Override
    ApiRequest request() {
        return ofNode("POST", node, "/reseed");
    }

    @Override
    void confirm(Output output) {
        confirmation.ask(output, "This deletes the data of " + node + " and copies it again from another node.");
    }

    @Override
    boolean isLong() {
        return true;
    }

    @Override
    String sentence(JsonNode result) {
        return node + " is reseeded";
    }
}
