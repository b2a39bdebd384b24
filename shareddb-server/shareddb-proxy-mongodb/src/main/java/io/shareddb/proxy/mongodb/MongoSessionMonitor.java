package io.shareddb.proxy.mongodb;

import io.shareddb.proxy.endpoint.AbstractSessionMonitor;
import io.shareddb.proxy.mongodb.auth.LocalEngine;
import io.shareddb.proxy.mongodb.session.ProxyNode;
import io.shareddb.proxy.mongodb.session.Session;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Inspects and closes the sessions of a {@link MongoProxy}. Thread-safe and non-blocking. */
final class MongoSessionMonitor extends AbstractSessionMonitor {
    private final ProxyNode node;

    private record UserOwner(String user, LocalEngine engine) implements Owner {
        @Override
        public CompletionStage<Boolean> mayBeKilledBy(String killer, InetAddress address) {
            return engine.isAllowed(killer, "killop");
        }
    }

    MongoSessionMonitor(ProxyNode node) {
        super(node.sessions());
        this.node = node;
    }

    @Override
    public String redact(String statement) {
        return statement; // Sessions report only the names of commands and collections.
    }

    @Override
    public CompletionStage<Boolean> maySeeAll(String user, InetAddress address) {
        return node.engine().isAllowed(user, "inprog");
    }

    @Override
    public CompletionStage<Optional<Owner>> owner(long id) {
        return all().thenApply(sessions -> sessions.stream()
                .filter(session -> session.id() == id)
                .findFirst()
                .map(session -> new UserOwner(session.user(), node.engine())));
    }

    @Override
    public CompletionStage<Optional<String>> kill(long id, boolean queryOnly) {
        if (queryOnly) {
            return CompletableFuture.completedFuture(Optional.of("use db.killOp() to end a single MongoDB operation"));
        }
        return node.sessions().find(id).orElse(null) instanceof Session session
                ? CompletableFuture.runAsync(session::close, session.eventLoop())
                        .thenApply(closed -> Optional.empty())
                : CompletableFuture.completedFuture(Optional.empty());
    }
}
