package io.shareddb.server.launcher.management;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.server.client.ApiRequest;
import io.shareddb.server.client.EventStream;
import io.shareddb.server.client.ManagementClient;
import io.shareddb.server.launcher.terminal.Column;
import io.shareddb.server.launcher.terminal.ExitCodes;
import io.shareddb.server.launcher.terminal.Figures;
import io.shareddb.server.launcher.terminal.Output;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code shareddb changes}. */
@Command(name = "changes", description = "Prints committed row changes in order, and goes on when a node fails.")
final class ChangesCommand extends ClusterCommand {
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

    @Option(names = "--from", paramLabel = "SEQ", description = "The first transaction. Default: follow from now on.")
    private Optional<Long> from = Optional.empty();

    @Option(names = "--to", paramLabel = "SEQ", description = "The last transaction.")
    private Optional<Long> to = Optional.empty();

    @Option(names = "--tables", paramLabel = "NAMES", description = "Only these, for example shop.orders,crm.*")
    private Optional<String> tables = Optional.empty();

    @Option(
            names = {"-f", "--follow"},
            description = "Wait for new transactions, until Ctrl-C.")
    private boolean follow;

    @Override
    int run(ManagementClient cluster, Output output) throws InterruptedException {
        ApiRequest request = ApiRequest.get("/v1/changes")
                .with("from", from.orElse(null))
                .with("to", to.orElse(null))
                .with("tables", tables.orElse(null))
                .with("follow", String.valueOf(follow || from.isEmpty()));
        new EventStream(cluster, request, "").follow(new Printer(output));
        return ExitCodes.OK;
    }

    /** Prints each record once, although a transaction that broke off is sent again from its beginning. */
    private static final class Printer implements EventStream.Listener {
        private final Output output;
        private long received; // records of the open transaction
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
            output.terminal().message(reason + "; asking again");
        }
    }
}
