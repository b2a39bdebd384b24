package io.shareddb.api.http.endpoint;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Assembles the description of the entire API from {@code openapi/api.yaml} and the part of each endpoint group.
 * Stateless.
 *
 * @see <a href="https://spec.openapis.org/oas/v3.1.0">OpenAPI 3.1</a>
 */
public final class OpenApiDocument {
    private static final ObjectMapper YAML = new YAMLMapper();
    private static final Set<String> PATH_LEVEL_FIELDS = Set.of("parameters", "summary", "description");
    private static final List<String> COMPONENTS = List.of("schemas", "responses", "parameters");

    private OpenApiDocument() {}

    /**
     * Returns the document that describes {@code groups} and the built-in endpoints.
     *
     * @throws IllegalArgumentException if two groups describe the same path or component, or if a group's description
     *     does not match its endpoints
     */
    public static ObjectNode of(List<EndpointGroup> groups) {
        ObjectNode merged = read("api");
        for (EndpointGroup group : groups) {
            String name = partName(group);
            ObjectNode part = read(name);
            checkMatchesEndpoints(group, part.path("paths"));
            merge(merged.withObjectProperty("paths"), part.path("paths"), name);
            for (String kind : COMPONENTS) {
                merge(
                        merged.withObjectProperty("components").withObjectProperty(kind),
                        part.path("components").path(kind),
                        name);
            }
        }
        merged.path("paths").forEach(path -> path.forEachEntry(OpenApiDocument::addErrorResponse));
        widenIntegers(merged);
        return merged;
    }

    /**
     * Marks all integers as 64-bit. Without a format, generated clients use 32 bits, which is too small for sizes and
     * counts.
     */
    private static void widenIntegers(JsonNode node) {
        JsonNode type = node.path("type");
        if ((type.isArray() ? type.path(0) : type).asText().equals("integer")) {
            ((ObjectNode) node).put("format", "int64");
        }
        node.forEach(OpenApiDocument::widenIntegers);
    }

    /** Adds the default error response to an operation, because any request can fail. */
    private static void addErrorResponse(String field, JsonNode operation) {
        if (!PATH_LEVEL_FIELDS.contains(field)) {
            operation
                    .withObjectProperty("responses")
                    .putObject("default")
                    .put("$ref", "#/components/responses/Problem");
        }
    }

    private static String partName(EndpointGroup group) {
        String feature = group.getClass().getSimpleName().replace("Endpoints", "");
        return feature.replaceAll("([a-z])([A-Z])", "$1-$2").toLowerCase(Locale.ROOT);
    }

    private static void checkMatchesEndpoints(EndpointGroup group, JsonNode paths) {
        Set<String> described = new TreeSet<>();
        paths.forEachEntry((path, methods) -> methods.forEachEntry((method, operation) -> {
            if (!PATH_LEVEL_FIELDS.contains(method)) {
                described.add(method.toUpperCase(Locale.ROOT) + " " + path + " "
                        + operation.path("x-scope").asText());
            }
        }));
        Set<String> actual = group.endpoints().stream()
                .filter(endpoint -> !endpoint.isInternal())
                .map(endpoint -> endpoint.method() + " " + endpoint.path() + " "
                        + endpoint.scope().label())
                .collect(Collectors.toCollection(TreeSet::new));
        if (!described.equals(actual)) {
            throw new IllegalArgumentException(
                    partName(group) + ".yaml describes " + described + " (expected: " + actual + ")");
        }
    }

    private static void merge(ObjectNode into, JsonNode from, String document) {
        from.properties().forEach(field -> {
            if (into.has(field.getKey())) {
                throw new IllegalArgumentException(document + ".yaml: " + field.getKey() + " is already defined");
            }
            into.set(field.getKey(), field.getValue());
        });
    }

    private static ObjectNode read(String name) {
        try (InputStream in = OpenApiDocument.class.getResourceAsStream("openapi/" + name + ".yaml")) {
            if (in == null) {
                throw new IllegalArgumentException("openapi/" + name + ".yaml is not on the class path");
            }
            return (ObjectNode) YAML.readTree(in);
        } catch (IOException e) {
            throw new UncheckedIOException("openapi/" + name + ".yaml: " + e.getMessage(), e);
        }
    }
}
