package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.shareddb.launcher.client.ApiException;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.client.UnreachableException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Writes the ZIP file of {@link SupportBundleCommand}, including a list of missing parts. Not thread-safe. */
final class SupportBundle implements AutoCloseable {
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
            JsonNode response = cluster.call(ApiRequest.get("/v1/nodes/" + ApiRequest.encode(node) + "/diagnostics"));
            Map<String, String> files = new HashMap<>();
            response.path("files")
                    .properties()
                    .forEach(file -> files.put(file.getKey(), file.getValue().asText()));
            addFiles(node, files);
        } catch (ApiException | UnreachableException e) {
            recordMissing(node, String.valueOf(e.getMessage()));
        }
    }

    void addFiles(String node, Map<String, String> files) throws IOException {
        for (Map.Entry<String, String> file : files.entrySet()) {
            write(node + "/" + file.getKey(), file.getValue());
        }
    }

    void recordMissing(String part, String reason) {
        missingParts.add(part + " is missing: " + reason);
    }

    List<String> missingParts() {
        return missingParts;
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
