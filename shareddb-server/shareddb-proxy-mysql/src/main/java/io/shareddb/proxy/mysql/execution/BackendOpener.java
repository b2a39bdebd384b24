package io.shareddb.proxy.mysql.execution;

import static io.shareddb.proxy.mysql.execution.StepResult.RESTART;
import static io.shareddb.proxy.mysql.execution.StepResult.WAIT;
import static io.shareddb.proxy.mysql.execution.StepResult.completed;

import io.shareddb.engine.role.RoleView;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.transport.MemberAddress;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.proxy.mysql.backend.BackendPool;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.client.IdleReaper;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.Request;
import io.shareddb.proxy.mysql.execution.StepResult.Fail;
import io.shareddb.proxy.mysql.execution.StepResult.Outcome;
import io.shareddb.proxy.mysql.execution.StepResult.Pending;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.state.SessionSettings;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The step that opens a backend for a command. It decides whether a failure of the {@link BackendFactory} leads to
 * another attempt, to the leader, or to an error. Event loop only.
 */
final class BackendOpener {
    private static final Logger log = LoggerFactory.getLogger(BackendOpener.class);
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);
    private static final int MAX_RETRY_FACTOR = 4;

    private final Session session;
    private final BackendFactory factory;
    private final BackendPool pool;
    private final IdleReaper idleReaper;
    private @Nullable CompletableFuture<Outcome> backoff; // The delay after the last failure.
    private int failures;
    private @Nullable Throwable engineFailure; // The last of those failures, if it was at the local engine.
    private @Nullable ErrPacket connectionLimitError; // Set while the server has no free connection.

    BackendOpener(Session session, BackendFactory factory, BackendPool pool, IdleReaper idleReaper) {
        this.session = session;
        this.factory = factory;
        this.pool = pool;
        this.idleReaper = idleReaper;
    }

    /** Makes one attempt to open a backend with {@code role}. */
    StepResult open(ConnectionRole role, RoleView view, Execution execution) {
        SessionSettings variables = session.state().variables();
        // The default database may no longer exist.
        boolean skipDatabase = execution.request().statement().kind() == Kind.USE || execution.isDatabaseUnavailable();
        String database = skipDatabase ? "" : variables.database();
        return session.login()
                .flatMap(login -> factory.open(role, view, login, database, variables.initialStatement()))
                .<StepResult>map(
                        attempt -> new Pending(attempt.thenCompose(result -> onResult(role, execution, result))))
                .orElse(WAIT);
    }

    private CompletionStage<Outcome> onResult(ConnectionRole role, Execution execution, BackendFactory.Result result) {
        if (result instanceof BackendFactory.Failed failed) {
            return onFailed(role, execution, failed.address(), failed.cause());
        }
        if (result instanceof BackendFactory.Opened) {
            onOpened(role, execution);
        }
        return completed(RESTART);
    }

    private void onOpened(ConnectionRole role, Execution execution) {
        connectionLimitError = null;
        if (role == ConnectionRole.READER) {
            session.state().position().onReaderOpened();
        }
        if (session.isPeer()) {
            session.state().invalidateInsertId(); // Each handover must have it.
        }
        execution.provenValues().clear();
        if (execution.request() instanceof Request.Login
                && session.state().holdsLeaderConnection()
                && session.cluster().leaderAddress().isPresent()) {
            execution.requireLeader(); // Only the leader's engine sees all sessions of the account.
        }
    }

    private CompletionStage<Outcome> onFailed(
            ConnectionRole role, Execution execution, SocketAddress address, Throwable failure) {
        connectionLimitError = null;
        if (failure instanceof SqlException refused && ProxyErrors.isTooManyConnections(refused.error())) {
            connectionLimitError = refused.error();
            idleReaper.evictNow();
        } else if (failure instanceof SqlException refused
                && ProxyErrors.isAccountLimit(refused.error())
                && failures == 0) {
            pool.clear(); // Pooled backends count toward the account's limit.
        } else if (failure instanceof SqlException refused && !ProxyErrors.isNotLeader(refused.error())) {
            boolean expired = ProxyErrors.isPasswordExpired(refused.error());
            return completed(onRefused(role, execution, expired ? ProxyErrors.passwordExpired() : refused.error()));
        }
        log.debug("session {}: no connection to {}: {}", session.id(), address, failure.toString());
        engineFailure = address instanceof MemberAddress ? null : failure;
        failures = Math.min(failures + 1, MAX_RETRY_FACTOR);
        backoff = StepResult.delayedRestart(
                RETRY_DELAY.multipliedBy(failures), session.channel().eventLoop());
        return backoff;
    }

    private Outcome onRefused(ConnectionRole role, Execution execution, ErrPacket error) {
        if (role == ConnectionRole.READER) {
            execution.requireLeader(); // This node may not have applied what the login needs, such as the database.
            return RESTART;
        }
        if (execution.request() instanceof Request.Login || !execution.isWaiting()) {
            return new Fail(error);
        }
        if (ProxyErrors.isDatabaseUnavailable(error) && !execution.isDatabaseUnavailable()) {
            execution.markDatabaseUnavailable();
            return RESTART;
        }
        if (ProxyErrors.isLoginRefused(error)) {
            session.client().closeAfterCommand();
            return new Fail(ProxyErrors.accountChanged(error));
        }
        return new Fail(error);
    }

    /** Forgets the failures, because a command has reached a backend. */
    void onBackendUsed() {
        failures = 0;
    }

    /** Ends the backoff, and any attempt to reach a former leader. Earlier failures do not predict the next attempt. */
    void roleChanged(RoleView view) {
        endBackoff();
        factory.cancelIfLeaderChanged(view);
    }

    /** Ends the backoff and any attempt, because the session is being reset, possibly with another account. */
    void reset() {
        connectionLimitError = null;
        endBackoff();
        factory.cancel();
    }

    private void endBackoff() {
        failures = 0;
        if (backoff != null) {
            backoff.complete(RESTART);
        }
    }

    /** Returns the error for a request that has found no backend until its deadline. */
    ErrPacket timeoutError(Request request, Duration waited) {
        if (connectionLimitError != null) {
            return connectionLimitError;
        }
        RoleView view = session.cluster().role();
        if (failures > 0 && engineFailure != null && (session.isPeer() ? view.writable() : view.readable())) {
            return ProxyErrors.engineUnreachable(view.writable(), waited, FailureText.of(engineFailure));
        }
        if (session.isPeer()) {
            return ProxyErrors.notLeader();
        }
        return request.readsRows() && !view.readable()
                ? ProxyErrors.noEngineForRead(waited, view.state())
                : ProxyErrors.noLeader(waited);
    }
}
