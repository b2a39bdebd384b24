package io.shareddb.api.v1.cluster;

import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.spi.EngineProvider;
import io.shareddb.engine.spi.Feature;
import io.shareddb.engine.sql.SqlConnections;
import io.shareddb.engine.sql.SqlDialect;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Describes the engine family. The description is the same for every cluster of the family, so it needs no login.
 * Thread-safe.
 *
 * @param defaultUser the family's default for {@code DB_USER}
 */
public record EngineEndpoints(EngineProvider provider, String defaultUser, SqlConnections connections)
        implements EndpointGroup {
    record Description(
            String family,
            List<Feature> features,
            String defaultUser,
            String clientCommand,
            String clientCommandWithPassword,
            SqlDialect.@Nullable Syntax syntax) {}

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.get("/v1/engine", Scope.NONE, request -> Response.json(describe())));
    }

    private Description describe() {
        return new Description(
                provider.name(),
                provider.features().stream().sorted().toList(),
                defaultUser,
                commandTemplate(Optional.empty()),
                commandTemplate(Optional.of("{password}")),
                provider.features().contains(Feature.SQL)
                        ? connections.dialect().syntax()
                        : null);
    }

    private String commandTemplate(Optional<String> password) {
        int port = provider.defaultPort();
        return provider.clientCommand("{host}", port, "{user}", password).replace(String.valueOf(port), "{port}");
    }
}
