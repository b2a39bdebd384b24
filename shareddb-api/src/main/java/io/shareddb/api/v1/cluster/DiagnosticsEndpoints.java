package io.shareddb.api.v1.cluster;

import io.shareddb.api.admin.Scope;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Place;
import io.shareddb.api.http.endpoint.Response;
import java.util.List;
import java.util.Map;

/** What a bug report needs of a node. Thread-safe. */
public final class DiagnosticsEndpoints implements EndpointGroup {
    private final NodeFiles node;

    /** Where the texts come from. Thread-safe. */
    @FunctionalInterface
    public interface NodeFiles {
        /** Texts by file name, some megabytes at most, without secrets. Blocks. */
        Map<String, String> read();
    }

    public DiagnosticsEndpoints(NodeFiles node) {
        this.node = node;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.of(
                        "GET",
                        "/v1/nodes/{node}/diagnostics",
                        Scope.ADMIN, // logs name accounts, addresses and tables
                        request -> Response.json(Map.of("files", node.read())))
                .at(Place.NODE));
    }

    @Override
    public String document() {
        return "diagnostics";
    }
}
