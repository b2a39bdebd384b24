package io.shareddb.api.v1.cluster;

import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.Endpoint.Routing;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.engine.admin.Scope;
import java.util.List;
import java.util.Map;

/** The endpoint that returns a node's diagnostic files for a bug report. Thread-safe. */
public final class DiagnosticsEndpoints implements EndpointGroup {
    private final NodeFiles files;

    /** The source of the diagnostic files. Thread-safe. */
    @FunctionalInterface
    public interface NodeFiles {
        /** Returns the contents by file name. They contain no secrets and total at most a few megabytes. Blocks. */
        Map<String, String> read();
    }

    public DiagnosticsEndpoints(NodeFiles files) {
        this.files = files;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.get(
                        "/v1/nodes/{node}/diagnostics",
                        Scope.ADMIN, // Logs contain account names, addresses and table names.
                        request -> Response.json(Map.of("files", files.read())))
                .routedTo(Routing.NODE));
    }
}
