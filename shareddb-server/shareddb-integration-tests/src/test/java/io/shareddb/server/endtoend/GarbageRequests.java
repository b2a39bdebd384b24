package io.shareddb.server.endtoend;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates requests for every operation of the OpenAPI document: one plausible request, and variants of it with
 * garbage in each parameter and field in turn. Changes are sent as dry runs if the operation supports them. The
 * requests expect a table {@code garbage.t}.
 */
final class GarbageRequests {
    private static final List<String> GARBAGE_PARAMETERS = List.of(
            "-1",
            "9223372036854775807",
            "99999999999999999999",
            "999999999d",
            "` OR '1'='1",
            "../../../etc/passwd",
            "a\r\nSet-Cookie: b=c",
            "\0😀%s",
            "+1000000000-01-01T00:00:00Z",
            "x".repeat(300));
    private static final List<String> GARBAGE_FIELDS =
            List.of("null", "-1", "1e999", "[[]]", "{\"id\":{}}", "\"\\ud800 `'\"");
    private static final List<String> GARBAGE_BODIES =
            List.of("", "null", "[]", "{", "{}{}", "{\"a\":" + "[".repeat(500));
    private static final Map<String, String> PLAUSIBLE_VALUES =
            Map.of("node", "node1", "database", "garbage", "table", "t", "sql", "SELECT 1");

    /** The operation to skip, because wrong passwords would slow down the logins of other tests. */
    private static final String LOGIN_OPERATION = "login";

    private final JsonNode document;
    private final List<Sample> samples = new ArrayList<>();

    record Sample(String method, String target, String body) {}

    GarbageRequests(JsonNode document) {
        this.document = document;
        document.path("paths")
                .forEachEntry((template, path) -> path.forEachEntry((method, operation) -> {
                    if (!operation.path("operationId").asText(LOGIN_OPERATION).equals(LOGIN_OPERATION)) {
                        add(method.toUpperCase(Locale.ROOT), template, path, operation);
                    }
                }));
    }

    List<Sample> all() {
        return samples;
    }

    private void add(String method, String template, JsonNode path, JsonNode operation) {
        List<JsonNode> parameters = Stream.of(path, operation)
                .flatMap(level -> level.path("parameters").valueStream())
                .map(this::resolve)
                .filter(parameter -> !parameter.path("in").asText().equals("header"))
                .toList();
        JsonNode schema = resolve(operation.at("/requestBody/content/application~1json/schema"));
        String target = target(template, parameters, Map.of());
        String body = schema.isObject() ? body(schema, Map.of()) : "";
        samples.add(new Sample(method, target, body));
        for (JsonNode parameter : parameters) {
            String name = parameter.path("name").asText();
            GARBAGE_PARAMETERS.forEach(text ->
                    samples.add(new Sample(method, target(template, parameters, Map.of(name, text)), body)));
        }
        schema.path("properties")
                .fieldNames()
                .forEachRemaining(name -> GARBAGE_FIELDS.forEach(value ->
                        samples.add(new Sample(method, target, body(schema, Map.of(name, value))))));
        if (schema.isObject()) {
            GARBAGE_BODIES.forEach(garbage -> samples.add(new Sample(method, target, garbage)));
        }
    }

    private static String target(String template, List<JsonNode> parameters, Map<String, String> garbage) {
        String path = template;
        List<String> query = new ArrayList<>();
        for (JsonNode parameter : parameters) {
            String name = parameter.path("name").asText();
            boolean dryRun = name.equals("dryRun");
            String value = URLEncoder.encode(
                    garbage.getOrDefault(name, dryRun ? "true" : plausibleValue(name)), StandardCharsets.UTF_8);
            if (parameter.path("in").asText().equals("path")) {
                path = path.replace("{" + name + "}", value);
            } else if (dryRun
                    || garbage.containsKey(name)
                    || parameter.path("required").asBoolean()) {
                query.add(name + "=" + value);
            }
        }
        return query.isEmpty() ? path : path + "?" + String.join("&", query);
    }

    private static String body(JsonNode schema, Map<String, String> garbage) {
        Map<String, String> fields = new TreeMap<>(garbage);
        schema.path("required")
                .forEach(name -> fields.putIfAbsent(name.asText(), '"' + plausibleValue(name.asText()) + '"'));
        return fields.entrySet().stream()
                .map(field -> '"' + field.getKey() + "\":" + field.getValue())
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static String plausibleValue(String name) {
        return name.equals("address") ? "127.0.0.1:1" : PLAUSIBLE_VALUES.getOrDefault(name, "1");
    }

    private JsonNode resolve(JsonNode node) {
        return node.has("$ref") ? document.at(node.path("$ref").asText().substring(1)) : node;
    }
}
