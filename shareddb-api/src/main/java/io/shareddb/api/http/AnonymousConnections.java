package io.shareddb.api.http;

import io.shareddb.log.tls.PendingConnections;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.ServerConnection;
import io.undertow.util.AttachmentKey;
import java.net.InetSocketAddress;
import java.nio.channels.Channel;
import org.xnio.ChannelListener;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;
import org.xnio.XnioIoThread;

/**
 * Limits the connections of a server that have no authenticated request in progress. Thread-safe.
 *
 * <p>Such a connection can be closed in every phase: before a request, during its body and during its response. A
 * client without credentials therefore cannot exhaust the server's connections by stalling.
 */
public final class AnonymousConnections {
    private static final AttachmentKey<Runnable> EXEMPTION = AttachmentKey.create(Runnable.class);

    private final PendingConnections anonymous;

    AnonymousConnections(int limit) {
        this.anonymous = new PendingConnections(limit);
    }

    /** Exempts the connection of an authenticated request from the limit, until the exchange is complete. */
    public static void exempt(HttpServerExchange exchange) {
        Runnable exemption = exchange.getAttachment(EXEMPTION);
        if (exemption != null) {
            exemption.run();
        }
    }

    /** Counts each new connection, and passes it to {@code next}. */
    ChannelListener<StreamConnection> before(ChannelListener<StreamConnection> next) {
        return connection -> {
            addAsNewest(connection.getPeerAddress(InetSocketAddress.class), connection.getIoThread(), connection);
            next.handleEvent(connection);
        };
    }

    /**
     * Wraps {@code next} so that it can call {@link #exempt}. A connection with a recent request is the last one to be
     * closed.
     */
    HttpHandler around(HttpHandler next) {
        return exchange -> {
            InetSocketAddress peer = exchange.getSourceAddress();
            ServerConnection connection = exchange.getConnection();
            addAsNewest(peer, connection.getIoThread(), connection);
            exchange.putAttachment(EXEMPTION, () -> anonymous.remove(peer));
            exchange.addExchangeCompleteListener((completed, listeners) -> {
                if (connection.isOpen()) {
                    addAsNewest(peer, connection.getIoThread(), connection);
                }
                listeners.proceed();
            });
            next.handleRequest(exchange);
        };
    }

    private void addAsNewest(InetSocketAddress peer, XnioIoThread thread, Channel connection) {
        anonymous.remove(peer);
        anonymous.add(peer, connection::isOpen, () -> thread.execute(() -> IoUtils.safeClose(connection)));
    }
}
