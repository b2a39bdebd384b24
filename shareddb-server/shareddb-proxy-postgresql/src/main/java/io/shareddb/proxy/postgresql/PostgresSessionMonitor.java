package io.shareddb.proxy.postgresql;

import io.shareddb.proxy.endpoint.AbstractSessionMonitor;
import io.shareddb.proxy.endpoint.SessionTable;
import io.shareddb.proxy.postgresql.node.Roles;
import io.shareddb.proxy.postgresql.sql.Digest;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Inspects and kills the sessions of a {@link PostgresProxy}. Thread-safe and non-blocking. */
final class PostgresSessionMonitor extends AbstractSessionMonitor {
    private final SessionTable<ClientConnection> connections;
    private final Roles roles;

    private record RoleOwner(String user, Roles roles) implements Owner {
        @Override
        public CompletionStage<Boolean> mayBeKilledBy(String killer, InetAddress address) {
            return roles.mayKill(killer, user);
        }
    }

    PostgresSessionMonitor(SessionTable<ClientConnection> connections, Roles roles) {
        super(connections);
        this.connections = connections;
        this.roles = roles;
    }

    @Override
    public String redact(String statement) {
        return Digest.redact(statement);
    }

    @Override
    public CompletionStage<Boolean> maySeeAll(String user, InetAddress address) {
        return roles.maySeeAllSessions(user);
    }

    @Override
    public CompletionStage<Optional<Owner>> owner(long id) {
        return CompletableFuture.completedFuture(connections
                .find(id)
                .filter(connection -> !connection.isPeer())
                .flatMap(ClientConnection::session)
                .map(session -> new RoleOwner(session.principal().login().user(), roles)));
    }

    @Override
    public CompletionStage<Optional<String>> kill(long id, boolean queryOnly) {
        return connections
                .find(id)
                .map(connection -> connection.kill(queryOnly))
                .orElseGet(() -> CompletableFuture.completedFuture(null))
                .handle((done, failure) -> Optional.ofNullable(failure).map(Throwable::toString));
    }
}
