package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.EventStream;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.Column;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Output;
import io.shareddb.launcher.terminal.ValueFormats;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code shareddb event list}. */
@Command(name = "list", description = "List the recent events of the cluster, oldest first.")
final class EventsCommand extends ApiCommand {
    private static final List<Column> COLUMNS = List.of(
            Column.of("AT", "/at").formattedWith(ValueFormats::time),
            Column.of("LEVEL", "/level"),
            Column.of("NODE", "/node"),
            Column.of("EVENT", "/text").formattedWith(JsonNode::asText),
            Column.of("DETAIL", "/detail").formattedWith(JsonNode::asText),
            Column.of("NODE POSITIONS", "/votes").formattedWith(EventsCommand::formatPositions));

    /** Formats the last transaction of each node at the time of a leader change. */
    private static String formatPositions(JsonNode votes) {
        List<String> positions = new ArrayList<>();
        votes.forEach(vote -> positions.add(
                vote.path("node").asText() + ": " + vote.path("seq").asText("unknown")));
        return String.join(", ", positions);
    }

    @Option(
            names = {"-f", "--follow"},
            description = "Keep printing new events until you press Ctrl-C.")
    private boolean follow;

    @Override
    int run(ManagementClient cluster, Output output) throws InterruptedException {
        JsonNode response = cluster.call(ApiRequest.get("/v1/events"));
        List<JsonNode> events = new ArrayList<>();
        response.path("items").forEach(events::add);
        Collections.reverse(events); // Print the oldest event first, as in a log.
        if (!follow) {
            output.printList(response, events, COLUMNS);
            return ExitCodes.OK;
        }
        events.forEach(event -> output.printItem(event, COLUMNS));
        String lastEventId =
                events.isEmpty() ? "" : events.get(events.size() - 1).path("id").asText();
        new EventStream(cluster, lastEventId).follow(new EventStream.Listener() {
            @Override
            public boolean onEvent(String name, JsonNode data) {
                if (name.equals("event")) {
                    output.printItem(data, COLUMNS);
                }
                return true;
            }

            @Override
            public void onInterrupted(String reason) {
                output.terminal().printToStderr(reason + "; reconnecting");
            }
        });
        return ExitCodes.OK;
    }
}
