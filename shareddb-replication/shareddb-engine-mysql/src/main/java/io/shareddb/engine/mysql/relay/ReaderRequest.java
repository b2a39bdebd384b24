package io.shareddb.engine.mysql.relay;

import io.shareddb.protocol.binlog.Checksum;
import java.time.Duration;
import java.util.Optional;

/**
 * The dump request of an external binlog reader.
 *
 * @param gtids the transactions that the reader already has; if present, the file and position are ignored
 * @param file the name of a {@link BinlogFile}; empty for the oldest file
 * @param position the byte offset in that file
 * @param serverId the reader's server id
 * @param follow whether to wait for new transactions at the end of the history
 * @param heartbeat the longest time without events; zero for no limit
 * @param checksum the checksum type of the first event, which precedes the format description
 * @param supportsMariaDbGtids whether the reader supports MariaDB's GTID events; if not, it receives {@code BEGIN}
 *     instead
 */
public record ReaderRequest(
        Optional<String> gtids,
        String file,
        long position,
        long serverId,
        boolean follow,
        Duration heartbeat,
        Checksum checksum,
        boolean supportsMariaDbGtids) {}
