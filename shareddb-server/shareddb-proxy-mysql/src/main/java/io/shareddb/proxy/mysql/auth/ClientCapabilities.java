package io.shareddb.proxy.mysql.auth;

import static io.shareddb.proxy.mysql.auth.ClientCapabilities.Handling.MARIADB;
import static io.shareddb.proxy.mysql.auth.ClientCapabilities.Handling.MYSQL;
import static io.shareddb.proxy.mysql.auth.ClientCapabilities.Handling.NOT_OFFERED;
import static io.shareddb.proxy.mysql.auth.ClientCapabilities.Handling.PASS_THROUGH;
import static io.shareddb.proxy.mysql.auth.ClientCapabilities.Handling.PROXY_ONLY;
import static io.shareddb.proxy.mysql.auth.ClientCapabilities.Handling.TRANSLATED;

import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.handshake.LoginAttempt;
import io.shareddb.protocol.wire.Compression;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * Defines how the proxy handles each capability flag, and derives the flags for clients and backends from that table.
 */
public final class ClientCapabilities {
    /** The way in which the proxy handles a capability. */
    enum Handling {
        /** Passed through: the client connection and the backend both use it, or neither does. */
        PASS_THROUGH,
        /** Passed through if the engine is MariaDB, and not offered if it is MySQL. */
        MARIADB,
        /** Passed through if the engine is MySQL, and not offered if it is MariaDB. */
        MYSQL,
        /** Used only between the client and the proxy. The backend negotiates it separately. */
        PROXY_ONLY,
        /** Always used with the engine. The proxy translates responses for clients that lack it. */
        TRANSLATED,
        /** Not offered. The table gives the reason. */
        NOT_OFFERED
    }

    private static final Map<Capability, Handling> HANDLING = new EnumMap<>(Capability.class);

    static {
        define(Capability.LONG_PASSWORD, MYSQL); // Its absence identifies the other side as MariaDB.
        define(Capability.FOUND_ROWS, PASS_THROUGH);
        define(Capability.LONG_FLAG, PASS_THROUGH);
        define(Capability.CONNECT_WITH_DB, PROXY_ONLY); // The proxy tracks the database as session state.
        define(Capability.NO_SCHEMA, PASS_THROUGH);
        define(Capability.COMPRESS, PROXY_ONLY);
        define(Capability.ODBC, NOT_OFFERED); // It has no effect.
        define(Capability.LOCAL_FILES, PASS_THROUGH);
        define(Capability.IGNORE_SPACE, PASS_THROUGH);
        define(Capability.PROTOCOL_41, PASS_THROUGH);
        define(Capability.INTERACTIVE, PASS_THROUGH);
        define(Capability.SSL, PROXY_ONLY); // It is offered only if there is a certificate.
        define(Capability.IGNORE_SIGPIPE, NOT_OFFERED); // It has no effect.
        define(Capability.TRANSACTIONS, PASS_THROUGH);
        define(Capability.RESERVED, NOT_OFFERED); // It has no effect.
        define(Capability.SECURE_CONNECTION, PASS_THROUGH);
        define(Capability.MULTI_STATEMENTS, PASS_THROUGH);
        define(Capability.MULTI_RESULTS, PASS_THROUGH);
        define(Capability.PS_MULTI_RESULTS, PASS_THROUGH);
        define(Capability.PLUGIN_AUTH, PROXY_ONLY);
        define(Capability.CONNECT_ATTRS, PROXY_ONLY); // Attributes are forwarded, and peers add their own.
        define(Capability.PLUGIN_AUTH_LENENC_CLIENT_DATA, PROXY_ONLY);
        define(Capability.CAN_HANDLE_EXPIRED_PASSWORDS, MARIADB); // MySQL would reject the session setup.
        define(Capability.SESSION_TRACK, TRANSLATED); // It reports GTIDs and variable changes.
        define(Capability.DEPRECATE_EOF, TRANSLATED);
        define(Capability.OPTIONAL_RESULTSET_METADATA, NOT_OFFERED); // The proxy must find the end of the columns.
        define(Capability.ZSTD_COMPRESSION_ALGORITHM, PROXY_ONLY);
        define(Capability.QUERY_ATTRIBUTES, MYSQL); // The proxy skips them to find the statement.
        define(Capability.MULTI_FACTOR_AUTHENTICATION, NOT_OFFERED); // Accounts have one password.
        define(Capability.CAPABILITY_EXTENSION, NOT_OFFERED); // It is reserved.
        define(Capability.SSL_VERIFY_SERVER_CERT, NOT_OFFERED); // It is a client-side flag.
        define(Capability.REMEMBER_OPTIONS, NOT_OFFERED); // It is a client-side flag.
        define(Capability.MARIADB_PROGRESS, NOT_OFFERED); // It inserts packets into a response.
        define(Capability.MARIADB_COM_MULTI, NOT_OFFERED); // No engine supports it any more.
        define(Capability.MARIADB_STMT_BULK_OPERATIONS, MARIADB);
        define(Capability.MARIADB_EXTENDED_METADATA, MARIADB);
        // Two engines may execute one statement, and each has its own cache.
        define(Capability.MARIADB_CACHE_METADATA, NOT_OFFERED);
        define(Capability.MARIADB_BULK_UNIT_RESULTS, NOT_OFFERED); // Some engine series lack it.
    }

    private static final Capabilities ON_MARIADB = capabilitiesWith(PASS_THROUGH, PROXY_ONLY, TRANSLATED, MARIADB);
    private static final Capabilities ON_MYSQL = capabilitiesWith(PASS_THROUGH, PROXY_ONLY, TRANSLATED, MYSQL);
    private static final Capabilities NOT_FORWARDED = capabilitiesWith(PROXY_ONLY);

    private ClientCapabilities() {}

    private static void define(Capability capability, Handling handling) {
        HANDLING.put(capability, handling);
    }

    /** Returns how the proxy handles {@code capability}. */
    static Handling handlingOf(Capability capability) {
        return HANDLING.getOrDefault(capability, NOT_OFFERED);
    }

    private static Capabilities capabilitiesWith(Handling... handlings) {
        Capabilities found = Capabilities.NONE;
        for (Capability capability : Capability.values()) {
            for (Handling handling : handlings) {
                if (handlingOf(capability) == handling) {
                    found = found.with(capability);
                }
            }
        }
        return found;
    }

    /** Returns the capabilities that the proxy offers to clients. */
    public static Capabilities offered(boolean mariaDb) {
        return mariaDb ? ON_MARIADB : ON_MYSQL;
    }

    /**
     * Returns the capabilities to request from an engine or another proxy, for a client that uses {@code client}. The
     * result includes those that the login itself needs.
     */
    static Capabilities forBackend(Capabilities client) {
        return new Capabilities(client.bits() & ~NOT_FORWARDED.bits())
                .with(
                        Capability.DEPRECATE_EOF,
                        Capability.SESSION_TRACK,
                        Capability.PLUGIN_AUTH,
                        Capability.PLUGIN_AUTH_LENENC_CLIENT_DATA,
                        Capability.SECURE_CONNECTION);
    }

    /**
     * Returns the compression that the client requested. If the client supports both algorithms, zlib takes precedence,
     * as in MySQL.
     *
     * @param memory the decompression budget of all connections, with one permit per KB
     */
    public static Optional<Compression> compression(LoginAttempt attempt, Semaphore memory) {
        if (attempt.capabilities().has(Capability.COMPRESS)) {
            return Optional.of(BudgetedCompression.zlib(memory));
        }
        return attempt.capabilities().has(Capability.ZSTD_COMPRESSION_ALGORITHM)
                ? Optional.of(BudgetedCompression.zstd(attempt.login().zstdLevel(), memory))
                : Optional.empty();
    }

    public static boolean isCompressed(Capabilities negotiated) {
        return negotiated.has(Capability.COMPRESS) || negotiated.has(Capability.ZSTD_COMPRESSION_ALGORITHM);
    }

    /** Returns the display name of the algorithm that {@link #compression} chose, or an empty string for none. */
    public static String compressionName(Capabilities negotiated) {
        if (negotiated.has(Capability.COMPRESS)) {
            return "zlib";
        }
        return negotiated.has(Capability.ZSTD_COMPRESSION_ALGORITHM) ? "zstd" : "";
    }
}
