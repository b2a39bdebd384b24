package io.shareddb.api.http.endpoint;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The input that the OpenAPI document allows for one endpoint. A mutating request with any other input is rejected, so
 * that a misspelled or unsupported option, especially {@code dryRun}, is never ignored. Immutable.
 */
public final class OperationContract {
    private final Set<String> parameters = new TreeSet<>();
    private final Map<String, Set<String>> fieldTypes = new TreeMap<>(); // An empty set allows any type.
    private final boolean allowsAdditionalFields;
    private final boolean startsOperation;

    /** Reads the contract of {@code endpoint} from {@code openApi}. */
    public OperationContract(JsonNode openApi, Endpoint endpoint) {
        JsonNode path = openApi.path("paths").path(endpoint.path());
        JsonNode operation = path.path(endpoint.method().toLowerCase(Locale.ROOT));
        Stream.of(path, operation)
                .flatMap(level -> level.path("parameters").valueStream())
                .map(parameter -> resolve(openApi, parameter))
                .filter(parameter -> !parameter.path("in").asText().equals("path"))
                .forEach(parameter -> parameters.add(parameter.path("name").asText()));
        JsonNode body = resolve(openApi, operation.at("/requestBody/content/application~1json/schema"));
        body.path("properties").forEachEntry((name, schema) -> fieldTypes.put(name, types(resolve(openApi, schema))));
        allowsAdditionalFields = body.path("additionalProperties").isObject();
        startsOperation = operation.path("responses").has("202");
    }

    private static JsonNode resolve(JsonNode openApi, JsonNode node) {
        return node.has("$ref") ? openApi.at(node.path("$ref").asText().substring(1)) : node;
    }

    private static Set<String> types(JsonNode schema) {
        JsonNode type = schema.path("type");
        return (type.isTextual() ? Stream.of(type) : type.valueStream())
                .map(JsonNode::asText)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Returns whether a retry with the same {@code Idempotency-Key} receives a stored response. Long-running operations
     * track their own keys instead.
     */
    public boolean storesResponse() {
        return parameters.contains(Request.IDEMPOTENCY_KEY) && !startsOperation;
    }

    /** Returns a handler that rejects undocumented input and otherwise delegates to {@code next}. */
    public Endpoint.Handler guard(Endpoint.Handler next) {
        if (next instanceof Endpoint.UploadHandler) {
            return (Endpoint.UploadHandler) request -> {
                request.query().keySet().forEach(this::checkParameter);
                return next.handle(request);
            };
        }
        return request -> {
            request.query().keySet().forEach(this::checkParameter);
            byte[] body = request.readBody();
            BodyFields.parse(body).forEachEntry(this::checkField);
            return next.handle(request.withBody(body));
        };
    }

    /**
     * Rejects an undocumented parameter. An idempotency key is always allowed, because endpoints that do not declare
     * one are safe to repeat.
     */
    private void checkParameter(String name) {
        if (!parameters.contains(name) && !name.equals(Request.IDEMPOTENCY_KEY)) {
            throw invalidInput("this request has no parameter " + name, parameters);
        }
    }

    private void checkField(String name, JsonNode value) {
        Set<String> types = fieldTypes.get(name);
        if (types == null) {
            if (!allowsAdditionalFields) {
                throw invalidInput("the body of this request has no field " + name, fieldTypes.keySet());
            }
            return;
        }
        String type = value.getNodeType().name().toLowerCase(Locale.ROOT);
        boolean typeMatches = types.contains(type) || (value.isIntegralNumber() && types.contains("integer"));
        if (!typeMatches && !types.isEmpty() && !value.isNull()) {
            throw invalidInput(name + " has the type " + type, types);
        }
    }

    private static ProblemException invalidInput(String found, Set<String> expected) {
        return new ProblemException(Problem.badRequest(
                        found + " (expected: " + (expected.isEmpty() ? "none" : String.join(", ", expected)) + ")")
                .withRemedy("Nothing was changed. /v1/openapi.json describes each request."));
    }
}
