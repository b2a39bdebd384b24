package io.shareddb.proxy.mysql.session;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.netty.channel.EventLoop;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.io.Failures;
import io.shareddb.protocol.auth.LoginSecret;
import io.shareddb.protocol.capability.Collation;
import io.shareddb.protocol.handshake.ClientLoginConfig;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.BackendConnector;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.EngineConnector;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Repeats a client's failed login at the leader's engine. The proxy verifies passwords itself, so the engine would
 * otherwise never block an account. Event loop only.
 */
final class WrongPasswords {
    private final Session session;
    private final EngineConnector connector;

    WrongPasswords(Session session, EngineConnector connector) {
        this.session = session;
        this.connector = connector;
    }

    /**
     * Reports one wrong password, if the account has a limit for them and the cluster has a leader.
     *
     * @return the engine's error if the account is blocked. The client must get it, because a right password gets it
     *     too
     */
    CompletionStage<Optional<ErrPacket>> report(Accounts.Account account, InetAddress address) {
        if (!account.limits().concernsLogins()) {
            return completedFuture(Optional.empty());
        }
        LoginSecret wrong = new LoginSecret.Password(UUID.randomUUID().toString());
        SessionLogin login = new SessionLogin(
                ClientLoginConfig.DEFAULT_CAPABILITIES,
                Map.of(),
                Collation.UTF8MB4_GENERAL_CI,
                new SessionLogin.Principal(account, wrong, address, /* encrypted= */ false));
        return logInToLeader(login).map(WrongPasswords::blockage).orElseGet(() -> completedFuture(Optional.empty()));
    }

    private Optional<CompletionStage<Backend>> logInToLeader(SessionLogin login) {
        RoleView view = session.cluster().role();
        EventLoop loop = session.channel().eventLoop();
        Backend.Route route = new Backend.Route(ConnectionRole.WRITER, view.writable(), view.epoch(), view.leader());
        if (view.writable()) {
            return session.engine()
                    .current()
                    .map(engine -> connector.connect(loop, engine, login, "", route, Backend.Owner.NONE));
        }
        return session.cluster()
                .leaderAddress()
                .map(leader -> BackendConnector.connect(
                        session.cluster().openStream(loop, leader), login.peerConfig(""), route, Backend.Owner.NONE));
    }

    private static CompletionStage<Optional<ErrPacket>> blockage(CompletionStage<Backend> login) {
        return login.handle((backend, failure) -> {
            if (failure == null) {
                backend.close();
                return Optional.empty();
            }
            return Failures.unwrap(failure) instanceof SqlException refused
                    ? Optional.of(refused.error()).filter(ProxyErrors::isAccountBlocked)
                    : Optional.empty();
        });
    }
}
