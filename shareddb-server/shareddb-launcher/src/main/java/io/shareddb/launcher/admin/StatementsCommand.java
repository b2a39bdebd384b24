package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.Column;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Output;
import io.shareddb.launcher.terminal.ValueFormats;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** {@code shareddb statement list}. */
@Command(
        name = "list",
        description = {
            "List the statements that took the most time in total.",
            "Statements that differ only in their values count as one."
        })
final class StatementsCommand extends ApiCommand {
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
        JsonNode response = cluster.call(
                ApiRequest.get(slow ? "/v1/statements/slow" : "/v1/statements").withParameter("range", since));
        output.printList(response, response.path("items"), slow ? SLOW_COLUMNS : SUMMARY_COLUMNS);
        return ExitCodes.OK;
    }
}
