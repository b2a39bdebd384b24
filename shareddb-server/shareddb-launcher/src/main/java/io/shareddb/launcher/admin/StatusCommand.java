package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.shareddb.launcher.client.ApiException;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.client.UnreachableException;
import io.shareddb.launcher.terminal.Column;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Output;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code shareddb status}. */
@Command(
        name = "status",
        description = {
            "Show the health of the cluster and of each node.",
            "The exit code is 6 if the cluster has no leader."
        })
final class StatusCommand extends ApiCommand {
    @Option(
            names = {"-f", "--follow"},
            description = "Refresh the status every second until you press Ctrl-C.")
    private boolean follow;

    @Option(
            names = "--history",
            paramLabel = "PERIOD",
            description = "Show the throughput, latency and lag over a period, such as 1h or 7d.")
    private @Nullable String historyPeriod;

    @Override
    int run(ManagementClient cluster, Output output) throws InterruptedException {
        if (historyPeriod != null) {
            MetricsTable.print(
                    cluster.call(ApiRequest.get("/v1/metrics").withParameter("range", historyPeriod)), output);
            return ExitCodes.OK;
        }
        while (follow) {
            String text;
            try {
                text = ClusterSummary.format(cluster.call(ApiRequest.get("/v1/cluster")), output.terminal());
            } catch (ApiException | UnreachableException e) { // Keep polling, because the node may recover.
                text = String.valueOf(e.getMessage());
            }
            output.terminal().redraw(text);
            TimeUnit.SECONDS.sleep(1);
        }
        JsonNode response = cluster.call(ApiRequest.get("/v1/cluster"));
        if (output.isHumanReadable()) {
            output.terminal().print(ClusterSummary.format(response, output.terminal()));
            printBackupSummary(cluster, output);
        } else {
            output.printList(response, response.path("nodes"), ClusterSummary.NODE_COLUMNS);
        }
        return ClusterSummary.hasLeader(response) ? ExitCodes.OK : ExitCodes.UNREACHABLE;
    }

    private static void printBackupSummary(ManagementClient cluster, Output output) throws InterruptedException {
        String text;
        try {
            text = BackupCommands.summary(cluster.call(ApiRequest.get("/v1/backups")));
        } catch (ApiException | UnreachableException e) {
            text = "Cannot list the backups: " + e.getMessage();
        }
        output.terminal().print(System.lineSeparator() + text);
    }

    /** Prints the response of {@code GET /v1/metrics} with a row for each time and a column for each series. */
    static final class MetricsTable {
        private MetricsTable() {}

        static void print(JsonNode response, Output output) {
            List<Column> columns = new ArrayList<>();
            columns.add(Column.of("TIME", "/time").formattedWith(io.shareddb.launcher.terminal.ValueFormats::time));
            List<String> names = new ArrayList<>();
            response.path("series").fieldNames().forEachRemaining(names::add);
            names.forEach(name -> columns.add(Column.of(heading(name), "/" + name)));
            ArrayNode rows = ManagementClient.JSON.createArrayNode();
            JsonNode times = response.path("times");
            for (int i = 0; i < times.size(); i++) {
                ObjectNode row = rows.addObject();
                row.put("time", Instant.ofEpochSecond(times.get(i).asLong()).toString());
                for (String name : names) {
                    row.set(name, response.path("series").path(name).path(i));
                }
            }
            output.printList(response, rows, columns);
        }

        private static String heading(String series) {
            return series.toUpperCase(Locale.ROOT)
                    + switch (series) {
                        case "writes", "reads" -> "/S";
                        case "p50", "p99" -> " MS";
                        default -> " BEHIND";
                    };
        }
    }
}
