package io.shareddb.engine.mysql.relay;

import io.shareddb.engine.history.changes.HistoryTail;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.flavor.RelayDialect;
import io.shareddb.log.history.CommitPoint;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.history.PositionResolution;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.SqlException;
import java.time.Duration;
import java.util.Optional;

/**
 * The point at which the stream of an external reader starts.
 *
 * @param file the name of the first file
 * @param seq the first transaction of that file
 * @param position the byte offset in that file; earlier events are not sent
 * @param executed the transactions that the reader already has, which are skipped; empty for a reader without GTIDs
 */
record ReaderStart(String file, long seq, long position, Optional<EnginePosition> executed) {
    /** How long a reader that is ahead of this node waits for the node to catch up. */
    static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);

    /** Resolves the start of {@code request}. Blocks on file I/O, and fails with {@link SqlException}. */
    static ReaderStart of(ReaderRequest request, LogHistory history, RelayDialect dialect) throws InterruptedException {
        if (request.gtids().isPresent()) {
            EnginePosition executed = parse(request.gtids().get(), dialect);
            long seq = firstMissing(executed, history, dialect);
            return new ReaderStart(BinlogFile.name(seq), seq, BinlogFile.START_POSITION, Optional.of(executed));
        }
        String file = request.file().isEmpty() ? BinlogFile.name(history.firstSeq()) : request.file();
        long seq = BinlogFile.firstSeq(file)
                .orElseThrow(() ->
                        fatalError("unknown binlog file (expected: a name from SHOW BINARY LOGS, or a GTID position)"));
        if (seq < history.firstSeq()) {
            throw purgedError(history);
        }
        if (!HistoryTail.await(history, seq - 1, CATCH_UP_TIMEOUT)) {
            throw aheadError(history);
        }
        return new ReaderStart(file, seq, Math.max(BinlogFile.START_POSITION, request.position()), Optional.empty());
    }

    private static EnginePosition parse(String gtids, RelayDialect dialect) {
        try {
            return dialect.parseReaderPosition(gtids);
        } catch (IllegalArgumentException e) {
            throw fatalError("the GTID position is malformed, or comes from another engine family");
        }
    }

    private static long firstMissing(EnginePosition executed, LogHistory history, RelayDialect dialect)
            throws InterruptedException {
        long deadline = System.nanoTime() + CATCH_UP_TIMEOUT.toNanos();
        while (true) {
            CommitPoint committed = history.committed();
            PositionResolution resolution =
                    history.resolve(dialect.withoutOtherSources(executed, committed.position()));
            if (resolution.dropped()) {
                throw purgedError(history);
            }
            if (!resolution.diverged()) {
                return resolution.nextSeq();
            }
            if (resolution.nextSeq() <= committed.seq()) {
                throw fatalError("the GTID position is not in the transaction history of this cluster");
            }
            Duration remaining = Duration.ofNanos(deadline - System.nanoTime());
            if (remaining.isNegative() || !HistoryTail.await(history, committed.seq() + 1, remaining)) {
                throw aheadError(history);
            }
        }
    }

    private static SqlException purgedError(LogHistory history) {
        return fatalError("the transaction history of this node starts at transaction " + history.firstSeq()
                + ", and the reader needs earlier ones; try another node, or start from a new dump");
    }

    /** Returns the error for a reader that is ahead of this node. Replicas retry after this error. */
    static SqlException aheadError(LogHistory history) {
        return new SqlException(new ErrPacket(
                EngineErrors.OPTION_PREVENTS_STATEMENT,
                "HY000",
                "the position is not in the transaction history of this node, which ends at transaction "
                        + history.committed().seq() + "; try again, or use another node"));
    }

    /** Returns an error that makes replicas stop instead of retrying. */
    static SqlException fatalError(String message) {
        return new SqlException(new ErrPacket(EngineErrors.BINLOG_READ_FAILED, "HY000", message));
    }
}
