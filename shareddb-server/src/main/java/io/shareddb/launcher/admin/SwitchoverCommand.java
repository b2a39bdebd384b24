package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiRequest;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code shareddb cluster switchover}. */
@Command(
        name = "switchover",
        description = {
            "Make another node the leader.",
            "The command waits until the new leader is ready. Clients pause for a fraction of a"
                    + " second. A session gets an error if it had state that only the previous leader holds,"
                    + " such as a temporary table."
        })
final class SwitchoverCommand extends ChangeCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "NODE",
            description = "The new leader. Default: the most suitable follower.")
    private @Nullable String node;

    @Option(names = "--force", description = "Interrupt clients that are still busy after three seconds.")
    private boolean force;

    @Override
    ApiRequest request() {
        Map<String, Object> body = new HashMap<>();
        body.put("to", node);
        body.put("force", force);
        return ApiRequest.change("POST", "/v1/cluster/switchover", body);
    }

    @Override
    String sentence(JsonNode result) {
        return result.path("leader").asText(String.valueOf(node)) + " is the leader";
    }
}
