package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.shareddb.api.admin.access.LocalClient;
import io.undertow.util.PathTemplateMatcher;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Sends the tests' requests, and checks each response against the OpenAPI document that nodes serve. Thread-safe. */
final class ApiContract {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final SchemaRegistry SCHEMAS = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
    private static @Nullable ApiContract instance;

    private final JsonNode document;
    private final PathTemplateMatcher<JsonNode> paths = new PathTemplateMatcher<>();
    private final Map<JsonNode, Schema> compiledSchemas = new ConcurrentHashMap<>();

    private ApiContract(JsonNode document) {
        this.document = document;
        document.path("paths").forEachEntry(paths::add);
    }

    /** Sends {@code request} unchanged and validates the response. */
    static HttpResponse<String> send(HttpClient http, HttpRequest request) throws IOException, InterruptedException {
        return getOrLoad(http, request.uri()).validate(http.send(request, HttpResponse.BodyHandlers.ofString()));
    }

    /**
     * Sends {@code request} as the node's local user, unless it has its own credentials, and validates the response.
     */
    static HttpResponse<String> sendLocally(HttpClient http, HttpRequest request)
            throws IOException, InterruptedException {
        return getOrLoad(http, request.uri())
                .validate(LocalClient.send(http, request, HttpResponse.BodyHandlers.ofString()));
    }

    private static synchronized ApiContract getOrLoad(HttpClient http, URI node)
            throws IOException, InterruptedException {
        if (instance == null) {
            HttpRequest request = HttpRequest.newBuilder(node.resolve("/v1/openapi.json"))
                    .timeout(Duration.ofSeconds(30))
                    .build();
            instance = new ApiContract(JSON.readTree(
                    http.send(request, HttpResponse.BodyHandlers.ofString()).body()));
        }
        return instance;
    }

    private HttpResponse<String> validate(HttpResponse<String> response) throws IOException {
        String method = response.request().method();
        String status = String.valueOf(response.statusCode());
        String exchange = method + " " + response.uri() + ": " + status + " " + response.body();
        var path = paths.match(response.uri().getRawPath());
        if (path == null || !path.getValue().has(method.toLowerCase(Locale.ROOT))) {
            assertThat(status).as("undocumented route: %s", exchange).startsWith("4");
            return response;
        }
        JsonNode responses =
                path.getValue().path(method.toLowerCase(Locale.ROOT)).path("responses");
        JsonNode responseSpec = responses.path(responses.has(status) ? status : "default");
        if (responseSpec.has("$ref")) {
            responseSpec = document.at(responseSpec.path("$ref").asText().substring(1));
        }
        if (!responseSpec.has("content")) {
            assertThat(response.body()).as("undocumented body: %s", exchange).isEmpty();
            return response;
        }
        String type = response.headers().firstValue("Content-Type").orElse("").replaceFirst(";.*", "");
        JsonNode schema = responseSpec.path("content").path(type).path("schema");
        assertThat(schema.isObject())
                .as("undocumented status or type %s: %s", type, exchange)
                .isTrue();
        if (type.endsWith("/json") || type.endsWith("+json")) {
            assertThat(compiledSchemas.computeIfAbsent(schema, this::compile).validate(JSON.readTree(response.body())))
                    .as("%s", exchange)
                    .isEmpty();
        }
        return response;
    }

    private Schema compile(JsonNode schema) {
        ObjectNode selfContained = schema.deepCopy();
        selfContained.set("components", document.path("components"));
        return SCHEMAS.getSchema(selfContained);
    }
}
