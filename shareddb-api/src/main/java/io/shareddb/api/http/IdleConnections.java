package io.shareddb.api.http;

import io.shareddb.replication.tls.PendingConnections;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.ServerConnection;
import java.net.InetSocketAddress;
import java.nio.channels.Channel;
import org.xnio.ChannelListener;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;
import org.xnio.XnioIoThread;

/** Limits the connections of a server that have no request in progress. Thread-safe. */
final class IdleConnections {
    private final PendingConnections idle;

    IdleConnections(int limit) {
        this.idle = new PendingConnections(limit);
    }

    /** Counts each new connection as idle, and passes it to {@code next}. */
    ChannelListener<StreamConnection> before(ChannelListener<StreamConnection> next) {
        return connection -> {
            add(connection.getPeerAddress(InetSocketAddress.class), connection.getIoThread(), connection);
            next.handleEvent(connection);
        };
    }

    /**
     * Exempts a connection while {@code next} serves a request on it. A response that precedes the end of its request
     * ends the exemption, because Undertow then waits for the rest of the body without a time limit.
     */
    HttpHandler around(HttpHandler next) {
        return exchange -> {
            InetSocketAddress peer = exchange.getSourceAddress();
            ServerConnection connection = exchange.getConnection();
            idle.remove(peer);
            exchange.addResponseCommitListener(answered -> addIfBodyIsPending(peer, answered));
            // Undertow commits a response without content, such as a redirect, only after the request has ended.
            exchange.addDefaultResponseListener(ended -> {
                addIfBodyIsPending(peer, ended);
                return false;
            });
            exchange.addExchangeCompleteListener((completed, listeners) -> {
                if (completed.isPersistent() && connection.isOpen()) {
                    add(peer, connection.getIoThread(), connection);
                }
                listeners.proceed();
            });
            next.handleRequest(exchange);
        };
    }

    private void addIfBodyIsPending(InetSocketAddress peer, HttpServerExchange exchange) {
        if (!exchange.isRequestComplete()) {
            ServerConnection connection = exchange.getConnection();
            add(peer, connection.getIoThread(), connection);
        }
    }

    private void add(InetSocketAddress peer, XnioIoThread thread, Channel connection) {
        idle.add(peer, connection::isOpen, () -> thread.execute(() -> IoUtils.safeClose(connection)));
    }
}
