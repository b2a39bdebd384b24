package io.shareddb.protocol.handshake;

import static io.shareddb.protocol.capability.Capability.COMPRESS;
import static io.shareddb.protocol.capability.Capability.CONNECT_ATTRS;
import static io.shareddb.protocol.capability.Capability.CONNECT_WITH_DB;
import static io.shareddb.protocol.capability.Capability.DEPRECATE_EOF;
import static io.shareddb.protocol.capability.Capability.LONG_FLAG;
import static io.shareddb.protocol.capability.Capability.LONG_PASSWORD;
import static io.shareddb.protocol.capability.Capability.MULTI_RESULTS;
import static io.shareddb.protocol.capability.Capability.PLUGIN_AUTH;
import static io.shareddb.protocol.capability.Capability.PLUGIN_AUTH_LENENC_CLIENT_DATA;
import static io.shareddb.protocol.capability.Capability.PROTOCOL_41;
import static io.shareddb.protocol.capability.Capability.PS_MULTI_RESULTS;
import static io.shareddb.protocol.capability.Capability.SECURE_CONNECTION;
import static io.shareddb.protocol.capability.Capability.SESSION_TRACK;
import static io.shareddb.protocol.capability.Capability.SSL;
import static io.shareddb.protocol.capability.Capability.TRANSACTIONS;
import static io.shareddb.protocol.capability.Capability.ZSTD_COMPRESSION_ALGORITHM;

import io.netty.handler.ssl.SslContext;
import io.shareddb.protocol.auth.LoginSecret;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Collation;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The login settings of a client. Immutable; create an instance with {@link #of} and adjust it with the {@code with}
 * methods.
 *
 * @param secret the secret with which the user authenticates
 * @param database the initial database, or {@code null} for none
 * @param capabilities the requested capabilities, of which only those that the server offers are used. Capabilities
 *     that the other settings require are added
 * @param collation the collation of the connection, 1 to 255; 0 for the server's default
 * @param maxPacketBytes the maximum payload size that the client accepts; also the decoder's limit after the login
 * @param attributes the connection attributes that describe this program
 * @param tls the TLS context, or {@code null} for no TLS. If a context is set, the login fails without TLS
 * @param requestPublicKey whether the client may request the server's RSA key without TLS. A man in the middle could
 *     substitute a key and read the password, so enable this only for loopback connections
 * @param timeout the timeout of the entire login
 */
public record ClientLoginConfig(
        String user,
        LoginSecret secret,
        @Nullable String database,
        Capabilities capabilities,
        int collation,
        int maxPacketBytes,
        Map<String, String> attributes,
        @Nullable SslContext tls,
        boolean requestPublicKey,
        Duration timeout) {
    /** The capabilities that a client requests by default. */
    public static final Capabilities DEFAULT_CAPABILITIES = Capabilities.of(
            LONG_PASSWORD,
            LONG_FLAG,
            PROTOCOL_41,
            TRANSACTIONS,
            SECURE_CONNECTION,
            MULTI_RESULTS,
            PS_MULTI_RESULTS,
            PLUGIN_AUTH,
            PLUGIN_AUTH_LENENC_CLIENT_DATA,
            SESSION_TRACK,
            DEPRECATE_EOF);

    private static final int MAX_PACKET_BYTES = 1 << 30;

    /** Returns the default settings: no database, no TLS, a timeout of ten seconds and packets of up to 1 GB. */
    public static ClientLoginConfig of(String user, String password) {
        return of(user, new LoginSecret.Password(password));
    }

    /** Returns the default settings for a user who authenticates with {@code secret}. */
    public static ClientLoginConfig of(String user, LoginSecret secret) {
        return new ClientLoginConfig(
                user,
                secret,
                null,
                DEFAULT_CAPABILITIES,
                Collation.UTF8MB4_GENERAL_CI,
                MAX_PACKET_BYTES,
                Map.of(),
                null,
                false,
                Duration.ofSeconds(10));
    }

    public ClientLoginConfig withDatabase(@Nullable String database) {
        return copy(database, capabilities, collation, attributes, tls, requestPublicKey, timeout);
    }

    public ClientLoginConfig withCapabilities(Capabilities capabilities) {
        return copy(database, capabilities, collation, attributes, tls, requestPublicKey, timeout);
    }

    public ClientLoginConfig withCollation(int collation) {
        return copy(database, capabilities, collation, attributes, tls, requestPublicKey, timeout);
    }

    public ClientLoginConfig withAttributes(Map<String, String> attributes) {
        return copy(database, capabilities, collation, attributes, tls, requestPublicKey, timeout);
    }

    public ClientLoginConfig withTls(@Nullable SslContext tls) {
        return copy(database, capabilities, collation, attributes, tls, requestPublicKey, timeout);
    }

    public ClientLoginConfig withRequestPublicKey(boolean requestPublicKey) {
        return copy(database, capabilities, collation, attributes, tls, requestPublicKey, timeout);
    }

    public ClientLoginConfig withTimeout(Duration timeout) {
        return copy(database, capabilities, collation, attributes, tls, requestPublicKey, timeout);
    }

    private ClientLoginConfig copy(
            @Nullable String database,
            Capabilities capabilities,
            int collation,
            Map<String, String> attributes,
            @Nullable SslContext tls,
            boolean requestPublicKey,
            Duration timeout) {
        return new ClientLoginConfig(
                user,
                secret,
                database,
                capabilities,
                collation,
                maxPacketBytes,
                attributes,
                tls,
                requestPublicKey,
                timeout);
    }

    /** Returns the capabilities to use with a server that offers {@code offered}. */
    Capabilities negotiate(Capabilities offered) {
        Capabilities wanted = capabilities
                .without(COMPRESS, ZSTD_COMPRESSION_ALGORITHM) // Only the server side supports compression.
                .with(PROTOCOL_41, SECURE_CONNECTION);
        wanted = database == null ? wanted.without(CONNECT_WITH_DB) : wanted.with(CONNECT_WITH_DB);
        wanted = attributes.isEmpty() ? wanted.without(CONNECT_ATTRS) : wanted.with(CONNECT_ATTRS);
        wanted = tls == null ? wanted.without(SSL) : wanted.with(SSL);
        return wanted.and(offered);
    }

    @Override
    public String toString() {
        return "ClientLoginConfig[user=" + user + ", database=" + database + ", tls=" + (tls != null) + "]";
    }
}
