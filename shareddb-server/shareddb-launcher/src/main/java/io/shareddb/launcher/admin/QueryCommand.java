package io.shareddb.launcher.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiException;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.IoErrors;
import io.shareddb.launcher.terminal.Output;
import io.shareddb.launcher.terminal.OutputFormat;
import io.shareddb.launcher.terminal.Terminal;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code shareddb query}. */
@Command(
        name = "query",
        description = {
            "Run one SQL statement and print the result.",
            "The statement is read-only unless you add --write. The default format is a table on a"
                    + " terminal, and tab-separated values otherwise. For scripts and transactions, connect a"
                    + " MySQL client to the client port of any node."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  shareddb query 'SELECT * FROM shop.orders WHERE city = :city' -p city=Lyon",
            "  shareddb query --output csv < report.sql > report.csv"
        })
final class QueryCommand extends ApiCommand {
    private static final Duration FIRST_ROW_TIMEOUT =
            Duration.ofSeconds(10); // This is added to the statement's time limit.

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
            names = "--timeout",
            paramLabel = "SECONDS",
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
        body.put("sql", sql == null ? StandardInput.readAll() : sql);
        body.put("parameters", parameterValues());
        body.put("database", database);
        body.put("write", write);
        body.put("consistency", consistency);
        body.put("limit", limit);
        body.put("atSeq", pointInTime);
        body.put("timeoutSeconds", timeoutSeconds);
        ApiRequest request = ApiRequest.change("POST", "/v1/query", body)
                .accepting("application/x-ndjson")
                .withTimeout(FIRST_ROW_TIMEOUT.plusSeconds(timeoutSeconds));
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(cluster.stream(request), StandardCharsets.UTF_8))) {
            new QueryResultPrinter(output).print(lines);
            return ExitCodes.OK;
        } catch (ApiException e) {
            if (e.code().equals("read-only")) {
                throw new CommandException(ExitCodes.REFUSED, "the statement is not read-only. Add --write to run it.");
            }
            throw e;
        } catch (IOException e) {
            throw new CommandException(ExitCodes.FAILED, "the result is incomplete: " + IoErrors.describe(e));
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
