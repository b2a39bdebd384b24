package io.shareddb.log.tls;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.security.PrivateKey;
import java.util.Set;
import javax.net.ssl.SSLException;

/**
 * Creates TLS contexts that use BoringSSL if {@code netty-tcnative} is on the class path and works on this platform.
 * Otherwise, the contexts use the JDK, which needs more CPU time for each record and each handshake. The system
 * property {@code io.netty.handler.ssl.noOpenSsl=true} forces the JDK. Stateless and thread-safe.
 */
public final class NativeTls {
    /** The key types that Netty can pass to BoringSSL. */
    private static final Set<String> KEY_ALGORITHMS = Set.of("EC", "RSA");

    private NativeTls() {}

    /**
     * Builds a context that does not verify host names.
     *
     * @param key the private key of this side
     * @throws IllegalStateException if the provider rejects the configuration
     */
    public static SslContext build(SslContextBuilder builder, PrivateKey key) {
        boolean usable = KEY_ALGORITHMS.contains(key.getAlgorithm()) && OpenSsl.supportsKeyManagerFactory();
        try {
            return builder.sslProvider(usable ? SslProvider.OPENSSL : SslProvider.JDK)
                    .endpointIdentificationAlgorithm(null)
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("cannot set up TLS: " + e.getMessage(), e);
        }
    }
}
