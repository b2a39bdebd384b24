package io.shareddb.log.tls;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import javax.net.ssl.SSLException;

/** The implementation of TLS on Netty's channels. */
public enum TlsProvider {
    /** The JDK's implementation, which supports the most key types. */
    JDK,

    /**
     * BoringSSL, which needs less CPU time for each record and each handshake. Its own key must be an RSA or EC key.
     * It rejects peers with P-521 or EdDSA keys.
     */
    BORINGSSL;

    /**
     * Returns {@link #BORINGSSL} if {@code netty-tcnative} is on the class path and works on this platform. The system
     * property {@code io.netty.handler.ssl.noOpenSsl=true} forces the JDK.
     */
    public static TlsProvider fastest() {
        return OpenSsl.supportsKeyManagerFactory() ? BORINGSSL : JDK;
    }

    /**
     * Builds a context that does not verify host names.
     *
     * @throws IllegalStateException if this provider rejects the configuration
     */
    public SslContext build(SslContextBuilder builder) {
        try {
            return builder.sslProvider(this == BORINGSSL ? SslProvider.OPENSSL : SslProvider.JDK)
                    .endpointIdentificationAlgorithm(null)
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("cannot set up TLS: " + e.getMessage(), e);
        }
    }
}
