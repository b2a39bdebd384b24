package io.shareddb.api.http.endpoint;

import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.undertow.util.PathTemplateMatcher;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Looks up endpoints by method and path. Thread-safe after construction. */
public final class EndpointTable {
    private final PathTemplateMatcher<Map<String, Endpoint>> paths = new PathTemplateMatcher<>();

    /**
     * An endpoint that matches a request.
     *
     * @param parameters the path parameters, still percent-encoded
     */
    public record Match(Endpoint endpoint, Map<String, String> parameters) {}

    /**
     * Creates a table of {@code endpoints}.
     *
     * @throws IllegalArgumentException if two endpoints have the same method and path
     */
    public EndpointTable(List<Endpoint> endpoints) {
        Map<String, Map<String, Endpoint>> byPath = new HashMap<>();
        for (Endpoint endpoint : endpoints) {
            Endpoint duplicate = byPath.computeIfAbsent(endpoint.path(), path -> new HashMap<>())
                    .put(endpoint.method(), endpoint);
            if (duplicate != null) {
                throw new IllegalArgumentException(endpoint.method() + " " + endpoint.path() + " is registered twice");
            }
        }
        byPath.forEach(paths::add);
    }

    /**
     * Returns the endpoint for a request, or empty if no endpoint has this path.
     *
     * @throws ProblemException if the path exists but does not support the method
     */
    public Optional<Match> find(String method, String path) {
        PathTemplateMatcher.PathMatchResult<Map<String, Endpoint>> found = paths.match(path);
        if (found == null) {
            return Optional.empty();
        }
        Endpoint endpoint = found.getValue().get(method.equals("HEAD") ? "GET" : method);
        if (endpoint == null) {
            throw new ProblemException(Problem.methodNotAllowed(method, path));
        }
        return Optional.of(new Match(endpoint, found.getParameters()));
    }

    /** Returns whether any endpoint matches {@code path}, regardless of the method. */
    boolean hasPath(String path) {
        return paths.match(path) != null;
    }
}
