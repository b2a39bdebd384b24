package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.EventStream;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.Column;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Output;
import io.shareddb.launcher.terminal.ValueFormats;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code shareddb transaction} and {@code shareddb change}, which read the same history. */
final class TransactionCommands {
    private static final List<Column> TRANSACTION_COLUMNS = List.of(
            Column.of("SEQ", "/seq"),
            Column.of("AT", "/at").formattedWith(ValueFormats::time),
            Column.of("ACCOUNT", "/by"),
            Column.of("ROWS", "/rows"),
            Column.of("CHANGES", "/summary"));
    private static final List<Column> CHANGE_COLUMNS = List.of(
            Column.of("TABLE", "/table"),
            Column.of("CHANGE", "/kind"),
            Column.of("KEY", "/key"),
            Column.of("COLUMN", "/column"),
            Column.of("BEFORE", "/before"),
            Column.of("AFTER", "/after"));

    private static final List<Column> ROW_HISTORY_COLUMNS = Stream.concat(
                    TRANSACTION_COLUMNS.stream().limit(3),
                    CHANGE_COLUMNS.stream().skip(1))
            .toList();

    private TransactionCommands() {}

    static CommandLine group() {
        return CommandGroup.of(
                "transaction",
                "Search the transaction history, and undo a transaction.",
                new Listing(),
                new Show(),
                new Undo());
    }

    static CommandLine changeGroup() {
        return CommandGroup.of("change", "Read the change stream.", new StreamChanges());
    }

    @Command(name = "show", description = "Show the rows that a transaction changed, before and after.")
    static final class Show extends ApiCommand {
        @Parameters(paramLabel = "SEQ", description = "The sequence number of the transaction.")
        private String seq = "";

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            JsonNode transaction = cluster.call(ApiRequest.get("/v1/transactions/" + ApiRequest.encode(seq)));
            output.printList(transaction, changedValues(transaction.path("changes")), CHANGE_COLUMNS);
            return ExitCodes.OK;
        }
    }

    @Command(name = "list", description = "List the committed transactions, newest first.")
    static final class Listing extends ApiCommand {

        @Option(
                names = "--since",
                paramLabel = "PERIOD|TIME",
                description = "The start of the search: a period such as 15m or 7d, or a time.")
        private String since = "";

        @Option(
                names = "--until",
                paramLabel = "TIME",
                description = "The end of the search, such as 2026-12-01T10:00:00Z.")
        private String until = "";

        @Option(
                names = "--table",
                paramLabel = "DATABASE.TABLE",
                description = "List only transactions that changed this table.")
        private String table = "";

        @Option(
                names = "--key",
                paramLabel = "KEY",
                description = "Show the history of the row in --table that has this primary key.")
        private String key = "";

        @Option(names = "--account", paramLabel = "NAME", description = "List only transactions of this account.")
        private String account = "";

        @Option(
                names = "--kind",
                paramLabel = "KIND",
                description = "List only this kind of change: insert, update, delete or schema.")
        private String kind = "";

        @Option(
                names = "--text",
                paramLabel = "TEXT",
                description = "Search for this text in statements, table names and transaction IDs.")
        private String text = "";

        @Option(
                names = "--before",
                paramLabel = "SEQ",
                description = "List only transactions with a lower sequence number.")
        private String before = "";

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {

            JsonNode page = cluster.call(searchRequest(before));
            while (!page.path("complete").asBoolean(true) && page.path("items").isEmpty()) {
                page = cluster.call(searchRequest(page.path("before").asText()));
            }
            ArrayNode tableRows = JsonNodeFactory.instance.arrayNode();
            for (JsonNode item : page.path("items")) {
                if (key.isEmpty()) {
                    tableRows.add(
                            newRow(item).put("rows", item.path("rows").asLong()).put("summary", summary(item)));
                } else {
                    changedValues(item.path("changes"))
                            .forEach(value -> tableRows.add(newRow(item).<ObjectNode>setAll((ObjectNode) value)));
                }
            }
            output.printList(page, tableRows, key.isEmpty() ? TRANSACTION_COLUMNS : ROW_HISTORY_COLUMNS);
            return ExitCodes.OK;
        }

        private ApiRequest searchRequest(String olderThan) {
            boolean sinceIsTimestamp = since.contains("T");
            return ApiRequest.get("/v1/transactions")
                    .withParameter("range", sinceIsTimestamp || since.isEmpty() ? null : since)
                    .withParameter("from", sinceIsTimestamp ? since : null)
                    .withParameter("to", emptyToNull(until))
                    .withParameter("table", emptyToNull(table))
                    .withParameter("key", emptyToNull(key))
                    .withParameter("account", emptyToNull(account))
                    .withParameter("kind", emptyToNull(kind))
                    .withParameter("text", emptyToNull(text))
                    .withParameter("before", emptyToNull(olderThan));
        }
    }

    private static ObjectNode newRow(JsonNode transaction) {
        JsonNode origin = transaction.path("origin");
        String client =
                origin.path("account").asText() + "@" + origin.path("address").asText();
        return JsonNodeFactory.instance
                .objectNode()
                .put("seq", transaction.path("seq").asText())
                .put("at", transaction.path("at").asText())
                .put("by", origin.isObject() ? client : "");
    }

    private static @Nullable String emptyToNull(String option) {
        return option.isEmpty() ? null : option;
    }

    /**
     * Returns the transaction's statement if it has one, or else its row counts, such as {@code shop.orders +1 ~2 -3}.
     */
    private static String summary(JsonNode transaction) {
        StringBuilder summary = new StringBuilder();
        for (JsonNode changedTable : transaction.path("tables")) {
            summary.append(summary.isEmpty() ? "" : ", ")
                    .append(changedTable.path("name").asText());
            appendCount(summary, " +", changedTable.path("inserted").asLong());
            appendCount(summary, " ~", changedTable.path("updated").asLong());
            appendCount(summary, " -", changedTable.path("deleted").asLong());
        }
        return transaction.path("statement").isTextual()
                ? transaction.path("statement").asText()
                : summary.toString();
    }

    private static void appendCount(StringBuilder summary, String sign, long rows) {
        if (rows > 0) {
            summary.append(sign).append(rows);
        }
    }

    /** Returns one table row for each column value that changed. */
    private static ArrayNode changedValues(JsonNode changes) {
        ArrayNode values = JsonNodeFactory.instance.arrayNode();
        for (JsonNode change : changes) {
            for (int i = 0; i < change.path("columns").size(); i++) {
                JsonNode oldValue = change.path("before").path(i);
                JsonNode newValue = change.path("after").path(i);
                if (!oldValue.equals(newValue)) {
                    ObjectNode line = values.addObject()
                            .put("table", change.path("table").asText())
                            .put("kind", change.path("kind").asText())
                            .put("key", change.path("key").asText())
                            .put("column", change.path("columns").path(i).asText());
                    line.set("before", oldValue.isMissingNode() ? line.nullNode() : oldValue);
                    line.set("after", newValue.isMissingNode() ? line.nullNode() : newValue);
                }
            }
        }
        return values;
    }

    @Command(
            name = "undo",
            description = {
                "Undo one transaction, and keep all later transactions.",
                "The cluster commits a new transaction that gives the changed rows their previous values."
            })
    static final class Undo extends ChangeCommand {
        /** The action for rows that a later transaction has changed. */
        enum OnConflict {
            refuse,
            keep,
            overwrite
        }

        @Parameters(paramLabel = "SEQ", description = "The sequence number from 'shareddb transaction list'.")
        private String seq = "";

        @Option(
                names = "--on-conflict",
                paramLabel = "ACTION",
                defaultValue = "refuse",
                showDefaultValue = Visibility.ALWAYS,
                description = "The action if a later transaction changed the same rows: refuse the whole undo, keep"
                        + " those rows, or overwrite them.")
        private OnConflict onConflict = OnConflict.refuse;

        @Option(names = "--yes", description = "Has no effect, because this command never asks for confirmation.")
        private boolean unusedYes;

        @Override
        Change change() {
            ApiRequest request = ApiRequest.change(
                    "POST",
                    "/v1/transactions/" + ApiRequest.encode(seq) + "/undo",
                    Map.of("onConflict", onConflict.name().toLowerCase(Locale.ROOT)));
            return new Change(request, this::successMessage);
        }

        private String successMessage(JsonNode result) {
            long rows = result.path("rows").asLong();
            return "Transaction " + seq + " is undone. The undo changed " + rows + (rows == 1 ? " row" : " rows")
                    + " and was committed as transaction " + result.path("seq").asText() + ".";
        }
    }

    /** The {@code shareddb change stream} command, which prints committed row changes. */
    @Command(
            name = "stream",
            description = {
                "Print the committed row changes in commit order.",
                "If a node fails, the command continues on the next node in --url and prints no change twice."
            })
    static final class StreamChanges extends ApiCommand {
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
                boolean shouldPrint = switch (type) {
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
}
