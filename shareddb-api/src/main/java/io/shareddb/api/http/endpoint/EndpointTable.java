package io.shareddb.api.http.endpoint;

import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.undertow.util.PathTemplateMatcher;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds endpoints. Built by one thread, then thread-safe. */
public final class EndpointTable {
    private final PathTemplateMatcher<Map<String, Endpoint>> paths = new PathTemplateMatcher<>();

    /**
     * An endpoint that was found.
     *
     * @param parameters of the path, as they stand in it
     */
    public record Match(Endpoint endpoint, Map<String, String> parameters) {}

    /** @throws IllegalArgumentException if two have the same method and path */
    public EndpointTable(List<Endpoint> endpoints) {
        Map<String, Map<String, Endpoint>> byPath = new HashMap<>();
        for (Endpoint endpoint : endpoints) {
            Endpoint other = byPath.computeIfAbsent(endpoint.path(), path -> new HashMap<>())
                    .put(endpoint.method(), endpoint);
            if (other != null) {
                throw new IllegalArgumentException(endpoint.method() + " " + endpoint.path() + " is registered twice");
            }
        }
        byPath.forEach(paths::add);
    }

    /**
     * The endpoint for a request; empty if nothing has this path.
     *
     * @throws ProblemException if the path has other methods only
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

    /** Whether any endpoint matches {@code path}, with any method. */
    boolean hasPath(String path) {
        return paths.match(path) != null;
    }
}
