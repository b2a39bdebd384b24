package io.shareddb.proxy.mysql.session;

import io.shareddb.engine.mysql.sql.ClientCharset;
import io.shareddb.protocol.capability.Collation;
import io.shareddb.protocol.handshake.LoginAttempt;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.proxy.mysql.auth.ClientCapabilities;
import io.shareddb.proxy.mysql.auth.PeerCredentials;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.client.ProxyContext;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.cluster.SessionDefaults;
import io.shareddb.proxy.mysql.execution.CommandExecutor;
import io.shareddb.proxy.mysql.execution.Request;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives a session its initial state: at login, at a change of user and at a reset. Event loop only. */
@SuppressWarnings("FutureReturnValueIgnored") // the loop runs as long as the session
final class SessionStarter {
    private final Session session;
    private final ProxyContext context;
    private final CommandExecutor executor;
    private final IdleTimeout idleness;

    SessionStarter(Session session, CommandExecutor executor, IdleTimeout idleness) {
        this.session = session;
        this.context = session.context();
        this.executor = executor;
        this.idleness = idleness;
    }

    /** The password was wrong: completes with {@code error} after a while. */
    CompletionStage<ErrPacket> denied(InetAddress address, String user, Supplier<ErrPacket> error) {
        context.metrics().deniedLogins.increment();
        CompletableFuture<ErrPacket> told = new CompletableFuture<>();
        Duration delay = context.failedLogins().failed(address, user);
        session.channel()
                .eventLoop()
                .schedule(() -> told.complete(error.get()), delay.toMillis(), TimeUnit.MILLISECONDS);
        return told;
    }

    /** Opens the first connection for a client whose password was right; fails with {@link SqlException}. */
    CompletionStage<OkPacket> open(LoginAttempt attempt, SessionLogin.Holder holder, boolean isPeer) {
        if (session.isClosed()) { // the client hung up while its password was checked
            return CompletableFuture.failedFuture(new SqlException(ProxyErrors.shutdown()));
        }
        session.admit(attempt, isPeer);
        if (isPeer) {
            context.sessions().peerAdmitted(session.id());
        } else {
            context.sessions().clientAdmitted(session.id(), holder.address());
        }
        if (ClientCapabilities.isCompressed(session.capabilities())) {
            session.client().commands().takeAnySequence();
        }
        if (isPeer && PeerCredentials.isErrand(attempt.login().attributes())) {
            session.logIn(holder, attempt.login().collation());
            return CompletableFuture.completedFuture(OkPacket.of(session.state().lastStatus()));
        }
        return begin(holder, attempt.login().database(), attempt.login().collation());
    }

    /**
     * Starts over, as if just logged in.
     *
     * @param collation the session's; 0 for the engine's own. Those that a login has no room for are all of
     *     {@code utf8mb4}
     */
    CompletionStage<OkPacket> begin(SessionLogin.Holder holder, @Nullable String database, int collation) {
        boolean fitsLogin = collation <= SessionLogin.MAX_COLLATION;
        int atLogin = fitsLogin ? collation : Collation.UTF8MB4_GENERAL_CI;
        session.logIn(holder, atLogin);
        startOver(database == null ? "" : database);
        if (!fitsLogin) {
            session.state().journal().add("COLLATION_CONNECTION", "SET collation_connection = " + collation, false);
        }
        boolean known = holder.account().identity().isEmpty() || context.pool().wouldLogIn(holder);
        if (!session.isPeer() && database == null && known && engineServes()) {
            return CompletableFuture.completedFuture(OkPacket.of(session.state().lastStatus()));
        }
        CompletionStage<OkPacket> opened = session.client().beginLogin();
        Statement statement = Statement.of(Kind.READ, session.isPeer() ? Target.LEADER : Target.ANY);
        executor.start(new Request(-1, statement, "", null, null, false));
        return opened;
    }

    /**
     * Whether a connection could be had now; if nothing else is to be asked of the engine, the first statement opens
     * it.
     */
    private boolean engineServes() {
        var view = context.cluster().role();
        return context.engine().now().isPresent() && (view.writable() || view.readable());
    }

    /** Forgets everything but the default database; the next statement gets a fresh connection. */
    void reset() {
        if (context.engine().resetForgetsCharset()) {
            session.useEnginesCollation();
        }
        startOver(session.state().journal().database());
    }

    /** The client gets the binlog until the session ends. That needs no engine, and outlives a leader. */
    void beginDump() {
        reset();
        session.client().beginDump();
    }

    private void startOver(String database) {
        executor.reset();
        session.resetState();
        SessionState state = session.state();
        SessionDefaults defaults = context.cluster().sessionDefaults();
        state.begin(defaults);
        idleness.startOver(defaults);
        session.login().ifPresent(login -> state.charset(ClientCharset.ofCollation(login.collation())));
        state.position()
                .seen(Math.max(
                        context.cluster().history().committedSeq(),
                        context.progress().seenSeq()));
        state.journal().database(database);
        if (session.isReadOnly()) {
            state.journal().add("TX ACCESS", "SET SESSION TRANSACTION READ ONLY", true); // others are so anyway
        }
    }
}
