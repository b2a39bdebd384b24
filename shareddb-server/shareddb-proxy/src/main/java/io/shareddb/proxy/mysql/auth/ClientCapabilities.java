package io.shareddb.proxy.mysql.auth;

import static io.shareddb.proxy.mysql.auth.ClientCapabilities.Position.ABSENT;
import static io.shareddb.proxy.mysql.auth.ClientCapabilities.Position.ALIKE;
import static io.shareddb.proxy.mysql.auth.ClientCapabilities.Position.MARIADB;
import static io.shareddb.proxy.mysql.auth.ClientCapabilities.Position.MYSQL;
import static io.shareddb.proxy.mysql.auth.ClientCapabilities.Position.OURS;
import static io.shareddb.proxy.mysql.auth.ClientCapabilities.Position.TRANSLATED;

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
    enum Position {
        /** Passed through: the client connection and the backend both use it, or neither does. */
        ALIKE,
        /** Passed through if the engine is MariaDB, and not offered if it is MySQL. */
        MARIADB,
        /** Passed through if the engine is MySQL, and not offered if it is MariaDB. */
        MYSQL,
        /** Used only between the client and the proxy. The backend negotiates it separately. */
        OURS,
        /** Always used with the engine. The proxy translates responses for clients that lack it. */
        TRANSLATED,
        /** Not offered. The table gives the reason. */
        ABSENT
    }

    private static final Map<Capability, Position> POSITIONS = new EnumMap<>(Capability.class);

    static {
        position(Capability.LONG_PASSWORD, MYSQL); // Its absence identifies the other side as MariaDB.
        position(Capability.FOUND_ROWS, ALIKE);
        position(Capability.LONG_FLAG, ALIKE);
        position(Capability.CONNECT_WITH_DB, OURS); // The proxy tracks the database as session state.
        position(Capability.NO_SCHEMA, ALIKE);
        position(Capability.COMPRESS, OURS);
        position(Capability.ODBC, ABSENT); // It has no effect.
        position(Capability.LOCAL_FILES, ALIKE);
        position(Capability.IGNORE_SPACE, ALIKE);
        position(Capability.PROTOCOL_41, ALIKE);
        position(Capability.INTERACTIVE, ALIKE);
        position(Capability.SSL, OURS); // It is offered only if there is a certificate.
        position(Capability.IGNORE_SIGPIPE, ABSENT); // It has no effect.
        position(Capability.TRANSACTIONS, ALIKE);
        position(Capability.RESERVED, ABSENT); // It has no effect.
        position(Capability.SECURE_CONNECTION, ALIKE);
        position(Capability.MULTI_STATEMENTS, ALIKE);
        position(Capability.MULTI_RESULTS, ALIKE);
        position(Capability.PS_MULTI_RESULTS, ALIKE);
        position(Capability.PLUGIN_AUTH, OURS);
        position(Capability.CONNECT_ATTRS, OURS); // Attributes are forwarded, and peers add their own.
        position(Capability.PLUGIN_AUTH_LENENC_CLIENT_DATA, OURS);
        position(Capability.CAN_HANDLE_EXPIRED_PASSWORDS, MARIADB); // MySQL would reject the session setup.
        position(Capability.SESSION_TRACK, TRANSLATED); // It reports GTIDs and variable changes.
        position(Capability.DEPRECATE_EOF, TRANSLATED);
        position(Capability.OPTIONAL_RESULTSET_METADATA, ABSENT); // The proxy must find the end of the columns.
        position(Capability.ZSTD_COMPRESSION_ALGORITHM, OURS);
        position(Capability.QUERY_ATTRIBUTES, MYSQL); // The proxy skips them to find the statement.
        position(Capability.MULTI_FACTOR_AUTHENTICATION, ABSENT); // Accounts have one password.
        position(Capability.CAPABILITY_EXTENSION, ABSENT); // It is reserved.
        position(Capability.SSL_VERIFY_SERVER_CERT, ABSENT); // It is a client-side flag.
        position(Capability.REMEMBER_OPTIONS, ABSENT); // It is a client-side flag.
        position(Capability.MARIADB_PROGRESS, ABSENT); // It inserts packets into a response.
        position(Capability.MARIADB_COM_MULTI, ABSENT); // No engine supports it any more.
        position(Capability.MARIADB_STMT_BULK_OPERATIONS, MARIADB);
        position(Capability.MARIADB_EXTENDED_METADATA, MARIADB);
        position(
                Capability.MARIADB_CACHE_METADATA,
                ABSENT); // Two engines may execute one statement, and each has its own cache.
        position(Capability.MARIADB_BULK_UNIT_RESULTS, ABSENT); // Some engine series lack it.
    }

    private static final Capabilities ON_MARIADB = with(ALIKE, OURS, TRANSLATED, MARIADB);
    private static final Capabilities ON_MYSQL = with(ALIKE, OURS, TRANSLATED, MYSQL);
    private static final Capabilities NOT_THE_ENGINES = with(OURS);

    private ClientCapabilities() {}

    private static void position(Capability capability, Position position) {
        POSITIONS.put(capability, position);
    }

    /** Returns how the proxy handles {@code capability}. */
    static Position of(Capability capability) {
        return POSITIONS.getOrDefault(capability, ABSENT);
    }

    private static Capabilities with(Position... positions) {
        Capabilities found = Capabilities.NONE;
        for (Capability capability : Capability.values()) {
            for (Position position : positions) {
                if (of(capability) == position) {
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
    static Capabilities atEngine(Capabilities client) {
        return new Capabilities(client.bits() & ~NOT_THE_ENGINES.bits())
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

    public static boolean isCompressed(Capabilities inUse) {
        return inUse.has(Capability.COMPRESS) || inUse.has(Capability.ZSTD_COMPRESSION_ALGORITHM);
    }

    /** Returns the display name of the algorithm that {@link #compression} chose, or an empty string for none. */
    public static String compressionName(Capabilities inUse) {
        if (inUse.has(Capability.COMPRESS)) {
            return "zlib";
        }
        return inUse.has(Capability.ZSTD_COMPRESSION_ALGORITHM) ? "zstd" : "";
    }
}
