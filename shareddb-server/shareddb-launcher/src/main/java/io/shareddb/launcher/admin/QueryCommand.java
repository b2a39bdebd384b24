package io.shareddb.launcher.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiException;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Output;
import io.shareddb.launcher.terminal.OutputFormat;
import io.shareddb.launcher.terminal.SecondsConverter;
import io.shareddb.launcher.terminal.Terminal;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code shareddb query} command, which runs one SQL statement through the API. */
@Command(
        name = "query",
        description = {
            "Run one SQL statement and print the result.",
            "The statement is read-only unless you add --write. The default format is a table on a"
                    + " terminal, and tab-separated values otherwise. For scripts and transactions, connect a"
                    + " database client to the client port of any node."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  shareddb query 'SELECT * FROM shop.orders WHERE city = :city' -p city=Lyon",
            "  shareddb query --output csv < report.sql > report.csv"
        })
final class QueryCommand extends ApiCommand {
    /** The time to wait for the first row, in addition to the statement's time limit. */
    private static final Duration FIRST_ROW_GRACE_PERIOD = Duration.ofSeconds(10);

    /** The node loads a backup before the first query of a point in time. */
    private static final Duration PAST_GRACE_PERIOD = Duration.ofHours(1);

    @Parameters(arity = "0..1", paramLabel = "SQL", description = "The statement. Default: standard input.")
    private @Nullable String sql;

    @Option(
            names = {"-p", "--parameter"},
            paramLabel = "NAME=VALUE",
            description = "The text value of :NAME in the statement. Use NAME:=JSON for a number, null or a list,"
                    + " as in -p 'ids:=[1,2]'. You can repeat this option.")
    private Map<String, String> parameters = new LinkedHashMap<>();

    @Option(
            names = {"-D", "--database"},
            paramLabel = "NAME",
            description = "The default database.")
    private @Nullable String database;

    @Option(names = "--write", description = "Allow the statement to change data.")
    private boolean write;

    @Option(
            names = "--at",
            paramLabel = "SEQ|TIME|BACKUP",
            description = "Read the data as it was at this transaction, time or backup.")
    private @Nullable String pointInTime;

    @Option(
            names = "--consistency",
            paramLabel = "LEVEL",
            description = "The read consistency: eventual, session, node or strong. Default: the READ_CONSISTENCY"
                    + " setting.")
    private @Nullable String consistency;

    @Option(names = "--limit", paramLabel = "ROWS", description = "The maximum number of rows. Default: no limit.")
    private int limit;

    @Option(
            names = "--formulas",
            description = "Keep CSV text that a spreadsheet would treat as a formula unchanged. By default, it is"
                    + " prefixed with an apostrophe.")
    private boolean formulas;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            converter = SecondsConverter.class,
            defaultValue = "60",
            showDefaultValue = Visibility.ALWAYS,
            description = "The time limit for the statement.")
    private int timeoutSeconds;

    @Override
    OutputFormat defaultFormat(Terminal terminal) {
        return terminal.isStdoutTerminal() ? OutputFormat.table : OutputFormat.tsv;
    }

    @Override
    int run(ManagementClient cluster, Output output) throws InterruptedException, IOException {
        Map<String, @Nullable Object> body = new HashMap<>();
        body.put("sql", sql == null ? output.terminal().readInput() : sql);
        body.put("parameters", parameterValues());
        body.put("database", database);
        body.put("write", write);
        body.put("consistency", consistency);
        body.put("limit", limit);
        body.put("atSeq", pointInTime == null ? null : OptionValues.restorePoint(cluster, pointInTime));
        body.put("timeoutSeconds", timeoutSeconds);
        if (pointInTime != null && output.terminal().isStdoutTerminal()) {
            output.terminal().printToStderr("The first query of a point in time waits until a backup is loaded.");
        }
        Duration gracePeriod = pointInTime == null ? FIRST_ROW_GRACE_PERIOD : PAST_GRACE_PERIOD;
        ApiRequest request = ApiRequest.change("POST", "/v1/query", body)
                .accepting("application/x-ndjson")
                .withTimeout(gracePeriod.plusSeconds(timeoutSeconds));
        try (InputStream response = cluster.stream(request)) {
            new ResultPrinter(formulas ? output.allowingFormulas() : output).print(response);
            return ExitCodes.OK;
        } catch (ApiException e) {
            if (e.code().equals("read-only")) {
                throw new CommandException(ExitCodes.REFUSED, "the statement is not read-only. Add --write to run it.");
            }
            throw e;
        } catch (IOException e) {
            throw new CommandException(
                    ExitCodes.FAILED,
                    "the result is incomplete: " + FailureText.of(e)
                            + ". If the node has aborted it, the node's log names the reason.");
        }
    }

    private Map<String, Object> parameterValues() {
        Map<String, Object> values = new HashMap<>();
        parameters.forEach((name, text) -> {
            if (name.endsWith(":")) {
                values.put(name.substring(0, name.length() - 1), parseJson(name, text));
            } else {
                values.put(name, text);
            }
        });
        return values;
    }

    private static JsonNode parseJson(String name, String text) {
        try {
            return ManagementClient.JSON.readTree(text);
        } catch (JsonProcessingException e) {
            throw new CommandException(ExitCodes.USAGE, "-p " + name + "=" + text + " (expected: JSON after :=)");
        }
    }
}
