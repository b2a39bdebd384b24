package io.shareddb.api.http.endpoint;

import java.util.List;

/**
 * The endpoints of one feature of the management API. The class name determines the group's part of the
 * {@link OpenApiDocument}: {@code FluxBackupEndpoints} is described by {@code openapi/flux-backup.yaml}.
 */
public interface EndpointGroup {
    List<Endpoint> endpoints();

    /**
     * Returns the endpoint in {@code groups} that has the given method and path template.
     *
     * @throws IllegalArgumentException if there is no such endpoint
     */
    static Endpoint find(List<EndpointGroup> groups, String method, String path) {
        return groups.stream()
                .flatMap(group -> group.endpoints().stream())
                .filter(endpoint ->
                        endpoint.method().equals(method) && endpoint.path().equals(path))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown endpoint " + method + " " + path));
    }
}
