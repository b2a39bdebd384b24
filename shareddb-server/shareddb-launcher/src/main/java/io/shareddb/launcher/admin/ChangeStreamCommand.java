package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.EventStream;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.Column;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Output;
import io.shareddb.launcher.terminal.ValueFormats;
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
            Column.of("SEQ", "/seq").formattedWith(JsonNode::asText),
            Column.of("TYPE", "/type"),
            Column.of("AT", "/at").formattedWith(ValueFormats::time),
            Column.of("DATABASE", "/database"),
            Column.of("TABLE", "/table"),
            Column.of("BEFORE", "/before").formattedWith(JsonNode::toString),
            Column.of("AFTER", "/after").formattedWith(JsonNode::toString),
            Column.of("SQL", "/sql"),
            Column.of("REASON", "/reason"));

    @Option(
            names = "--since",
            paramLabel = "SEQ",
            description = "The first transaction to print. Default: only new transactions, as with --follow.")
    private Optional<Long> fromSeq = Optional.empty();

    @Option(names = "--until", paramLabel = "SEQ", description = "The last transaction to print.")
    private Optional<Long> toSeq = Optional.empty();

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
                .withParameter("from", fromSeq.orElse(null))
                .withParameter("to", toSeq.orElse(null))
                .withParameter("tables", tables.isEmpty() ? null : String.join(",", tables))
                .withParameter("follow", String.valueOf(follow || fromSeq.isEmpty()));
        new EventStream(cluster, request, "").follow(new Printer(output));
        return ExitCodes.OK;
    }

    /** Prints each record once, although the node resends an interrupted transaction from its start. */
    private static final class Printer implements EventStream.Listener {
        private final Output output;
        private long receivedCount; // Both counters refer to the records of the current transaction.
        private long printedCount;

        Printer(Output output) {
            this.output = output;
        }

        @Override
        public boolean onEvent(String name, JsonNode record) {
            String type = record.path("type").asText();
            boolean shouldPrint =
                    switch (type) {
                        case "position" -> false;
                        case "schema", "end" -> output.isJson();
                        default -> ++receivedCount > printedCount;
                    };
            if (shouldPrint) {
                output.printItem(record, COLUMNS);
            }
            printedCount = Math.max(printedCount, receivedCount);
            if (type.equals("commit")) {
                receivedCount = 0;
                printedCount = 0;
            }
            return !type.equals("end") && !output.terminal().isOutputClosed();
        }

        @Override
        public void onInterrupted(String reason) {
            receivedCount = 0;
            output.terminal().printToStderr(reason + "; reconnecting");
        }
    }
}
