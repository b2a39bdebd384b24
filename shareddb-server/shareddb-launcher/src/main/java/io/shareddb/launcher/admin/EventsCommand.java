package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.EventStream;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.Column;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Figures;
import io.shareddb.launcher.terminal.Output;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code shareddb event list}. */
@Command(name = "list", description = "List the recent events of the cluster, oldest first.")
final class EventsCommand extends ApiCommand {
    private static final List<Column> COLUMNS = List.of(
            Column.of("AT", "/at").as(Figures::time),
            Column.of("LEVEL", "/level"),
            Column.of("NODE", "/node"),
            Column.of("EVENT", "/text").as(JsonNode::asText),
            Column.of("DETAIL", "/detail").as(JsonNode::asText),
            Column.of("NODE POSITIONS", "/votes").as(EventsCommand::votes));

    /** Formats the last transaction of each node at the time of a leader change. */
    private static String votes(JsonNode votes) {
        List<String> known = new ArrayList<>();
        votes.forEach(vote ->
                known.add(vote.path("node").asText() + ": " + vote.path("seq").asText("unknown")));
        return String.join(", ", known);
    }

    @Option(
            names = {"-f", "--follow"},
            description = "Keep printing new events until you press Ctrl-C.")
    private boolean follow;

    @Override
    int run(ManagementClient cluster, Output output) throws InterruptedException {
        JsonNode answer = cluster.call(ApiRequest.get("/v1/events"));
        List<JsonNode> events = new ArrayList<>();
        answer.path("items").forEach(events::add);
        Collections.reverse(events); // Print the oldest event first, as in a log.
        if (!follow) {
            output.list(answer, events, COLUMNS);
            return ExitCodes.OK;
        }
        events.forEach(event -> output.line(event, COLUMNS));
        String last =
                events.isEmpty() ? "" : events.get(events.size() - 1).path("id").asText();
        new EventStream(cluster, last).follow(new EventStream.Listener() {
            @Override
            public boolean event(String name, JsonNode data) {
                if (name.equals("event")) {
                    output.line(data, COLUMNS);
                }
                return true;
            }

            @Override
            public void interrupted(String reason) {
                output.terminal().message(reason + "; reconnecting");
            }
        });
        return ExitCodes.OK;
    }
}
