package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.client.UnreachableException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Output;
import io.shareddb.node.admin.Diagnostics;
import io.shareddb.node.layout.NodeDirectories;
import io.shareddb.node.layout.NodeLayout;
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
            "Collect diagnostics in a ZIP file for a bug report.",
            "The file contains the status, settings, events and metrics of the cluster, and each"
                    + " node's recent log messages, threads and versions.",
            "The file contains no passwords, keys, secrets or rows. Log messages name accounts,"
                    + " addresses and tables, so review the file before you publish it."
        })
final class SupportBundleCommand extends ApiCommand {
    private static final DateTimeFormatter TIMESTAMP_FORMAT =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "The file to write. Default: shareddb-support-TIME.zip in the current directory.")
    private @Nullable Path file;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "The directory to read logs from if no node answers: a DATA_DIR, or the directory of"
                    + " 'shareddb up'. Default: $DATA_DIR, ./data or ./shareddb-data.")
    private @Nullable Path directory;

    @Override
    int run(ManagementClient cluster, Output output) throws InterruptedException, IOException {
        Path target =
                file == null ? Path.of("shareddb-support-" + TIMESTAMP_FORMAT.format(Instant.now()) + ".zip") : file;
        try (SupportBundle bundle = new SupportBundle(Files.newOutputStream(target), cluster)) {
            try {
                JsonNode nodes = bundle.addJson("cluster.json", "/v1/cluster").path("nodes");
                bundle.addJson("settings.json", "/v1/settings");
                bundle.addJson("events.json", "/v1/events");
                bundle.addJson("operations.json", "/v1/operations");
                bundle.addJson("metrics.json", "/v1/metrics?range=1h");
                bundle.addText("metrics.txt", "/metrics");
                for (JsonNode node : nodes) {
                    bundle.addNode(node.path("id").asText());
                }
            } catch (UnreachableException e) {
                bundle.recordMissing("The cluster status", String.valueOf(e.getMessage()));
                for (NodeLayout node : NodeDirectories.of(directory).nodes()) {
                    bundle.addFiles(
                            node.directory().toAbsolutePath().getFileName().toString(),
                            new Diagnostics(node, List.of()).logs());
                }
            }
            output.terminal().print(target.toString());
            bundle.missingParts().forEach(output.terminal()::printToStderr);
        }
        return ExitCodes.OK;
    }
}
