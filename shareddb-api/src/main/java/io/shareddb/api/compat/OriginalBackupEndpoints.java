package io.shareddb.api.compat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.shareddb.api.admin.JsonBytes;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.cluster.member.ClusterJson;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The backup endpoints of Flux Shared DB. Long-running work continues as an operation, which the response identifies.
 * Thread-safe.
 *
 * @param features the groups with the current endpoints to which requests are delegated
 */
public record OriginalBackupEndpoints(List<EndpointGroup> features) implements EndpointGroup {
    private static final String ALL = "/v1/backups";
    private static final String ONE = ALL + "/{id}";

    record Listed(String fileName, long fileSize, String createdDateTime) {}

    @Override
    public String document() {
        return "original-backups";
    }

    @Override
    public List<Endpoint> endpoints() {
        Endpoint list = EndpointGroup.find(features, "GET", ALL);
        Endpoint file = EndpointGroup.find(features, "GET", ONE + "/file");
        Endpoint upload = change("/upload-sql", "POST", ALL + "/upload", request -> request);
        return List.of(
                Endpoint.of(
                        "GET",
                        "/listbackups",
                        list.scope(),
                        request -> listed(list.handler().handle(request))),
                Endpoint.of("GET", "/getbackupfile/{id}", file.scope(), file.handler()),
                upload.handledBy((Endpoint.UploadHandler) upload.handler()::handle),
                change("/generatebackup", "POST", ALL, request -> request),
                change("/deletebackup", "DELETE", ONE, OriginalBackupEndpoints::byFileName),
                change("/executebackup", "POST", ONE + "/restore", OriginalBackupEndpoints::byFileName),
                change(
                        "/rollback",
                        "POST",
                        "/v1/restore",
                        request -> request.withBody(JsonBytes.of(
                                Map.of("toSeq", request.json().path("seqNo").asText())))));
    }

    private static Response listed(Response present) throws IOException {
        return Response.json(json(present)
                .path("items")
                .valueStream()
                .map(item -> new Listed(
                        item.path("file").asText(),
                        item.path("bytes").asLong(),
                        item.path("at").asText()))
                .toList());
    }

    private static Request byFileName(Request request) {
        String id = URLEncoder.encode(request.json().path("filename").asText(), StandardCharsets.UTF_8)
                .replace("+", "%20");
        return new Request(request.caller(), Map.of("id", id), request.query(), InputStream.nullInputStream());
    }

    private Endpoint change(String path, String presentMethod, String presentPath, UnaryOperator<Request> translate) {
        Endpoint present = EndpointGroup.find(features, presentMethod, presentPath);
        return new Endpoint("POST", path, present.scope(), present.place(), request -> {
            Response answer = present.handler().handle(translate.apply(request));
            if (((Response.Whole) answer).status() >= 300) {
                return answer;
            }
            ObjectNode body = json(answer) instanceof ObjectNode object
                    ? object
                    : ClusterJson.mapper().createObjectNode();
            return Response.json(body.put("status", "OK"));
        });
    }

    private static JsonNode json(Response answer) throws IOException {
        return ClusterJson.mapper().readTree(((Response.Whole) answer).body());
    }
}
