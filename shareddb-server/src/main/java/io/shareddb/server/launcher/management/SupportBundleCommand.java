package io.shareddb.server.launcher.management;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.server.client.ManagementClient;
import io.shareddb.server.client.UnreachableException;
import io.shareddb.server.launcher.terminal.ExitCodes;
import io.shareddb.server.launcher.terminal.Output;
import io.shareddb.server.layout.NodeDirectories;
import io.shareddb.server.layout.NodeLayout;
import io.shareddb.server.management.Diagnostics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code shareddb support-bundle}. */
@Command(
        name = "support-bundle",
        description = {
            "Writes a file for a bug report.",
            "In it: how the cluster is, settings, events and figures, and of each node the last messages, threads and versions.",
            "It has no passwords, keys, secrets or rows. Logs name accounts, addresses and tables: look before you publish it."
        })
final class SupportBundleCommand extends ClusterCommand {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "Where to write it. Default: shareddb-support-TIME.zip here.")
    private @Nullable Path file;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "Where to look for logs if no node answers: DATA_DIR, or the directory of a cluster that up made."
                            + " Default: $DATA_DIR, ./data or ./shareddb-data.")
    private @Nullable Path directory;

    @Override
    int run(ManagementClient cluster, Output output) throws InterruptedException, IOException {
        Path target = file == null ? Path.of("shareddb-support-" + TIME.format(Instant.now()) + ".zip") : file;
        try (SupportBundle bundle = new SupportBundle(Files.newOutputStream(target), cluster)) {
            try {
                JsonNode nodes = bundle.add("cluster.json", "/v1/cluster").path("nodes");
                bundle.add("config.json", "/v1/settings");
                bundle.add("events.json", "/v1/events");
                bundle.add("operations.json", "/v1/operations");
                bundle.add("metrics.json", "/v1/metrics?range=1h");
                bundle.addText("metrics.txt", "/metrics");
                for (JsonNode node : nodes) {
                    bundle.addNode(node.path("id").asText());
                }
            } catch (UnreachableException e) {
                bundle.miss("the cluster", String.valueOf(e.getMessage()));
                for (NodeLayout node : NodeDirectories.of(directory).nodes()) {
                    bundle.addFiles(
                            node.directory().toAbsolutePath().getFileName().toString(),
                            new Diagnostics(node, List.of()).logs());
                }
            }
            output.terminal().print(target.toString());
            bundle.missing().forEach(output.terminal()::message);
        }
        return ExitCodes.OK;
    }
}
