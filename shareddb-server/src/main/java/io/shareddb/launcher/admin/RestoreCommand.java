package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.terminal.Column;
import io.shareddb.launcher.terminal.Figures;
import io.shareddb.launcher.terminal.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code shareddb cluster restore}. */
@Command(
        name = "restore",
        description = {
            "Restore the data to a transaction, a time or a backup.",
            "A restore keeps the transaction history, so a second restore can reverse it. Use"
                    + " --dry-run first to see the rows that would change."
        })
final class RestoreCommand extends ChangeCommand {
    private static final List<Column> COLUMNS = List.of(
            Column.of("TABLE", "/name"),
            Column.of("ACTION", "/action"),
            Column.of("INSERTS", "/inserted"),
            Column.of("UPDATES", "/updated"),
            Column.of("DELETES", "/deleted"));

    @Option(
            names = "--at",
            required = true,
            paramLabel = "SEQ|TIME|BACKUP",
            description = "A sequence number, a time such as 2026-12-01T10:00Z, or the ID or name of a backup.")
    private String at = "";

    @Option(
            names = "--table",
            split = ",",
            paramLabel = "DATABASE[.TABLE]",
            description = "Restore only these databases or tables.")
    private List<String> only = new ArrayList<>();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Override
    ApiRequest request() {
        boolean seq = isSeq();
        return seq || isTime()
                ? ApiRequest.change(
                        "POST", "/v1/restore", Map.of(seq ? "toSeq" : "toTime", Figures.withZone(at), "only", only))
                : ApiRequest.change("POST", BackupCommands.path(at) + "/restore", Map.of("only", only));
    }

    @Override
    boolean isLong() {
        return true;
    }

    @Override
    void confirm(Output output) {
        confirmation.ask(
                output,
                "This restores " + (only.isEmpty() ? "all data" : "the data of " + String.join(", ", only)) + " to "
                        + target() + ".");
    }

    @Override
    void showDetails(JsonNode preview, Output output) {
        if (!output.forPeople()) {
            return;
        }
        output.section(preview.path("tables"), COLUMNS);
        List<String> lines = new ArrayList<>(List.of(""));
        for (JsonNode table : preview.path("tables")) {
            if (!table.path("examples").isEmpty()) {
                lines.add(table.path("name").asText() + " " + table.path("columns") + ", first rows:");
            }
            table.path("examples")
                    .forEach(row -> lines.add("  " + shown(row.path("before")) + " -> " + shown(row.path("after"))));
        }
        preview.path("definitions").forEach(definition -> lines.add(definition.asText()));
        lines.add("The restore will take about " + Figures.seconds(preview.path("seconds")) + ".");
        lines.forEach(line -> output.terminal().print(line.replaceAll("\\p{Cc}", "?")));
    }

    private static String shown(JsonNode row) {
        return row.isArray() ? row.toString() : "no row";
    }

    @Override
    String sentence(JsonNode result) {
        if (result.path("tables").isEmpty() && result.path("definitions").isEmpty()) {
            return "The data already matches " + target() + ", so nothing was changed.";
        }
        return "Restored the data to " + target() + ". The restore was committed as transaction "
                + result.path("seq").asText() + "." + System.lineSeparator()
                + "To reverse it, run: shareddb cluster restore --at "
                + result.path("undoSeq").asText() + (only.isEmpty() ? "" : " --table " + String.join(",", only));
    }

    private boolean isSeq() {
        return at.matches("\\d+");
    }

    private boolean isTime() {
        return at.matches("\\d{4}-.*:.*");
    }

    private String target() {
        if (isSeq()) {
            return "its state after transaction " + at;
        }
        return (isTime() ? "its state at " : "its state in backup ") + at;
    }
}
