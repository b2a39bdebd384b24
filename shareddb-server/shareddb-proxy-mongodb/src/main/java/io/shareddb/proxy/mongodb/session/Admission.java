package io.shareddb.proxy.mongodb.session;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.shareddb.log.tls.RefusalLog;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.endpoint.ManagedSession;
import io.shareddb.proxy.endpoint.SessionTable;
import io.shareddb.proxy.mongodb.auth.Login;
import io.shareddb.proxy.mongodb.command.Command;
import io.shareddb.proxy.mongodb.command.ProxyError;
import io.shareddb.proxy.stats.ProxyCounter;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** Applies the node's rules for addresses, TLS, connection limits and failed logins to one client. Event loop only. */
record Admission(ProxyNode node, Origin origin, InetAddress address) {
    /** The connections beyond the limit of clients that remain for the management API. */
    private static final int API_RESERVE = 100;

    private static final RefusalLog REFUSALS =
            new RefusalLog(LoggerFactory.getLogger(Admission.class), System::nanoTime);

    /** Adds a new session to the node's table. Returns false if too many connections have not logged in. */
    boolean register(ManagedSession session) {
        Optional<InetAddress> unknown = Optional.empty();
        if (origin == Origin.CLIENT) {
            node.metrics().increment(ProxyCounter.CONNECTIONS);
            unknown = SessionTable.unknownAddress(address, node.config(), node.host());
            if (!node.sessions().hasRoom(node.config().limits(), unknown)) {
                node.metrics().increment(ProxyCounter.REFUSED_CONNECTIONS);
                return false;
            }
        }
        node.sessions().add(session, unknown);
        if (origin != Origin.CLIENT) {
            node.sessions().peerAdmitted(session.id());
        }

        return origin == Origin.PEER
                || node.sessions().all().size() < 2L * node.config().limits().maxConnections() + API_RESERVE;
    }

    /** Returns the error that ends a connection which may not log in. */
    Optional<ProxyError> checkAnonymous(Command command, Channel channel) {
        if (origin != Origin.CLIENT) {
            return Optional.empty();
        }
        if (!node.config().clients().allows(address)) {
            String host = address.getHostAddress();
            REFUSALS.warn("this node", host, "the client at " + host, "its address is not in ALLOWED_CLIENTS");
            return refuse(ProxyError.refused("the connection", "the address " + host + " is not in ALLOWED_CLIENTS"));
        }
        if (node.config().tls().required() && channel.pipeline().get(SslHandler.class) == null) {
            return refuse(ProxyError.refused("the connection", "TLS is required; add tls=true to the URI"));
        }
        return node.logins().leaderOnly() && !node.host().role().writable()
                ? refuse(ProxyError.refusedForNow(command, "only the leader accepts clients"))
                : Optional.empty();
    }

    /** Returns how long a command must wait because of earlier wrong passwords. */
    Duration delay(Command command, Login login) {
        return origin == Origin.CLIENT && command.kind() == Command.Kind.LOGIN_CONTINUE
                ? node.failedLogins().remainingDelay(address, login.user())
                : Duration.ZERO;
    }

    /** Records the result of a login. Returns the error that ends the connection if it exceeds a limit. */
    Optional<ProxyError> onLogin(Command command, long sessionId, String user, Login.Result result) {
        if (origin != Origin.CLIENT || result == Login.Result.NONE) {
            return Optional.empty();
        }
        if (result == Login.Result.DENIED) {
            node.metrics().increment(ProxyCounter.DENIED_LOGINS);
            node.failedLogins().recordFailure(address, user);
            return Optional.empty();
        }
        node.failedLogins().recordSuccess(address, user);
        ProxyConfig.Limits limits = node.config().limits();
        if (node.sessions().clientCount() >= limits.maxConnections()) {
            return refuse(ProxyError.refusedForNow(command, "too many connections"));
        }
        if (limits.maxPerAddress() > 0 && node.sessions().clientCount(address) >= limits.maxPerAddress()) {
            return refuse(ProxyError.refusedForNow(command, "too many connections from " + address.getHostAddress()));
        }
        node.sessions().clientAdmitted(sessionId, address);
        return Optional.empty();
    }

    private Optional<ProxyError> refuse(ProxyError error) {
        node.metrics().increment(ProxyCounter.REFUSED_CONNECTIONS);
        return Optional.of(error);
    }
}
