package io.shareddb.engine.mysql.relay;

import java.time.Duration;

/**
 * The configuration of the relay.
 *
 * @param host the address to listen on, which the engine must be able to reach
 * @param port the TCP port; 0 for any free port
 * @param maxFileBytes the size at which the virtual binlog file is rotated; at most 2^31, because positions have 32
 *     bits
 * @param maxUnsentBytes the number of bytes that may be buffered until the engine reads them
 * @param maxWait how long an engine that appears to be ahead of the history waits before it is rejected. After a
 *     restart, this node may not know the end of the history yet.
 * @param encrypted whether the engine must use TLS
 */
public record RelayConfig(
        String host, int port, long maxFileBytes, int maxUnsentBytes, Duration maxWait, boolean encrypted) {
    public RelayConfig {
        if (maxFileBytes < 1 || maxFileBytes > 1L << 31) {
            throw new IllegalArgumentException("maxFileBytes: " + maxFileBytes + " (expected: 1 to 2^31)");
        }
    }

    /**
     * Returns a configuration for any free port on 127.0.0.1, with 1 GB files, a 4 MB buffer and a wait of 10 seconds.
     */
    public static RelayConfig onLoopback() {
        return new RelayConfig("127.0.0.1", 0, 1 << 30, 4 << 20, Duration.ofSeconds(10), false);
    }

    /** Returns a copy that listens on another address, with or without TLS. */
    public RelayConfig listeningOn(String newHost, boolean withTls) {
        return new RelayConfig(newHost, port, maxFileBytes, maxUnsentBytes, maxWait, withTls);
    }
}
