package io.shareddb.proxy.mysql.backend;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import javax.net.ssl.SSLException;

/**
 * The TLS context for connections to this node's engine, for accounts that require TLS. The certificate is not
 * verified: the path to the engine is already trusted, and all other accounts use it without TLS.
 */
final class EngineTls {
    static final SslContext CLIENT = client();

    private EngineTls() {}

    private static SslContext client() {
        try {
            return SslContextBuilder.forClient()
                    .sslProvider(SslProvider.JDK) // BoringSSL would reject some types of key.
                    .trustManager(InsecureTrustManagerFactory.INSTANCE)
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("cannot create the TLS context for engine connections", e);
        }
    }
}
