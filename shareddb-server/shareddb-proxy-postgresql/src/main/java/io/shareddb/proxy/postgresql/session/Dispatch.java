package io.shareddb.proxy.postgresql.session;

import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.engine.postgresql.wire.TransactionStatus;
import io.shareddb.engine.role.RoleView;
import io.shareddb.proxy.core.Router;
import io.shareddb.proxy.postgresql.auth.Login;
import io.shareddb.proxy.postgresql.link.FatalException;
import io.shareddb.proxy.postgresql.link.ProxyErrors;
import io.shareddb.proxy.postgresql.node.ProxyNode;
import io.shareddb.proxy.postgresql.sql.CatalogEffects;
import io.shareddb.proxy.postgresql.sql.Effect;
import io.shareddb.proxy.postgresql.sql.SqlStatement;
import io.shareddb.proxy.stats.ProxyCounter;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the backend for one batch and makes it ready: connected, recent enough, and with the session's state. Each step
 * reads the node's role again. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Each callback handles failures itself.
final class Dispatch implements Router.RoutingContext {
    private static final Logger log = LoggerFactory.getLogger(Dispatch.class);
    private static final Duration RETRY_DELAY = Duration.ofMillis(25);
    private static final Duration CATALOG_TIMEOUT = Duration.ofSeconds(3);
    private static final String ROLE_ID =
            "SELECT pg_catalog.to_regrole(pg_catalog.quote_ident(session_user::pg_catalog.text))" + "::pg_catalog.oid";
    private static final String ABORTED_TRANSACTION = "BEGIN; SELECT 'the transaction was lost in a failover'::integer";

    private final Session session;
    private final ProxyNode node;
    private final Batch batch;
    private final ReadGate gate;
    private @Nullable CatalogEffects catalog;
    private @Nullable CompletableFuture<?> connecting;
    private @Nullable ErrorResponse failure;
    private OptionalLong waitingSinceNanos = OptionalLong.empty();
    private boolean countedAsWaiting;
    private boolean avoidsStandby;

    Dispatch(Session session, Batch batch) {
        this.session = session;
        this.node = session.node();
        this.batch = batch;
        this.gate = new ReadGate(session, batch);
    }

    /** Returns the reason why the batch cannot run, or null. */
    @Nullable
    ErrorResponse failure() {
        return failure;
    }

    /** Returns the catalog of the ready backend, or null if the statements need none here. */
    @Nullable
    CatalogEffects catalog() {
        return catalog;
    }

    /** Takes one step. Returns the backend once it is ready, and otherwise null. */
    @Nullable
    Backend advance() {
        RoleView role = node.host().role();
        if (session.isPeer() && !role.writable()) {
            throw new FatalException(ProxyErrors.NOT_LEADER);
        }
        Router.Route route = route(role);
        if (route == Router.Route.WAIT) {
            retryLater();
            return null;
        }
        boolean onStandby = route == Router.Route.LOCAL;
        switch (gate.check(onStandby, role)) {
            case OPEN -> {
                return prepare(onStandby ? session.standby() : session.leader(), onStandby, role);
            }
            case BEHIND -> avoidsStandby = true;
            case STALE ->
                failure =
                        ProxyErrors.staleRead(node.host().readRefusalDuration().orElse(Duration.ZERO));
            case NO_LEADER -> retryLater();
            case WAITING -> {}
        }
        return null;
    }

    private Router.Route route(RoleView role) {
        Backend standby = session.standby();
        if (standby != null && standby.status() != TransactionStatus.IDLE) {
            return Router.Route.LOCAL;
        }
        boolean known = batch.isEmpty() || (batch.isComplete() && batch.isRepeatable());
        boolean anyEngine = !avoidsStandby && (isReadOnlyApi() || (known && !batch.has(Effect.NEEDS_LEADER)));
        return Router.route(
                Router.Role.of(role),
                anyEngine ? Router.EngineRequirement.ANY_ENGINE : Router.EngineRequirement.LEADER,
                this);
    }

    private boolean isReadOnlyApi() {
        return session.principal().origin() == Principal.Origin.READ_ONLY_API;
    }

    private @Nullable Backend prepare(@Nullable Backend backend, boolean onStandby, RoleView role) {
        if (backend == null) {
            connect(
                    onStandby ? Backend.Kind.STANDBY : role.writable() ? Backend.Kind.PRIMARY : Backend.Kind.PEER,
                    role);
        } else if (backend.isStale(role)) {
            backend.link().close();
        } else if (checkCatalog(backend) && (backend.status() != TransactionStatus.IDLE || synchronize(backend))) {
            return backend;
        }
        return null;
    }

    private void connect(Backend.Kind kind, RoleView role) {
        Optional<? extends SocketAddress> address = kind == Backend.Kind.PEER
                ? node.host().leaderEndpoint()
                : node.engine().server().map(server -> UnixDomainSocketAddress.of(server.socket()));
        if (address.isEmpty()) {
            retryLater();
            return;
        }
        Login login = session.login();
        var attempt = node.connector()
                .connect(
                        session.loop(), address.get(), kind == Backend.Kind.PEER ? login.forPeer() : login.forEngine());
        connecting = attempt;
        attempt.thenAccept(connected -> session.attach(new Backend(kind, role, connected)));
        session.pump()
                .await(
                        attempt.handle((connected, error) -> error),
                        session.timeouts().handshake().multipliedBy(2),
                        error -> error.ifPresent(cause -> onConnectFailed(kind, cause)));
    }

    private void onConnectFailed(Backend.Kind kind, Throwable cause) {
        log.debug(
                "session {} cannot connect: backend={} cause={}", session.key().processId(), kind, cause.toString());
        if (kind == Backend.Kind.STANDBY) {
            avoidsStandby = true;
        } else if (cause instanceof FatalException refused && !ProxyErrors.isUnavailable(refused.error())) {
            failure = refused.error();
        } else {
            retryLater();
        }
    }

    /** Returns whether the catalog is loaded, and allows the batch on {@code backend}. */
    private boolean checkCatalog(Backend backend) {
        boolean onStandby = backend.kind() == Backend.Kind.STANDBY;
        if (backend.kind() == Backend.Kind.PEER
                || (onStandby && isReadOnlyApi())
                || batch.isEmpty()
                || (batch.isComplete() && !batch.has(Effect.READS))) {
            return true;
        }
        String database = session.login().database();
        if (catalog == null) {
            // A script of definitions would otherwise reload the catalog after each of them.
            catalog = node.catalogs().get(database, batch.has(Effect.CHANGES_CATALOG));
        }
        if (catalog == null) {
            session.pump()
                    .await(
                            node.catalogs().load(database),
                            CATALOG_TIMEOUT,
                            loaded -> catalog = loaded.orElse(CatalogEffects.UNKNOWN));
            return false;
        }
        for (SqlStatement statement : batch.statements()) {
            if (onStandby && catalog.of(statement).has(Effect.NEEDS_LEADER)) {
                batch.requireLeader();
                return false;
            }
        }
        return true;
    }

    /** Returns whether an idle backend has the session's state. Otherwise starts the next query towards that. */
    private boolean synchronize(Backend backend) {
        StateSnapshot wanted = session.state().snapshot();
        if (!backend.isIdentified() && !isPeer()) {
            backend.query(
                    ROLE_ID, rows -> rows.ifPresentOrElse(id -> identify(backend, id), () -> retryAfter(backend)));
        } else if (!wanted.equals(backend.snapshot())) {
            backend.query(wanted.restoreScript(), rows -> onRestored(backend, wanted, rows.isPresent()));
        } else if (session.state().inTransaction()) {
            backend.query(ABORTED_TRANSACTION, rows -> {});
        } else if (backend.kind() == Backend.Kind.PRIMARY && backend.commits() == Backend.Commits.UNCHECKED) {
            CommitGuard.checkSettings(backend);
        }
        return !backend.isQuerying();
    }

    private void identify(Backend backend, List<List<String>> roleId) {
        if (!session.checkRoleId(roleId.get(0).get(0))) {
            throw new FatalException(ProxyErrors.loginRefused("another role has taken the name of the session's role"));
        }
        backend.onIdentified();
    }

    private void onRestored(Backend backend, StateSnapshot wanted, boolean succeeded) {
        if (succeeded) {
            backend.snapshot(wanted);
        } else if (backend.kind() == Backend.Kind.STANDBY) {
            avoidsStandby = true;
            if (!backend.snapshot().equals(StateSnapshot.INITIAL)) {
                backend.link().close(); // Its old settings may be the cause.
            }
        } else {
            throw new FatalException(ProxyErrors.STATE_LOST);
        }
    }

    /** Prepares another attempt, after one on {@code failed} has had no effect. */
    void retryAfter(Backend failed) {
        catalog = null;
        if (failed.kind() == Backend.Kind.STANDBY) {
            avoidsStandby = true;
        } else {
            retryLater();
        }
    }

    private void retryLater() {
        long now = System.nanoTime();
        waitingSinceNanos = OptionalLong.of(waitingSinceNanos.orElse(now));
        Duration limit = session.timeouts().leaderWait();
        if (now - waitingSinceNanos.getAsLong() >= limit.toNanos()) {
            failure = ProxyErrors.noLeader(limit);
            session.count(ProxyCounter.LEADER_TIMEOUTS);
            return;
        }
        if (!countedAsWaiting) {
            countedAsWaiting = true;
            node.metrics().waitingForLeader.increment();
        }
        avoidsStandby &= !gate.isBehind(); // The standby may catch up before a leader appears.
        session.pump().pause(RETRY_DELAY);
    }

    /** Ends an attempt to connect, because its server may be gone. */
    void abortConnect() {
        if (connecting != null) {
            connecting.cancel(false);
        }
    }

    /** Ends all waiting. A retry may start it again. */
    void stop() {
        session.pump().abandonWait();
        abortConnect();
        if (countedAsWaiting) {
            countedAsWaiting = false;
            node.metrics().waitingForLeader.decrement();
        }
    }

    @Override
    public boolean isPeer() {
        return session.isPeer();
    }

    @Override
    public boolean inTransaction() {
        return session.state().inTransaction();
    }

    @Override
    public boolean isPinned() {
        return inTransaction() || session.state().isPinned() || session.state().isListening();
    }

    @Override
    public boolean lastUsedLeader() {
        return false; // No PostgreSQL statement refers to the previous one.
    }

    @Override
    public boolean hasLeaderConnection() {
        // During an election, a commit sent to the previous leader would probably have an unknown outcome.
        return session.leader() != null && node.host().role().leader().isPresent();
    }

    @Override
    public boolean hasLocalConnection() {
        return session.standby() != null;
    }

    @Override
    public boolean isEngineRunning() {
        return node.engine().server().isPresent();
    }

    @Override
    public boolean isLeaderKnown() {
        return node.host().leaderEndpoint().isPresent();
    }
}
