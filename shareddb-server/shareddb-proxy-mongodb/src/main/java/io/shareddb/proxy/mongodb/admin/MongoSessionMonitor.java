package io.shareddb.proxy.mongodb.admin;

import com.mongodb.MongoException;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.proxy.endpoint.AbstractSessionMonitor;
import io.shareddb.proxy.mongodb.session.ProxyNode;
import io.shareddb.proxy.mongodb.session.Session;
import io.shareddb.proxy.stats.SessionActivity;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import org.bson.Document;

/** Inspects and closes the sessions of one proxy. Thread-safe and non-blocking. */
public final class MongoSessionMonitor extends AbstractSessionMonitor {
    private final ProxyNode node;
    private final IntSupplier apiPort;

    private record UserOwner(String user, MongoSessionMonitor monitor) implements Owner {
        @Override
        public CompletionStage<Boolean> mayBeKilledBy(String killer, InetAddress address) {
            return monitor.isAllowed(killer, "killop");
        }
    }

    public MongoSessionMonitor(ProxyNode node, IntSupplier apiPort) {
        super(node.sessions());
        this.node = node;
        this.apiPort = apiPort;
    }

    /** Omits forwarded sessions, which the clients' nodes list and end. */
    @Override
    public CompletionStage<List<SessionActivity>> all() {
        return super.all()
                .thenApply(
                        all -> all.stream().filter(session -> !session.peer()).toList());
    }

    @Override
    public String redact(String statement) {
        return statement; // Sessions report only the names of commands and collections.
    }

    @Override
    public CompletionStage<Boolean> maySeeAll(String user, InetAddress address) {
        return isAllowed(user, "inprog");
    }

    /** Asks the primary for a privilege, because this node's engine may lack a revocation. A failure means no. */
    private CompletionStage<Boolean> isAllowed(String user, String action) {
        if (node.host().role().leader().isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        Document command = new Document("usersInfo", user).append("showPrivileges", true);
        return CompletableFuture.supplyAsync(
                        () -> runOnPrimary(command), task -> DaemonThreads.start("mongodb-privileges", task))
                .thenApply(reply -> reply.getList("users", Document.class).stream()
                        .flatMap(info -> info.getList("inheritedPrivileges", Document.class).stream())
                        .filter(privilege -> privilege.getEmbedded(List.of("resource", "cluster"), false))
                        .anyMatch(privilege ->
                                privilege.getList("actions", String.class).contains(action)))
                .exceptionally(failure -> false);
    }

    private Document runOnPrimary(Document command) {
        try (LoopbackClient primary =
                LoopbackClient.open(apiPort.getAsInt(), node.keyFile().credential())) {
            return primary.driver().getDatabase("admin").runCommand(command);
        }
    }

    @Override
    public CompletionStage<Optional<Owner>> owner(long id) {
        return all().thenApply(sessions -> sessions.stream()
                .filter(session -> session.id() == id)
                .findFirst()
                .map(session -> new UserOwner(session.user(), this)));
    }

    @Override
    public CompletionStage<Optional<String>> kill(long id, boolean queryOnly) {
        if (!(node.sessions().find(id).orElse(null) instanceof Session session)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        // The engine ends neither a write nor a transaction when their connection closes.
        CompletionStage<Optional<String>> aborted = CompletableFuture.supplyAsync(
                        () -> session.logicalSessions(queryOnly), session.eventLoop())
                .thenApplyAsync(this::abort, task -> DaemonThreads.start("mongodb-kill-session", task));
        return queryOnly
                ? aborted
                : aborted.whenCompleteAsync((error, failure) -> session.close(), session.eventLoop());
    }

    private Optional<String> abort(List<Document> logicalSessions) {
        if (logicalSessions.isEmpty()) {
            return Optional.empty();
        }
        try {
            runOnPrimary(new Document("killSessions", logicalSessions));
            return Optional.empty();
        } catch (MongoException e) {
            return Optional.of("the primary has not confirmed the end of the session's work: " + e.getMessage());
        }
    }
}
