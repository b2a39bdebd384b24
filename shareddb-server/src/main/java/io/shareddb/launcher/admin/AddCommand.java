package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiRequest;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code shareddb node add}. */
@Command(
        name = "add",
        description = {
            "Add a waiting node to the cluster.",
            "Start the new node first, with an empty data directory, the cluster's CLUSTER_SECRET"
                    + " and DISCOVERY=wait. A node that is started with PEERS joins without this command."
        })
final class AddCommand extends ChangeCommand {
    @Parameters(
            paramLabel = "ADDRESS",
            description = "The host of the new node, or HOST:PORT if its CLUSTER_PORT is not 7071.")
    private String address = "";

    @Override
    ApiRequest request() {
        return ApiRequest.change("POST", "/v1/nodes", Map.of("address", address));
    }

    @Override
    boolean isLong() {
        return true;
    }

    @Override
    String sentence(JsonNode result) {
        return address + " has joined the cluster";
    }
}
