package io.shareddb.engine.mysql.flavor;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.shareddb.engine.sql.Jdbc;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.sql.Connection;
import java.sql.SQLException;
import javax.net.ssl.SSLException;

/**
 * The rules for TLS towards a server that the operator does not manage. Certificates are not verified, because engines
 * generate their own by default. Stateless.
 */
public final class EngineTls {
    /** The explanation for a failed login to a host for which {@link #isRequired} holds. */
    public static final String REQUIREMENT = "an engine outside loopback and the private networks must offer TLS";

    private EngineTls() {}

    /** Returns the context for connections to engines. */
    public static SslContext client() {
        return Client.CONTEXT;
    }

    /** Returns whether {@code host} has an address outside the private networks. May block for a name lookup. */
    public static boolean isRequired(String host) {
        try {
            return !isPrivate(InetAddress.getByName(host));
        } catch (UnknownHostException e) {
            return true; // The name may resolve to any address later.
        }
    }

    private static boolean isPrivate(InetAddress address) {
        byte[] bytes = address.getAddress();
        boolean sharedSpace = bytes.length == 4 && bytes[0] == 100 && (bytes[1] & 0xc0) == 64; // RFC 6598
        boolean uniqueLocal = bytes.length == 16 && (bytes[0] & 0xfe) == 0xfc; // RFC 4193
        return address.isLoopbackAddress()
                || address.isAnyLocalAddress()
                || address.isSiteLocalAddress()
                || address.isLinkLocalAddress()
                || sharedSpace
                || uniqueLocal;
    }

    /** Returns Connector/J's {@code sslMode} for {@code host}. May block for a name lookup. */
    public static String sslMode(String host) {
        return isRequired(host) ? "REQUIRED" : "PREFERRED";
    }

    /** Returns whether the engine reports that {@code connection} uses TLS. */
    public static boolean isUsedBy(Connection connection) throws SQLException {
        return Jdbc.query(connection, row -> !row.getString(2).isEmpty(), "SHOW SESSION STATUS LIKE 'Ssl_cipher'")
                .contains(true);
    }

    /** Delays the loading of the TLS classes, which most nodes never need for their engine. */
    private static final class Client {
        static final SslContext CONTEXT = create();

        private static SslContext create() {
            try {
                return SslContextBuilder.forClient()
                        .sslProvider(SslProvider.JDK) // BoringSSL would reject some types of key.
                        .trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .endpointIdentificationAlgorithm(null)
                        .build();
            } catch (SSLException e) {
                throw new IllegalStateException("cannot create the TLS context for engine connections", e);
            }
        }
    }
}
