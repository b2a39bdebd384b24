package io.shareddb.server.launcher.management;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.server.client.ApiRequest;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code shareddb undo}. */
@Command(
        name = "undo",
        aliases = "revert",
        description = {
            "Takes one transaction back: a new transaction gives its rows their former values.",
            "What happened since stays. shareddb log shows transactions."
        })
final class RevertCommand extends ChangeCommand {
    /** What becomes of rows that have changed since. */
    enum OnConflict {
        refuse,
        keep,
        overwrite
    }

    @Parameters(paramLabel = "SEQ", description = "Its sequence number.")
    private String seq = "";

    @Option(
            names = "--on-conflict",
            paramLabel = "ACTION",
            defaultValue = "refuse",
            showDefaultValue = Visibility.ALWAYS,
            description = {
                "What to do about rows that have changed since: refuse everything, keep them as they are, or overwrite them.",
                "One of: ${COMPLETION-CANDIDATES}."
            })
    private OnConflict onConflict = OnConflict.refuse;

    @Option(names = "--yes", description = "Accepted as by restore; an undo never asks.")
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
        return result.path("rows").asLong() + " rows have their former values again, as of transaction "
                + result.path("seq").asText();
    }
}
