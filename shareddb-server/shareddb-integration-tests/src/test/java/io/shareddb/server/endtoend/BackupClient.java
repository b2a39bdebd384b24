package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.junit.internal.Poll;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A test client for the backup and restore routes. Request bodies use the quoting of {@link ApiClient#send}. */
public record BackupClient(ApiClient api) {
    public static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    public BackupClient(int port) {
        this(new ApiClient(port));
    }

    /** Starts an operation, waits for it to succeed, and returns its result. */
    public JsonNode run(String path, String body) throws Exception {
        return awaitSuccess(api.send("POST", path, body));
    }

    public JsonNode awaitSuccess(ApiClient.Response started) {
        JsonNode operation = awaitCompletion(started);
        assertThat(operation.path("state").asText()).as("%s", operation).isEqualTo("done");
        return operation.path("result");
    }

    public String awaitFailure(ApiClient.Response started) {
        JsonNode operation = awaitCompletion(started);
        assertThat(operation.path("state").asText()).as("%s", operation).isEqualTo("failed");
        return operation.at("/problem/detail").asText();
    }

    public JsonNode awaitCompletion(ApiClient.Response started) {
        assertThat(started.json().has("operation")).as(started.text()).isTrue();
        String path = "/v1/operations/" + started.json().at("/operation/id").asText();
        return Poll.value(
                () -> "the operation finishes: " + started.text(),
                TIMEOUT,
                () -> Optional.of(api.get(path).json()).filter(operation -> operation.hasNonNull("endedAt")));
    }

    public JsonNode preview(String path, String body) throws Exception {
        ApiClient.Response response = api.send("POST", path + "?dryRun=true", body);
        return response.status() == 200
                ? response.json()
                : api.get("/v1/previews/" + awaitSuccess(response).path("id").asText())
                        .json();
    }

    /** Waits until the backup target can rebuild the present state. */
    public void awaitArchived() {
        Instant now = Instant.now();
        Poll.until("the target reaches " + now, TIMEOUT, () -> {
            JsonNode to = api.get("/v1/cluster").json().at("/archive/to");
            return to.isTextual() && Instant.parse(to.asText()).isAfter(now);
        });
    }

    public JsonNode rollBack(String seq, String only) throws Exception {
        return run("/v1/restore", rollbackRequest(seq, only));
    }

    public static String rollbackRequest(String seq, String only) {
        return "{'toSeq':'" + seq + "','only':['" + only + "']}";
    }

    public static String path(JsonNode backup) {
        return "/v1/backups/" + backup.path("id").asText();
    }

    List<JsonNode> list() throws Exception {
        return api.get("/v1/backups").json().path("items").valueStream().toList();
    }

    public ApiClient.Response upload(byte[] file) throws Exception {
        return post("/v1/backups/upload?database=uploaded", "application/octet-stream", file);
    }

    ApiClient.Response post(String path, String contentType, byte[] body) throws Exception {
        HttpResponse<String> response = ApiContract.send(
                HTTP,
                request(path)
                        .header("Content-Type", contentType)
                        .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                        .build());
        return new ApiClient.Response(response.statusCode(), response.body());
    }

    public byte[] download(String path, long offset) throws Exception {
        HttpResponse<byte[]> response = HTTP.send(
                request(path).header("Range", "bytes=" + offset + "-").build(),
                HttpResponse.BodyHandlers.ofByteArray());
        assertThat(response.statusCode()).isEqualTo(206);
        return response.body();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + api.port() + path))
                .timeout(TIMEOUT)
                .header("Authorization", api.authorization());
    }
}
