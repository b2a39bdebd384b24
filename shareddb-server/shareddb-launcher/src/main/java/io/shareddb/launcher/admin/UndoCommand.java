package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.terminal.Column;
import io.shareddb.launcher.terminal.Output;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code shareddb transaction undo} command. */
@Command(
        name = "undo",
        description = {
            "Undo one transaction, and keep all later transactions.",
            "The cluster commits a new transaction that gives the changed rows their previous values."
        })
final class UndoCommand extends ChangeCommand {
    /** The response arrives when the undo has ended, which takes minutes for millions of rows. */
    private static final Duration TIMEOUT = Duration.ofHours(1);

    private static final List<Column> WRITE_COLUMNS = List.of(
            Column.of("TABLE", "/table"),
            Column.of("CHANGE", "/kind"),
            Column.of("KEY", "/key"),
            Column.of("COLUMN", "/column"),
            Column.of("NOW", "/current"),
            Column.of("AFTER THE UNDO", "/restored"));

    /** The action for rows that a later transaction has changed. */
    enum OnConflict {
        refuse,
        keep,
        overwrite
    }

    /** The columns of an updated row that the undo compares and restores. */
    enum Columns {
        all,
        changed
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

    @Option(
            names = "--columns",
            paramLabel = "COLUMNS",
            defaultValue = "all",
            showDefaultValue = Visibility.ALWAYS,
            description = "The columns of an updated row to restore: all, or only those that the transaction changed."
                    + " With changed, later changes to other columns survive.")
    private Columns columns = Columns.all;

    @Option(
            names = "--fingerprint",
            paramLabel = "TEXT",
            description = "Undo nothing unless the effect equals that of the dry run that printed this fingerprint.")
    private Optional<String> fingerprint = Optional.empty();

    @Option(names = "--yes", description = "Has no effect, because this command never asks for confirmation.")
    private boolean unusedYes;

    @Override
    Change change() {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("onConflict", onConflict.name());
        if (columns != Columns.all) { // Older nodes reject the field.
            body.put("columns", columns.name());
        }
        fingerprint.ifPresent(text -> body.put("fingerprint", text));
        return new Change(
                ApiRequest.change("POST", "/v1/transactions/" + ApiRequest.encode(seq) + "/undo", body)
                        .withTimeout(TIMEOUT),
                this::successMessage);
    }

    @Override
    void printDryRunDetails(JsonNode preview, Output output) {
        if (!output.isHumanReadable() || !preview.path("allowed").asBoolean() || !preview.has("fingerprint")) {
            return;
        }
        ArrayNode lines = JsonNodeFactory.instance.arrayNode();
        for (JsonNode write : preview.path("writes")) {
            for (JsonNode value : write.path("values")) {
                lines.addObject()
                        .put("table", write.path("table").asText())
                        .put("kind", write.path("kind").asText())
                        .put("key", write.path("key").asText())
                        .setAll((ObjectNode) value);
            }
        }
        output.printSection(lines, WRITE_COLUMNS);
        int shown = preview.path("writes").size();
        long rows = preview.path("rows").asLong();
        if (shown < rows) {
            output.terminal().print("The table shows only the first " + shown + " of " + rows + " rows.");
        }
        output.terminal()
                .print("To make exactly these changes, replace --dry-run with --fingerprint "
                        + preview.path("fingerprint").asText());
    }

    private String successMessage(JsonNode result) {
        long rows = result.path("rows").asLong();
        int conflicts = result.path("conflictingRows").asInt();
        if (rows == 0) {
            return "The undo of transaction " + seq + " changed no rows.";
        }
        if (conflicts > 0 && onConflict == OnConflict.keep) {
            return "Transaction " + seq + " is partly undone. The undo changed " + rows(rows) + ", and skipped "
                    + rows(conflicts) + " with later changes.";
        }
        return "Transaction " + seq + " is undone. The undo changed " + rows(rows) + ".";
    }

    private static String rows(long count) {
        return count == 1 ? "1 row" : count + " rows";
    }
}
