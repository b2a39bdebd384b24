package io.shareddb.api.http.endpoint;

import java.util.List;

/** One feature of the management API. */
public interface EndpointGroup {
    List<Endpoint> endpoints();

    /**
     * Name of its part of the OpenAPI document: {@code openapi/NAME.yaml} beside {@link OpenApiDocument}, with
     * {@code paths} and {@code components}.
     */
    String document();

    /** The endpoint of {@code groups} with this method and path template. */
    static Endpoint find(List<EndpointGroup> groups, String method, String path) {
        return groups.stream()
                .flatMap(group -> group.endpoints().stream())
                .filter(endpoint ->
                        endpoint.method().equals(method) && endpoint.path().equals(path))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown endpoint " + method + " " + path));
    }
}
