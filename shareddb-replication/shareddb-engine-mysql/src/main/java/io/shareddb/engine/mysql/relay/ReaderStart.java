package io.shareddb.engine.mysql.relay;

import io.shareddb.engine.mysql.changes.ArchiveTail;
import io.shareddb.engine.mysql.flavor.RelayDialect;
import io.shareddb.log.archive.Committed;
import io.shareddb.log.archive.LogArchive;
import io.shareddb.log.archive.Resolution;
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
 * @param have the transactions that the reader already has, which are skipped; empty for a reader without GTIDs
 */
record ReaderStart(String file, long seq, long position, Optional<EnginePosition> have) {
    /** How long a reader that is ahead of this node waits for the node to catch up. */
    static final Duration CATCH_UP = Duration.ofSeconds(10);

    /** Resolves the start of {@code request}. Blocks on file I/O, and fails with {@link SqlException}. */
    static ReaderStart of(ReaderRequest request, LogArchive archive, RelayDialect dialect) throws InterruptedException {
        if (request.gtids().isPresent()) {
            EnginePosition have = parse(request.gtids().get(), dialect);
            long seq = firstMissing(have, archive, dialect);
            return new ReaderStart(BinlogFile.name(seq), seq, BinlogFile.START, Optional.of(have));
        }
        String file = request.file().isEmpty() ? BinlogFile.name(archive.firstSeq()) : request.file();
        long seq = BinlogFile.firstSeq(file)
                .orElseThrow(() ->
                        fatal("unknown binlog file (expected: a name from SHOW BINARY LOGS, or a GTID position)"));
        if (seq < archive.firstSeq()) {
            throw dropped(archive);
        }
        if (!ArchiveTail.await(archive, seq - 1, CATCH_UP)) {
            throw ahead(archive);
        }
        return new ReaderStart(file, seq, Math.max(BinlogFile.START, request.position()), Optional.empty());
    }

    private static EnginePosition parse(String gtids, RelayDialect dialect) {
        try {
            return dialect.readerPosition(gtids);
        } catch (IllegalArgumentException e) {
            throw fatal("the GTID position is malformed, or comes from another engine family");
        }
    }

    private static long firstMissing(EnginePosition have, LogArchive archive, RelayDialect dialect)
            throws InterruptedException {
        long deadline = System.nanoTime() + CATCH_UP.toNanos();
        while (true) {
            Committed end = archive.committed();
            Resolution place = archive.resolve(dialect.withoutOtherSources(have, end.position()));
            if (place.dropped()) {
                throw dropped(archive);
            }
            if (!place.diverged()) {
                return place.nextSeq();
            }
            if (place.nextSeq() <= end.seq()) {
                throw fatal("the GTID position is not in the transaction history of this cluster");
            }
            Duration left = Duration.ofNanos(deadline - System.nanoTime());
            if (left.isNegative() || !ArchiveTail.await(archive, end.seq() + 1, left)) {
                throw ahead(archive);
            }
        }
    }

    private static SqlException dropped(LogArchive archive) {
        return fatal("the transaction history of this node starts at transaction " + archive.firstSeq()
                + ", and the reader needs earlier ones; try another node, or start from a new dump");
    }

    /** Returns the error for a reader that is ahead of this node. Replicas retry after this error. */
    static SqlException ahead(LogArchive archive) {
        return new SqlException(new ErrPacket(
                1290,
                "HY000",
                "the position is not in the transaction history of this node, which ends at transaction "
                        + archive.committed().seq() + "; try again, or use another node"));
    }

    /** Returns an error after which replicas stop. */
    static SqlException fatal(String message) {
        return new SqlException(new ErrPacket(1236, "HY000", message));
    }
}
