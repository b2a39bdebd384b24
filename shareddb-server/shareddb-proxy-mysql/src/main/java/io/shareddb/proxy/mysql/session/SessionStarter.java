package io.shareddb.proxy.mysql.session;

import io.shareddb.protocol.capability.CharacterSet;
import io.shareddb.protocol.capability.Collation;
import io.shareddb.protocol.handshake.LoginAttempt;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.auth.Authentication;
import io.shareddb.proxy.mysql.auth.ClientCapabilities;
import io.shareddb.proxy.mysql.auth.PeerLogin;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.AppliedWatermark;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.Request;
import io.shareddb.proxy.mysql.execution.CommandExecutor;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import io.shareddb.proxy.mysql.state.LoginDefaults;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import io.shareddb.proxy.stats.ProxyCounter;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Initializes the state of a session at login, on a change of user and on a reset. Event loop only. */
@SuppressWarnings("FutureReturnValueIgnored") // The event loop outlives the session.
public final class SessionStarter {
    private final Session session;
    private final Authentication auth;
    private final AppliedWatermark watermark;
    private final CommandExecutor executor;
    private final IdleTimeout idleTimeout;
    private final WrongPasswords wrongPasswords;
    private Optional<LoginDefaults> formerDefaults = Optional.empty();

    SessionStarter(
            Session session,
            Authentication auth,
            AppliedWatermark watermark,
            CommandExecutor executor,
            IdleTimeout idleTimeout,
            WrongPasswords wrongPasswords) {
        this.session = session;
        this.auth = auth;
        this.watermark = watermark;
        this.executor = executor;
        this.idleTimeout = idleTimeout;
        this.wrongPasswords = wrongPasswords;
    }

    /** Completes when the client may learn whether its password was correct, or fails with {@link SqlException}. */
    public CompletionStage<?> awaitVerdict(InetAddress address, String user, boolean correct) {
        Duration delay = auth.failedLogins().schedule(address, user, correct).orElse(null);
        if (delay == null) {
            return CompletableFuture.failedFuture(new SqlException(ProxyErrors.tooManyFailedLogins()));
        }
        CompletableFuture<Boolean> due = new CompletableFuture<>();
        Runnable release = () -> {
            if (!correct) { // The metrics are public, so they must not reveal the verdict earlier.
                session.metrics().increment(ProxyCounter.DENIED_LOGINS);
            }
            due.complete(correct);
        };
        session.channel().eventLoop().schedule(release, delay.toMillis(), TimeUnit.MILLISECONDS);
        return due;
    }

    /**
     * Lets the leader's engine count a wrong password.
     *
     * @return the error for the client, on the event loop; {@code denial} unless the account is blocked
     */
    public CompletionStage<ErrPacket> reject(Accounts.Account account, InetAddress address, ErrPacket denial) {
        return wrongPasswords.report(account, address).thenApply(blocked -> blocked.orElse(denial));
    }

    /** Opens the first backend for an authenticated client. The returned stage fails with {@link SqlException}. */
    public CompletionStage<OkPacket> open(LoginAttempt attempt, SessionLogin.Principal principal, boolean isPeer) {
        if (session.isClosed()) { // The client disconnected while its password was being verified.
            return CompletableFuture.failedFuture(new SqlException(ProxyErrors.shutdown()));
        }
        session.admit(attempt, isPeer, auth.api());
        if (ClientCapabilities.isCompressed(session.capabilities())) {
            session.client().commands().acceptAnySequence();
        }
        if (isPeer && PeerLogin.isControlConnection(attempt.login().attributes())) {
            session.logIn(principal, attempt.login().collation());
            return CompletableFuture.completedFuture(OkPacket.of(session.state().lastStatus()));
        }
        return initialize(principal, attempt.login().database(), attempt.login().collation());
    }

    /**
     * Resets the session to its state directly after login.
     *
     * @param collation the session's collation, or 0 for the engine's default. A collation id that is too large for a
     *     login packet is set with a statement; all such collations belong to {@code utf8mb4}.
     */
    CompletionStage<OkPacket> initialize(SessionLogin.Principal principal, @Nullable String database, int collation) {
        boolean fitsLogin = collation <= SessionLogin.MAX_COLLATION;
        int loginCollation = fitsLogin ? collation : Collation.UTF8MB4_GENERAL_CI;
        session.logIn(principal, loginCollation);
        session.accounts(auth.accounts());
        resetState(database == null ? "" : database);
        if (!fitsLogin) {
            session.state()
                    .variables()
                    .add(List.of("collation_connection"), "SET collation_connection = " + collation, false);
        }
        if (!session.isPeer()
                && database == null
                && principal.account().identity().isEmpty()
                && isEngineAvailable()) {
            return CompletableFuture.completedFuture(OkPacket.of(session.state().lastStatus()));
        }
        CompletionStage<OkPacket> opened = session.client().beginLogin();
        Statement statement = Statement.of(Kind.READ, session.isPeer() ? Target.LEADER : Target.ANY);
        opened.thenRun(idleTimeout::startTimerIfShort);
        executor.start(new Request.Login(statement));
        return opened;
    }

    /** Returns whether a backend could be opened now. If so, the cluster's own account opens it on first use. */
    private boolean isEngineAvailable() {
        var view = session.cluster().role();
        return session.engine().current().isPresent() && (view.writable() || view.readable());
    }

    /**
     * Ends the session's transaction and frees its locks, before its state is discarded. Closing or pooling the backend
     * would do so too, but possibly after the client's next command on another connection.
     *
     * @return a stage that completes on the event loop
     */
    CompletionStage<?> releaseLocks() {
        Backend writer = session.backends().get(ConnectionRole.WRITER);
        SessionState state = session.state();
        if (writer == null || !writer.isIdle() || (state.pins().isEmpty() && !state.inTransaction())) {
            return CompletableFuture.completedFuture(null);
        }
        session.backends().remove(writer);
        writer.transferTo(Backend.Owner.NONE);
        Duration timeout = session.config().timeouts().leaderWait();
        Future<?> timer =
                session.channel().eventLoop().schedule(writer::close, timeout.toMillis(), TimeUnit.MILLISECONDS);
        return InternalQuery.reset(writer).whenComplete((answer, failure) -> {
            timer.cancel(false);
            writer.close();
        });
    }

    /** Discards all session state except the default database. The next statement gets a fresh backend. */
    void reset() {
        if (session.engine().resetRestoresDefaultCharset()) {
            session.useDefaultCollation();
        }
        resetState(session.state().variables().database());
    }

    /**
     * Switches the session to streaming the binlog until it closes. The stream needs no engine and survives a change of
     * leader.
     */
    void beginDump() {
        reset();
        session.client().beginDump();
    }

    private void resetState(String database) {
        executor.reset();
        formerDefaults = Optional.ofNullable(session.state().loginDefaults()).or(() -> formerDefaults);
        session.resetState();
        SessionState state = session.state();
        formerDefaults.ifPresent(state::assumeDefaults);
        session.login().ifPresent(login -> state.characterSet(CharacterSet.ofCollation(login.collation())));
        state.position().advanceMinSeq(Math.max(session.cluster().history().committedSeq(), watermark.seenSeq()));
        state.variables().database(database);
        session.account().ifPresent(account -> state.limits(account.limits()));
        if (session.isReadOnly()) {
            // Reader backends are read-only anyway.
            state.variables()
                    .add(List.of(Statement.Effect.SETS_ACCESS_MODE.name()), "SET SESSION TRANSACTION READ ONLY", true);
        }
    }
}
