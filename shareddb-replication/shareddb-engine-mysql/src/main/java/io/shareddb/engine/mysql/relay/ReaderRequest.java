package io.shareddb.engine.mysql.relay;

import io.shareddb.protocol.binlog.Checksum;
import java.time.Duration;
import java.util.Optional;

/**
 * What an external binlog reader asks for.
 *
 * @param gtids what it has already; if present, file and position do not count
 * @param file a {@link BinlogFile}; empty for the oldest
 * @param position in that file, bytes
 * @param serverId the reader's
 * @param follow whether it waits at the end of the history
 * @param heartbeat how long the stream may be silent; zero: for ever
 * @param checksum of the first event, which comes before the format description
 * @param knowsMariaDbGtids if not, it gets {@code BEGIN} instead of these events
 */
public record ReaderRequest(
        Optional<String> gtids,
        String file,
        long position,
        long serverId,
        boolean follow,
        Duration heartbeat,
        Checksum checksum,
        boolean knowsMariaDbGtids) {}
