package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiException;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.client.UnreachableException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Output;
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
final class StatusCommand extends ClusterCommand {
    @Option(
            names = {"-f", "--follow"},
            description = "Refresh the status every second until you press Ctrl-C.")
    private boolean follow;

    @Option(
            names = "--history",
            paramLabel = "PERIOD",
            description = "Show the throughput, latency and lag over a period, such as 1h or 7d.")
    private @Nullable String history;

    @Override
    int run(ManagementClient cluster, Output output) throws InterruptedException {
        if (history != null) {
            MetricsTable.print(cluster.call(ApiRequest.get("/v1/metrics").with("range", history)), output);
            return ExitCodes.OK;
        }
        while (follow) {
            String text;
            try {
                text = ClusterSummary.of(cluster.call(ApiRequest.get("/v1/cluster")), output.terminal());
            } catch (ApiException | UnreachableException e) { // the node may recover
                text = String.valueOf(e.getMessage());
            }
            output.terminal().screen(text);
            TimeUnit.SECONDS.sleep(1);
        }
        JsonNode answer = cluster.call(ApiRequest.get("/v1/cluster"));
        if (output.forPeople()) {
            output.terminal().print(ClusterSummary.of(answer, output.terminal()));
            printCoverage(cluster, output);
        } else {
            output.list(answer, answer.path("nodes"), ClusterSummary.NODES);
        }
        return ClusterSummary.led(answer) ? ExitCodes.OK : ExitCodes.UNREACHABLE;
    }

    private static void printCoverage(ManagementClient cluster, Output output) throws InterruptedException {
        String text;
        try {
            text = BackupCommands.summary(cluster.call(ApiRequest.get("/v1/backups")));
        } catch (ApiException | UnreachableException e) {
            text = "Cannot list the backups: " + e.getMessage();
        }
        output.terminal().print(System.lineSeparator() + text);
    }
}
