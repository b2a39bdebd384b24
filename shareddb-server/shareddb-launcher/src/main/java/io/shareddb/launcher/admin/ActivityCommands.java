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
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code shareddb session}, {@code shareddb statement} and {@code shareddb event}. */
final class ActivityCommands {
    private ActivityCommands() {}

    static CommandLine sessionGroup() {
        return CommandGroup.of(
                "session", "List and kill the sessions of database clients.", new ListSessions(), new KillSession());
    }

    static CommandLine statementGroup() {
        return CommandGroup.of("statement", "Find the statements that take the most time.", new ListStatements());
    }

    static CommandLine eventGroup() {
        return CommandGroup.of("event", "List the events of the cluster.", new ListEvents());
    }

    @Command(name = "list", description = "List the sessions on all nodes with their current statements.")
    static final class ListSessions extends ApiCommand {
        private static final List<Column> COLUMNS = List.of(
                Column.of("ID", "/id"),
                Column.of("USER", "/user"),
                Column.of("CLIENT", "/client"),
                Column.of("NODE", "/node"),
                Column.of("DATABASE", "/database"),
                Column.of("STATE", "/state"),
                Column.of("TIME", "/seconds").formattedWith(ValueFormats::seconds),
                Column.of("BLOCKED BY", "/blockedBy"),
                Column.of("STATEMENT", "/statement"));

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            return printItems(cluster.call(ApiRequest.get("/v1/sessions")), COLUMNS, output);
        }
    }

    @Command(name = "kill", description = "Close a session, or cancel only its current statement.")
    static final class KillSession extends ChangeCommand {
        @Parameters(paramLabel = "SESSION", description = "The ID from 'shareddb session list' or SHOW PROCESSLIST.")
        private String id = "";

        @Option(names = "--query", description = "Cancel the current statement, and keep the session open.")
        private boolean queryOnly;

        @Override
        Change change() {
            ApiRequest request = ApiRequest.change(
                    "DELETE", "/v1/sessions/" + ApiRequest.encode(id) + (queryOnly ? "/query" : ""), null);
            return new Change(
                    request,
                    result -> queryOnly
                            ? "The statement of session " + id + " is cancelled."
                            : "Session " + id + " is closed.");
        }
    }

    @Command(
            name = "list",
            description = {
                "List the statements that took the most time in total.",
                "Statements that differ only in their values count as one."
            })
    static final class ListStatements extends ApiCommand {
        private static final List<Column> SUMMARY_COLUMNS = List.of(
                Column.of("COUNT", "/count"),
                Column.of("TOTAL", "/totalSeconds").formattedWith(ValueFormats::seconds),
                Column.of("P50", "/p50").formattedWith(ValueFormats::millis),
                Column.of("P99", "/p99").formattedWith(ValueFormats::millis),
                Column.of("ERRORS", "/errors"),
                Column.of("DATABASE", "/database"),
                Column.of("STATEMENT", "/text"));
        private static final List<Column> SLOW_COLUMNS = List.of(
                Column.of("AT", "/at").formattedWith(ValueFormats::time),
                Column.of("DURATION", "/millis").formattedWith(ValueFormats::millis),
                Column.of("USER", "/user"),
                Column.of("NODE", "/node"),
                Column.of("ROWS READ", "/rowsRead"),
                Column.of("REASON", "/reason"),
                Column.of("STATEMENT", "/text"));

        @Option(
                names = "--since",
                paramLabel = "PERIOD",
                defaultValue = "1h",
                showDefaultValue = Visibility.ALWAYS,
                description = "The period to cover, such as 15m, 1h or 7d.")
        private String since = "";

        @Option(names = "--slow", description = "List individual slow statements instead.")
        private boolean slow;

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            return printItems(
                    cluster.call(ApiRequest.get(slow ? "/v1/statements/slow" : "/v1/statements")
                            .withParameter("range", since)),
                    slow ? SLOW_COLUMNS : SUMMARY_COLUMNS,
                    output);
        }
    }

    @Command(name = "list", description = "List the recent events of the cluster, oldest first.")
    static final class ListEvents extends ApiCommand {
        private static final List<Column> COLUMNS = List.of(
                Column.of("AT", "/at").formattedWith(ValueFormats::time),
                Column.of("LEVEL", "/level"),
                Column.of("NODE", "/node"),
                Column.of("EVENT", "/text").formattedWith(JsonNode::asText),
                Column.of("DETAIL", "/detail").formattedWith(JsonNode::asText),
                Column.of("NODE POSITIONS", "/votes").formattedWith(ListEvents::formatPositions));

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
            ApiRequest request = ApiRequest.get("/v1/events");
            JsonNode response = cluster.call(request);
            List<JsonNode> events =
                    new ArrayList<>(response.path("items").valueStream().toList());
            Collections.reverse(events); // Print the oldest event first, as in a log.
            if (!follow) {
                output.printList(response, events, COLUMNS);
                return ExitCodes.OK;
            }
            events.forEach(event -> output.printItem(event, COLUMNS));
            String lastEventId = events.isEmpty()
                    ? ""
                    : events.get(events.size() - 1).path("id").asText();
            new EventStream(cluster, request, lastEventId).follow(new EventStream.Listener() {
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
}
