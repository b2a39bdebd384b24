package io.shareddb.protocol.handshake;

import static io.shareddb.protocol.capability.Capability.COMPRESS;
import static io.shareddb.protocol.capability.Capability.CONNECT_ATTRS;
import static io.shareddb.protocol.capability.Capability.CONNECT_WITH_DB;
import static io.shareddb.protocol.capability.Capability.DEPRECATE_EOF;
import static io.shareddb.protocol.capability.Capability.LONG_FLAG;
import static io.shareddb.protocol.capability.Capability.LONG_PASSWORD;
import static io.shareddb.protocol.capability.Capability.MULTI_RESULTS;
import static io.shareddb.protocol.capability.Capability.MULTI_STATEMENTS;
import static io.shareddb.protocol.capability.Capability.PLUGIN_AUTH;
import static io.shareddb.protocol.capability.Capability.PLUGIN_AUTH_LENENC_CLIENT_DATA;
import static io.shareddb.protocol.capability.Capability.PROTOCOL_41;
import static io.shareddb.protocol.capability.Capability.PS_MULTI_RESULTS;
import static io.shareddb.protocol.capability.Capability.SECURE_CONNECTION;
import static io.shareddb.protocol.capability.Capability.SESSION_TRACK;
import static io.shareddb.protocol.capability.Capability.TRANSACTIONS;

import io.netty.handler.ssl.SslContext;
import io.shareddb.protocol.auth.CachingSha2Password;
import io.shareddb.protocol.auth.NativePassword;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Collation;
import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.wire.Compression;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The greeting, limits and timeouts of the server side of a login. Immutable.
 *
 * @param serverVersion the announced version, such as {@code 11.4.5-MariaDB-log}; drivers adapt their requests to it
 * @param threadId the connection id, 32 bits, as {@code SELECT connection_id()} will return it
 * @param capabilities the offered capabilities; SSL is added if {@code tls} is set and removed otherwise
 * @param collation the lower 8 bits of the server's default collation
 * @param defaultMethod {@code mysql_native_password} or {@code caching_sha2_password}
 * @param tls the TLS context, or {@code null} to offer no TLS
 * @param timeout the positive timeout for the client's login packet and for each further response. Verification by the
 *     server may take six times as long
 * @param maxPacketBytes the maximum payload size after the login
 * @param compression selects the compression after the login from the negotiated capabilities; {@code capabilities}
 *     must include the flags of the algorithms that can be selected
 */
public record ServerLoginConfig(
        String serverVersion,
        long threadId,
        Capabilities capabilities,
        int collation,
        ServerStatus status,
        String defaultMethod,
        @Nullable SslContext tls,
        Duration timeout,
        int maxPacketBytes,
        Function<LoginAttempt, Optional<Compression>> compression) {
    /** The capabilities of a server that responds to queries with the records of the {@code packet} package. */
    public static final Capabilities DEFAULT_CAPABILITIES = Capabilities.of(
            LONG_PASSWORD,
            LONG_FLAG,
            CONNECT_WITH_DB,
            PROTOCOL_41,
            TRANSACTIONS,
            SECURE_CONNECTION,
            MULTI_STATEMENTS,
            MULTI_RESULTS,
            PS_MULTI_RESULTS,
            PLUGIN_AUTH,
            CONNECT_ATTRS,
            PLUGIN_AUTH_LENENC_CLIENT_DATA,
            SESSION_TRACK,
            DEPRECATE_EOF);

    private static final int MAX_PACKET_BYTES = 64 << 20;

    public ServerLoginConfig {
        if (!defaultMethod.equals(NativePassword.NAME) && !defaultMethod.equals(CachingSha2Password.NAME)) {
            throw new IllegalArgumentException("defaultMethod: " + defaultMethod + " (expected: " + NativePassword.NAME
                    + " or " + CachingSha2Password.NAME + ")");
        }
    }

    /**
     * Returns the default settings: no TLS, {@code mysql_native_password} as the default method, a timeout of ten
     * seconds and packets of up to 64 MB.
     */
    public static ServerLoginConfig of(String serverVersion, long threadId) {
        return new ServerLoginConfig(
                serverVersion,
                threadId,
                DEFAULT_CAPABILITIES,
                Collation.UTF8MB4_GENERAL_CI,
                ServerStatus.AUTOCOMMIT,
                NativePassword.NAME,
                null,
                Duration.ofSeconds(10),
                MAX_PACKET_BYTES,
                ServerLoginConfig::zlibIfRequested);
    }

    /** Returns zlib compression if the client negotiated COMPRESS, and empty otherwise. */
    public static Optional<Compression> zlibIfRequested(LoginAttempt attempt) {
        return attempt.capabilities().has(COMPRESS) ? Optional.of(Compression.zlib()) : Optional.empty();
    }

    public ServerLoginConfig withCapabilities(Capabilities capabilities) {
        return copy(capabilities, defaultMethod, tls, timeout);
    }

    public ServerLoginConfig withDefaultMethod(String defaultMethod) {
        return copy(capabilities, defaultMethod, tls, timeout);
    }

    public ServerLoginConfig withTls(@Nullable SslContext tls) {
        return copy(capabilities, defaultMethod, tls, timeout);
    }

    public ServerLoginConfig withTimeout(Duration timeout) {
        return copy(capabilities, defaultMethod, tls, timeout);
    }

    private ServerLoginConfig copy(
            Capabilities capabilities, String defaultMethod, @Nullable SslContext tls, Duration timeout) {
        return new ServerLoginConfig(
                serverVersion,
                threadId,
                capabilities,
                collation,
                status,
                defaultMethod,
                tls,
                timeout,
                maxPacketBytes,
                compression);
    }
}
