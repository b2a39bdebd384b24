package io.shareddb.node.config;

import java.time.Duration;

/**
 * The resource limits and timeouts for clients.
 *
 * @param maxConnections the maximum number of concurrent clients
 * @param maxConnectionsPerAddress the maximum number of concurrent clients from one address, or 0 for no limit
 * @param maxUnauthenticated the maximum number of connections that have not logged in yet
 * @param maxPacketMegabytes the maximum size of a command
 * @param handshakeTimeout the time allowed from connecting to completing the login
 * @param idleTimeout the time between commands after which a client is disconnected
 * @param interactiveTimeout the idle timeout for clients that declare themselves interactive
 * @param slowReaderTimeout the time after which a client that does not read its response is disconnected
 * @param engineIdleTimeout the time between commands after which a session releases its backend connection
 */
public record LimitsConfig(
        int maxConnections,
        int maxConnectionsPerAddress,
        int maxUnauthenticated,
        int maxPacketMegabytes,
        Duration handshakeTimeout,
        Duration idleTimeout,
        Duration interactiveTimeout,
        Duration slowReaderTimeout,
        Duration engineIdleTimeout) {}
