package io.shareddb.server.launcher.management;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.server.client.ApiException;
import io.shareddb.server.client.ApiRequest;
import io.shareddb.server.client.ManagementClient;
import io.shareddb.server.client.UnreachableException;
import io.shareddb.server.launcher.terminal.ExitCodes;
import io.shareddb.server.launcher.terminal.Output;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code shareddb status}. */
@Command(name = "status", description = "Shows how the cluster is: in one sentence, and node by node.")
final class StatusCommand extends ClusterCommand {
    @Option(names = "--watch", description = "Show it anew every second, until Ctrl-C.")
    private boolean watch;

    @Option(
            names = "--history",
            paramLabel = "PERIOD",
            description = "Show how its figures were over that time: 1h, 7d.")
    private @Nullable String history;

    @Override
    int run(ManagementClient cluster, Output output) throws InterruptedException {
        if (history != null) {
            MetricsTable.print(cluster.call(ApiRequest.get("/v1/metrics").with("range", history)), output);
            return ExitCodes.OK;
        }
        while (watch) {
            String text;
            try {
                text = ClusterSummary.of(cluster.call(ApiRequest.get("/v1/cluster")), output.terminal());
            } catch (ApiException | UnreachableException e) { // it may come back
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
            text = BackupCommand.summary(cluster.call(ApiRequest.get("/v1/backups")));
        } catch (ApiException | UnreachableException e) {
            text = "The backups are not known: " + e.getMessage();
        }
        output.terminal().print(System.lineSeparator() + text);
    }
}
