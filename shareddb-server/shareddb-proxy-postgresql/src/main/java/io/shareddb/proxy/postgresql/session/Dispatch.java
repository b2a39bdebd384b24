package io.shareddb.proxy.postgresql.session;

import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.engine.postgresql.wire.TransactionStatus;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.io.Failures;
import io.shareddb.proxy.core.Router;
import io.shareddb.proxy.core.SwitchoverHold;
import io.shareddb.proxy.postgresql.auth.Login;
import io.shareddb.proxy.postgresql.link.FatalException;
import io.shareddb.proxy.postgresql.link.Leadership;
import io.shareddb.proxy.postgresql.link.ProxyErrors;
import io.shareddb.proxy.postgresql.node.Connector;
import io.shareddb.proxy.postgresql.node.ProxyNode;
import io.shareddb.proxy.postgresql.node.Role;
import io.shareddb.proxy.postgresql.sql.CatalogEffects;
import io.shareddb.proxy.postgresql.sql.Effect;
import io.shareddb.proxy.postgresql.sql.SqlStatement;
import io.shareddb.proxy.stats.ProxyCounter;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the session's backend ready for one batch: connected to the right engine, recent enough, and with the session's
 * state. Each step reads the node's role again. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Each callback handles failures itself.
final class Dispatch implements Router.RoutingContext {
    private static final Logger log = LoggerFactory.getLogger(Dispatch.class);
    private static final Duration CATALOG_TIMEOUT = Duration.ofSeconds(3);
    private static final String ABORTED_TRANSACTION = "BEGIN; SELECT 'the transaction was lost in a failover'::integer";

    private final Session session;
    private final ProxyNode node;
    private final Batch batch;
    private final ReadGate gate;
    private final SwitchoverHold hold = new SwitchoverHold();
    private @Nullable CatalogEffects catalog;
    private @Nullable CompletableFuture<?> connecting;
    private @Nullable ErrorResponse failure;
    private OptionalLong waitingSinceNanos = OptionalLong.empty();
    private boolean countedAsWaiting;
    private boolean prefersStandby;

    Dispatch(Session session, Batch batch) {
        this.session = session;
        this.node = session.node();
        this.batch = batch;
        this.gate = ReadGate.of(session, batch);
        this.prefersStandby = session.principal().isReadOnly() && !dumpsExactly() && !needsSerializable();
    }

    /** Returns whether a standby would refuse the next transaction, and the session can leave that standby. */
    private boolean needsSerializable() {
        return node.engine()
                        .server()
                        .filter(PostgresServer::defaultsToSerializable)
                        .isPresent()
                && !isBoundToStandby();
    }

    /** Returns whether the client is {@code pg_dump}, which will read all sequences in one long transaction. */
    private boolean dumpsExactly() {
        Backend backend = session.backend();
        return session.setting("application_name").equals("pg_dump")
                && gate.isStrong()
                && (backend == null || backend.kind() != Backend.Kind.STANDBY);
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

    /** See {@link ReadGate#defersLeadershipCheck}. */
    boolean defersLeadershipCheck() {
        return gate.defersLeadershipCheck();
    }

    /** Lets the batch pass a switchover, if its kind allows that. */
    void admit(boolean nested) {
        hold.admit(holdKind(), nested);
    }

    boolean isAdmitted() {
        return hold.isAdmitted();
    }

    /** A batch without statements opens the session's backend. */
    private SwitchoverHold.Kind holdKind() {
        if (session.state().inTransaction() || session.state().isBrieflyPinned()) {
            return SwitchoverHold.Kind.CONTINUATION;
        }
        return batch.statements().stream()
                .map(SqlStatement::holdKind)
                .max(Comparator.naturalOrder())
                .orElse(SwitchoverHold.Kind.BRIEF);
    }

    /** Takes one step. Returns the backend once it is ready, and otherwise null. */
    @Nullable
    Backend advance() {
        RoleView role = node.host().role();
        if (session.isPeer() && !role.writable()) {
            throw new FatalException(ProxyErrors.NOT_LEADER);
        }
        Router.Route route = Router.route(
                Router.Role.of(role, isBoundToStandby()),
                prefersStandby ? Router.EngineRequirement.ANY_ENGINE : Router.EngineRequirement.LEADER,
                this);
        if (route == Router.Route.WAIT || hold.blocks(role, this::holdKind)) {
            retryLater();
            return null;
        }
        Backend.Kind ofLeader = role.writable() ? Backend.Kind.PRIMARY : Backend.Kind.PEER;
        Backend.Kind target = route == Router.Route.LOCAL ? Backend.Kind.STANDBY : ofLeader;
        switch (gate.check(target)) {
            case OPEN -> {
                return prepare(target, role);
            }
            case BEHIND -> {
                if (target == Backend.Kind.STANDBY
                        && isReadOnlyApi()
                        && !session.state().inTransaction()) {
                    prefersStandby = false; // The API reports which node has answered.
                } else {
                    retryLater(ProxyErrors::behind);
                }
            }
            case STALE ->
                failure =
                        ProxyErrors.staleRead(node.host().readRefusalDuration().orElse(Duration.ZERO));
            case NO_LEADER -> retryLater();
            case WAITING -> {}
        }
        return null;
    }

    private boolean isBoundToStandby() {
        return hasLocalConnection()
                && (session.state().inTransaction() || session.state().isPinned());
    }

    private boolean isReadOnlyApi() {
        return session.principal().origin() == Principal.Origin.READ_ONLY_API;
    }

    private @Nullable Backend prepare(Backend.Kind target, RoleView role) {
        Backend backend = session.backend();
        if (backend == null) {
            connect(target, role);
        } else if (backend.isStale(role) || backend.kind() != target) {
            backend.link().close();
        } else if (!checkCatalog(backend)) {
            return null;
        } else if (target == Backend.Kind.STANDBY && movesToLeader()) {
            prefersStandby = false;
            if (session.state().inTransaction()) {
                backend.status(TransactionStatus.IDLE); // The next backend repeats the BEGIN, so nothing is lost.
                session.detach();
            }
        } else if (backend.status() != TransactionStatus.IDLE || synchronize(backend)) {
            return backend;
        }
        return null;
    }

    /** Returns whether a standby would answer differently from the leader, and the session can leave that standby. */
    private boolean movesToLeader() {
        SessionState state = session.state();
        if ((state.inTransaction() && state.unusedBegin().isEmpty()) || state.isPinned() || !gate.isStrong()) {
            return false;
        }
        for (SqlStatement statement : batch.statements()) {
            if ((catalog == null ? statement.effects() : catalog.of(statement)).has(Effect.NEEDS_PRIMARY)) {
                return true;
            }
        }
        return false;
    }

    private void connect(Backend.Kind kind, RoleView role) {
        Optional<PostgresServer> local = node.engine().server().filter(server -> kind != Backend.Kind.PEER);
        Optional<? extends SocketAddress> address = kind == Backend.Kind.PEER
                ? node.host().leaderAddress()
                : local.map(server -> UnixDomainSocketAddress.of(server.socket()));
        if (address.isEmpty()) {
            retryLater();
            return;
        }
        boolean api = session.principal().isApi();
        boolean counted = local.isPresent() && !api;
        if (counted && !node.engine().admitClient(local.get())) {
            failure = ProxyErrors.ENGINE_FULL;
            session.pump().run();
            return;
        }
        Optional<Leadership> leadership = Leadership.of(node.host());
        Login login = session.login();
        Map<String, String> parameters = local.isPresent()
                ? login.forEngine()
                : login.forPeer(api, node.config().consistency());
        var attempt = node.connector().connect(session.loop(), address.get(), parameters);
        if (counted) {
            attempt.whenComplete((connected, error) -> releaseWhenClosed(connected));
        }
        connecting = attempt;
        attempt.thenAccept(connected -> session.attach(new Backend(kind, role, leadership, connected)));
        CompletableFuture<?> ready = local.isEmpty()
                ? attempt
                : attempt.thenCompose(
                        connected -> node.engine().clients().add(local.get().socket(), connected, login));
        session.pump()
                .await(
                        ready.handle((connected, error) -> error),
                        session.timeouts().handshake().multipliedBy(2),
                        error -> error.ifPresent(cause -> onConnectFailed(kind, Failures.unwrap(cause))));
    }

    private void releaseWhenClosed(Connector.@Nullable Connected connected) {
        if (connected == null) {
            node.engine().releaseClient();
        } else {
            connected
                    .link()
                    .channel()
                    .closeFuture()
                    .addListener(closed -> node.engine().releaseClient());
        }
    }

    private void onConnectFailed(Backend.Kind kind, Throwable cause) {
        log.debug("session {} cannot connect: backend={} cause={}", session.id(), kind, cause.toString());
        if (cause instanceof FatalException refused && !ProxyErrors.isUnavailable(refused.error())) {
            failure = refused.error();
        } else {
            retryLater();
        }
    }

    /** Returns whether the catalog is loaded or not needed. Otherwise starts to load it. */
    private boolean checkCatalog(Backend backend) {
        if (backend.kind() == Backend.Kind.PEER
                || isReadOnlyApi()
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
        }
        return catalog != null;
    }

    /** Returns whether an idle backend has the session's state. Otherwise starts the next query towards that. */
    private boolean synchronize(Backend backend) {
        // A standby that lags behind the login may still have an earlier role of the same name.
        if (!session.isGreeted()
                && (backend.kind() != Backend.Kind.STANDBY
                        || node.progress().isApplied(session.principal().minSeq()))) {
            backend.onRestored();
        } else if (!backend.isRestored()) {
            backend.query(
                    Role.CURRENT_IDENTITY + ";" + session.state().restoreScript(), rows -> onRestored(backend, rows));
        } else if (session.state().unusedBegin().isPresent()) {
            String begin = session.state().unusedBegin().orElseThrow();
            session.state().unusedBegin(Optional.empty()); // If the statement fails, the transaction is aborted.
            backend.query(begin, rows -> {});
        } else if (session.state().inTransaction() && !session.awaitsReplay()) {
            session.state().parametersAfterRollback().forEach(session::sendParameter);
            backend.query(ABORTED_TRANSACTION, rows -> {});
        } else if (backend.kind() == Backend.Kind.PRIMARY && backend.commits() == Backend.Commits.UNCHECKED) {
            CommitGuard.checkSettings(backend);
        }
        return !backend.isQuerying();
    }

    private void onRestored(Backend backend, Optional<List<List<String>>> result) {
        List<List<String>> rows = result.orElseThrow(() -> new FatalException(ProxyErrors.STATE_LOST));
        String identity = session.principal().identity();
        if (!identity.isEmpty() && !identity.equals(rows.get(0).get(0))) {
            throw new FatalException(ProxyErrors.IDENTITY_CHANGED);
        }
        backend.onRestored();
    }

    /** Prepares another attempt, after one that has had no effect. */
    void retry() {
        catalog = null;
        retryLater();
    }

    private void retryLater() {
        retryLater(ProxyErrors::noLeader);
    }

    private void retryLater(Function<Duration, ErrorResponse> timeout) {
        long now = System.nanoTime();
        waitingSinceNanos = OptionalLong.of(waitingSinceNanos.orElse(now));
        Duration limit = session.timeouts().leaderWait();
        if (now - waitingSinceNanos.getAsLong() >= limit.toNanos()) {
            failure = timeout.apply(limit);
            session.count(ProxyCounter.LEADER_TIMEOUTS);
            return;
        }
        if (!countedAsWaiting) {
            countedAsWaiting = true;
            node.metrics().waitingForLeader.increment();
        }
        session.pump().pause(ReadGate.RETRY_DELAY);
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
    public boolean isPinned() {
        return session.backend() != null
                && !hasLocalConnection()
                && (session.state().inTransaction() || session.state().isPinned());
    }

    @Override
    public boolean lastUsedLeader() {
        return false; // No PostgreSQL statement refers to the previous one.
    }

    @Override
    public boolean hasLeaderConnection() {
        // During an election, a commit sent to the previous leader would probably have an unknown outcome.
        return session.backend() != null
                && !hasLocalConnection()
                && node.host().role().leader().isPresent();
    }

    @Override
    public boolean hasLocalConnection() {
        Backend backend = session.backend();
        return backend != null && backend.kind() == Backend.Kind.STANDBY;
    }

    @Override
    public boolean isEngineRunning() {
        return node.engine().server().isPresent();
    }

    @Override
    public boolean isLeaderKnown() {
        return node.host().leaderAddress().isPresent();
    }
}
