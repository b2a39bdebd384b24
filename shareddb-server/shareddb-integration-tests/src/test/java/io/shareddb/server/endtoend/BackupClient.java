package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.junit.internal.Poll;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A test client for the backup and restore routes. Request bodies use the quoting of {@link ApiClient#send}. */
record BackupClient(ApiClient api) {
    static final Duration LIMIT = Duration.ofMinutes(3);

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    BackupClient(int port) {
        this(new ApiClient(port));
    }

    /** Starts an operation, waits for it to succeed, and returns its result. */
    JsonNode run(String path, String body) throws Exception {
        return done(api.send("POST", path, body));
    }

    JsonNode done(ApiClient.Answer started) {
        JsonNode operation = ended(started);
        assertThat(operation.path("state").asText()).as("%s", operation).isEqualTo("done");
        return operation.path("result");
    }

    String failure(ApiClient.Answer started) {
        JsonNode operation = ended(started);
        assertThat(operation.path("state").asText()).as("%s", operation).isEqualTo("failed");
        return operation.at("/problem/detail").asText();
    }

    JsonNode ended(ApiClient.Answer started) {
        assertThat(started.json().has("operation")).as(started.text()).isTrue();
        String path = "/v1/operations/" + started.json().at("/operation/id").asText();
        return Poll.value(() -> "it ends: " + started.text(), LIMIT, () -> Optional.of(
                        api.get(path).json())
                .filter(operation -> operation.hasNonNull("endedAt")));
    }

    JsonNode preview(String path, String body) throws Exception {
        ApiClient.Answer answer = api.send("POST", path + "?dryRun=true", body);
        return answer.status() == 200
                ? answer.json()
                : api.get("/v1/previews/" + done(answer).path("id").asText()).json();
    }

    JsonNode rollBack(String seq, String only) throws Exception {
        return run("/v1/restore", rollback(seq, only));
    }

    static String rollback(String seq, String only) {
        return "{'toSeq':'" + seq + "','only':['" + only + "']}";
    }

    static String path(JsonNode backup) {
        return "/v1/backups/" + backup.path("id").asText();
    }

    List<JsonNode> list() throws Exception {
        return api.get("/v1/backups").json().path("items").valueStream().toList();
    }

    ApiClient.Answer upload(byte[] file) throws Exception {
        return post("/v1/backups/upload?database=uploaded", "application/octet-stream", file);
    }

    ApiClient.Answer post(String path, String type, byte[] body) throws Exception {
        HttpResponse<String> answer = ApiContract.send(
                HTTP,
                request(path)
                        .header("Content-Type", type)
                        .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                        .build());
        return new ApiClient.Answer(answer.statusCode(), answer.body());
    }

    byte[] download(String path, long from) throws Exception {
        HttpResponse<byte[]> answer = HTTP.send(
                request(path).header("Range", "bytes=" + from + "-").build(), HttpResponse.BodyHandlers.ofByteArray());
        assertThat(answer.statusCode()).isEqualTo(206);
        return answer.body();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + api.port() + path))
                .timeout(LIMIT)
                .header("Authorization", ApiClient.AUTHORIZATION);
    }
}
