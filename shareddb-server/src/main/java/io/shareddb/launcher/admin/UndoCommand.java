package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiRequest;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code shareddb transaction undo}. */
@Command(
        name = "undo",
        description = {
            "Undo one transaction, and keep all later transactions.",
            "The cluster commits a new transaction that gives the changed rows their previous values."
        })
final class UndoCommand extends ChangeCommand {
    /** The treatment of rows that a later transaction changed. */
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
    ApiRequest request() {
        return ApiRequest.change(
                "POST",
                "/v1/transactions/" + ApiRequest.encode(seq) + "/undo",
                Map.of("onConflict", onConflict.name().toLowerCase(Locale.ROOT)));
    }

    @Override
    String sentence(JsonNode result) {
        long rows = result.path("rows").asLong();
        return "Transaction " + seq + " is undone. The undo changed " + rows + (rows == 1 ? " row" : " rows")
                + " and was committed as transaction " + result.path("seq").asText() + ".";
    }
}
