package io.shareddb.proxy.mysql.backend;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import javax.net.ssl.SSLException;

/**
 * TLS with this node's own engine, for accounts that require it. The certificate is not checked: the way to the engine
 * is trusted already, and all other accounts take it without TLS.
 */
final class EngineTls {
    static final SslContext CLIENT = client();

    private EngineTls() {}

    private static SslContext client() {
        try {
            return SslContextBuilder.forClient()
                    .trustManager(InsecureTrustManagerFactory.INSTANCE)
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("TLS is part of every JDK", e);
        }
    }
}
