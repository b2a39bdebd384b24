package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.terminal.Output;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code shareddb node remove}. */
@Command(
        name = "remove",
        description = {
            "Remove a node from the cluster permanently.",
            "The node may be running or down. If it is the leader, the cluster performs a"
                    + " switchover first. A removed node stops serving clients, and can rejoin only with an"
                    + " empty data directory."
        })
final class RemoveCommand extends ChangeCommand {
    @Parameters(paramLabel = "NODE", description = "The name of the node.")
    private String node = "";

    @Option(
            names = "--force",
            description = "Remove the node even if the remaining nodes have no quorum. Writes then stop until"
                    + " enough nodes are up.")
    private boolean force;

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Override
    ApiRequest request() {
        ApiRequest removal = ofNode("DELETE", node, "");
        return force ? removal.with("force", true) : removal;
    }

    @Override
    void confirm(Output output) {
        confirmation.ask(output, "This permanently removes " + node + " from the cluster.");
    }

    @Override
    String sentence(JsonNode result) {
        return node + " is removed";
    }
}
