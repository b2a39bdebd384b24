package io.shareddb.server.launcher.management;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.server.client.ApiRequest;
import io.shareddb.server.launcher.terminal.Column;
import io.shareddb.server.launcher.terminal.Figures;
import io.shareddb.server.launcher.terminal.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code shareddb restore}. */
@Command(
        name = "restore",
        description = {
            "Gives the database the state of a transaction, a time or a backup.",
            "Nothing is erased: the restore can be undone in the same way. Look at it first with --preview."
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
            description = "A sequence number, a time such as 2026-12-01T10:00Z, or a backup.")
    private String at = "";

    @Option(names = "--only", split = ",", paramLabel = "DATABASE[.TABLE]", description = "Restore only these.")
    private List<String> only = new ArrayList<>();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Override
    ApiRequest request() {
        boolean seq = at.matches("\\d+");
        return seq || at.matches("\\d{4}-.*:.*")
                ? ApiRequest.change(
                        "POST", "/v1/restore", Map.of(seq ? "toSeq" : "toTime", Figures.withZone(at), "only", only))
                : ApiRequest.change("POST", BackupCommand.path(at) + "/restore", Map.of("only", only));
    }

    @Override
    boolean isLong() {
        return true;
    }

    @Override
    void confirm(Output output) {
        confirmation.ask(
                output,
                "This gives " + (only.isEmpty() ? "the database" : String.join(", ", only)) + " the state of " + at
                        + ".");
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
        lines.add("Applying it takes about " + Figures.seconds(preview.path("seconds")) + ".");
        lines.forEach(line -> output.terminal().print(line.replaceAll("\\p{Cc}", "?")));
    }

    private static String shown(JsonNode row) {
        return row.isArray() ? row.toString() : "no row";
    }

    @Override
    String sentence(JsonNode result) {
        if (result.path("tables").isEmpty() && result.path("definitions").isEmpty()) {
            return "nothing differed";
        }
        return "restored as of transaction " + result.path("seq").asText() + ". To undo it: shareddb restore --at "
                + result.path("undoSeq").asText() + (only.isEmpty() ? "" : " --only " + String.join(",", only));
    }
}
