package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.shareddb.launcher.client.ApiException;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.client.UnreachableException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Output;
import io.shareddb.node.admin.Diagnostics;
import io.shareddb.node.layout.NodeDirectories;
import io.shareddb.node.layout.NodeLayout;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code shareddb support-bundle} command, which collects diagnostics in a ZIP file. */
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
                bundle.addJson("engine-settings.json", "/v1/engine/settings");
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
                    bundle.addLocalLogs(node);
                }
            }
            output.terminal().print(target.toString());
            bundle.missingParts.forEach(output.terminal()::printToStderr);
        }
        return ExitCodes.OK;
    }

    /** Writes the ZIP file, including a list of missing parts. Not thread-safe. */
    private static final class SupportBundle implements AutoCloseable {
        private final ZipOutputStream zip;
        private final ManagementClient cluster;
        private final List<String> missingParts = new ArrayList<>();

        /** Creates a bundle that writes to {@code out}. Closing the bundle also closes {@code out}. */
        SupportBundle(OutputStream out, ManagementClient cluster) {
            this.zip = new ZipOutputStream(out);
            this.cluster = cluster;
        }

        /**
         * Requests {@code path} and adds the response as the file {@code name}.
         *
         * @return the response, or a {@link MissingNode} if the API returned an error
         * @throws UnreachableException if no node responds
         */
        JsonNode addJson(String name, String path) throws IOException, InterruptedException {
            try {
                JsonNode response = cluster.call(ApiRequest.get(path));
                write(name, response.toPrettyString());
                return response;
            } catch (ApiException e) {
                recordMissing(name, String.valueOf(e.getMessage()));
                return MissingNode.getInstance();
            }
        }

        void addText(String name, String path) throws IOException, InterruptedException {
            try (InputStream text = cluster.stream(ApiRequest.get(path).accepting("text/plain"))) {
                write(name, new String(text.readAllBytes(), StandardCharsets.UTF_8));
            } catch (ApiException e) {
                recordMissing(name, String.valueOf(e.getMessage()));
            }
        }

        void addNode(String node) throws IOException, InterruptedException {
            try {
                JsonNode response =
                        cluster.call(ApiRequest.get("/v1/nodes/" + ApiRequest.encode(node) + "/diagnostics"));
                for (Map.Entry<String, JsonNode> file : response.path("files").properties()) {
                    write(node + "/" + file.getKey(), file.getValue().asText());
                }
            } catch (ApiException | UnreachableException e) {
                recordMissing(node, String.valueOf(e.getMessage()));
            }
        }

        void addLocalLogs(NodeLayout node) throws IOException {
            for (Map.Entry<String, String> file :
                    new Diagnostics(node, List.of()).logs().entrySet()) {
                write(node.directory().toAbsolutePath().getFileName() + "/" + file.getKey(), file.getValue());
            }
        }

        void recordMissing(String part, String reason) {
            missingParts.add(part + " is missing: " + reason);
        }

        private void write(String name, String text) throws IOException {
            zip.putNextEntry(new ZipEntry(name));
            zip.write(text.getBytes(StandardCharsets.UTF_8));
            zip.closeEntry();
        }

        @Override
        public void close() throws IOException {
            if (!missingParts.isEmpty()) {
                write("missing.txt", String.join("\n", missingParts) + "\n");
            }
            zip.close();
        }
    }
}
