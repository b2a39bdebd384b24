package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.EventStream;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.Column;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Figures;
import io.shareddb.launcher.terminal.Output;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code shareddb change stream}. */
@Command(
        name = "stream",
        description = {
            "Print the committed row changes in commit order.",
            "If a node fails, the command continues on the next node in --url and prints no change" + " twice."
        })
final class ChangeStreamCommand extends ApiCommand {
    private static final List<Column> COLUMNS = List.of(
            Column.of("SEQ", "/seq").as(JsonNode::asText),
            Column.of("TYPE", "/type"),
            Column.of("AT", "/at").as(Figures::time),
            Column.of("DATABASE", "/database"),
            Column.of("TABLE", "/table"),
            Column.of("BEFORE", "/before").as(JsonNode::toString),
            Column.of("AFTER", "/after").as(JsonNode::toString),
            Column.of("SQL", "/sql"),
            Column.of("REASON", "/reason"));

    @Option(
            names = "--since",
            paramLabel = "SEQ",
            description = "The first transaction to print. Default: only new transactions, as with --follow.")
    private Optional<Long> from = Optional.empty();

    @Option(names = "--until", paramLabel = "SEQ", description = "The last transaction to print.")
    private Optional<Long> to = Optional.empty();

    @Option(
            names = "--table",
            split = ",",
            paramLabel = "DATABASE.TABLE",
            description = "Print only the changes of these tables, such as shop.orders or crm.*.")
    private List<String> tables = List.of();

    @Option(
            names = {"-f", "--follow"},
            description = "Keep printing new transactions until you press Ctrl-C.")
    private boolean follow;

    @Override
    int run(ManagementClient cluster, Output output) throws InterruptedException {
        ApiRequest request = ApiRequest.get("/v1/changes")
                .with("from", from.orElse(null))
                .with("to", to.orElse(null))
                .with("tables", tables.isEmpty() ? null : String.join(",", tables))
                .with("follow", String.valueOf(follow || from.isEmpty()));
        new EventStream(cluster, request, "").follow(new Printer(output));
        return ExitCodes.OK;
    }

    /** Prints each record once, although the node resends an interrupted transaction from its start. */
    private static final class Printer implements EventStream.Listener {
        private final Output output;
        private long received; // Both counters refer to the records of the current transaction.
        private long printed;

        Printer(Output output) {
            this.output = output;
        }

        @Override
        public boolean event(String name, JsonNode record) {
            String type = record.path("type").asText();
            boolean print =
                    switch (type) {
                        case "position" -> false;
                        case "schema", "end" -> output.json();
                        default -> ++received > printed;
                    };
            if (print) {
                output.line(record, COLUMNS);
            }
            printed = Math.max(printed, received);
            if (type.equals("commit")) {
                received = 0;
                printed = 0;
            }
            return !type.equals("end") && !output.terminal().closed();
        }

        @Override
        public void interrupted(String reason) {
            received = 0;
            output.terminal().message(reason + "; reconnecting");
        }
    }
}
