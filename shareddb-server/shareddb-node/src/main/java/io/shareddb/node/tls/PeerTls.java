package io.shareddb.node.tls;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.shareddb.log.tls.NodeTls;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * TLS of a node's sessions with another node's MySQL endpoint, whose certificate for clients need not be known here: it
 * is asked for the one that nodes show each other. A client that does not ask by the name of peers sees the one for
 * clients. The login then proves who asks. Immutable, thread-safe.
 *
 * @param tls this node's
 * @param user as whom nodes log in at each other
 */
public record PeerTls(NodeTls tls, String user) {
    private static final String NO_DOMAIN = ".invalid"; // a server name needs one, and no host has this one

    private SNIServerName serverName() {
        return new SNIHostName(user + NO_DOMAIN);
    }

    /** The client's side: trusts nodes of the cluster and nobody else. */
    public SslContext client() {
        SSLParameters parameters = tls.parameters();
        SslContext plain = new JdkSslContext(
                tls.context(),
                true,
                Arrays.asList(parameters.getCipherSuites()),
                IdentityCipherSuiteFilter.INSTANCE,
                ApplicationProtocolConfig.DISABLED,
                ClientAuth.NONE,
                parameters.getProtocols(),
                false);
        return new DelegatingSslContext(plain) {
            @Override
            protected void initEngine(SSLEngine engine) {
                SSLParameters named = engine.getSSLParameters();
                named.setServerNames(List.of(serverName()));
                engine.setSSLParameters(named);
            }
        };
    }

    /** Whether the client of {@code engine}, which is shaking hands, asks as a node does. */
    boolean isAskedFor(SSLEngine engine) {
        return engine.getHandshakeSession() instanceof ExtendedSSLSession session
                && session.getRequestedServerNames().contains(serverName());
    }
}
