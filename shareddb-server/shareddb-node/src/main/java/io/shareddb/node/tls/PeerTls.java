package io.shareddb.node.tls;

import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.shareddb.log.tls.NodeTls;
import java.util.List;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * TLS for connections from this node to the client port of another node. Immutable and thread-safe.
 *
 * <p>This node need not know the certificate that the other node presents to clients. It sends a special SNI server
 * name to request the node certificate instead. A client that does not send this name gets the certificate for clients.
 * The login then authenticates the connecting node.
 *
 * @param tls this node's TLS setup
 * @param user the user name with which nodes log in to each other
 */
public record PeerTls(NodeTls tls, String user) {
    // An SNI name needs a domain, and no real host has this one.
    private static final String RESERVED_DOMAIN = ".invalid";

    private SNIServerName serverName() {
        return new SNIHostName(user + RESERVED_DOMAIN);
    }

    /** Returns the client-side TLS context, which trusts only nodes of the cluster. */
    public SslContext clientContext() {
        return new DelegatingSslContext(tls.nettyClient()) {
            @Override
            protected void initEngine(SSLEngine engine) {
                SSLParameters engineParameters = engine.getSSLParameters();
                engineParameters.setServerNames(List.of(serverName()));
                engine.setSSLParameters(engineParameters);
            }
        };
    }

    /** Returns whether the client of {@code engine} requested the node certificate in the current handshake. */
    boolean isRequestedBy(SSLEngine engine) {
        return engine.getHandshakeSession() instanceof ExtendedSSLSession session
                && session.getRequestedServerNames().contains(serverName());
    }
}
