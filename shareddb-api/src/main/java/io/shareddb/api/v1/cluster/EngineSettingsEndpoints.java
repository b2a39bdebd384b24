package io.shareddb.api.v1.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.admin.Preview;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.monitor.NodeView;
import io.shareddb.api.admin.settings.EngineChange;
import io.shareddb.api.admin.settings.EngineSettings;
import io.shareddb.api.admin.settings.EngineSettingsSync;
import io.shareddb.api.admin.settings.StoredValues;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.Endpoint.Routing;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The endpoints for the settings of all engines. Thread-safe. */
public record EngineSettingsEndpoints(EngineSettings settings, ClusterMonitor monitor) implements EndpointGroup {

    private static final String PATH = "/v1/engine/settings";

    /**
     * The body of {@code PATCH /v1/engine/settings}.
     *
     * @param values the new values by name; null resets a setting
     * @param node the only node to change, or null for all nodes
     */
    record Change(@Nullable JsonNode values, @Nullable String node) {}

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get(PATH, Scope.READ, _ -> Response.json(settings.list()))
                        .routedTo(Routing.LEADER),
                Endpoint.of("PATCH", PATH, Scope.ADMIN, this::change).routedTo(Routing.LEADER),
                Endpoint.post(EngineSettingsSync.PATH, Scope.ADMIN, this::exchange)
                        .routedTo(Routing.INTERNAL));
    }

    private Response exchange(Request request) {
        return Response.json(settings.sync().answer(request.body(EngineSettingsSync.Offer.class)));
    }

    private Response change(Request request) {
        Change body = request.body(Change.class);
        String node = body.node() == null ? StoredValues.ALL_NODES : findNode(body.node());
        EngineChange change = settings.prepare(parseValues(body.values()), node);
        return request.dryRun()
                ? Response.json(preview(change))
                : Response.json(settings.commit(change, request.caller().name()));
    }

    private String findNode(String node) {
        return monitor.findNode(node)
                .map(NodeView::name)
                .or(() -> Optional.of(node).filter(name -> !name.isEmpty() && settings.hasValuesFor(name)))
                .orElseThrow(() -> new ProblemException(Problem.invalid("node", node, "the name of a node")));
    }

    private static Map<String, Optional<String>> parseValues(@Nullable JsonNode body) {
        if (body == null || !body.isObject() || body.isEmpty()) {
            throw new ProblemException(Problem.invalid("values", body, "an object such as {\"name\": \"value\"}"));
        }
        Map<String, Optional<String>> values = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> field : body.properties()) {
            JsonNode value = field.getValue();
            if (value.isContainerNode()) {
                throw new ProblemException(Problem.invalid(field.getKey(), value, "a string or null"));
            }
            values.put(field.getKey(), value.isNull() ? Optional.empty() : Optional.of(value.asText()));
        }
        return values;
    }

    private Preview preview(EngineChange change) {
        Preview.Builder checks = new Preview.Builder();
        for (String name : change.values().keySet()) {
            if (change.needRestart().contains(name)) {
                checks.warn(change.describe(name) + ", after a restart of the engines.");
            } else {
                checks.ok(change.describe(name) + ", effective immediately.");
            }
        }
        change.warnings().forEach(checks::warn);
        monitor.view().nodes().stream()
                .filter(node -> !node.reachable())
                .forEach(node -> checks.warn(node.id() + " is unreachable, and receives the change when it returns."));
        return checks.build();
    }
}
