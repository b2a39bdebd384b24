package io.shareddb.engine.mysql.relay;

import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.engine.mysql.changes.EventFilter;
import io.shareddb.engine.mysql.flavor.RelayDialect;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.history.TransactionCursor;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.packet.TextRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The arguments of {@code SHOW BINLOG EVENTS} for a {@link BinlogFile}, which ends at the last commit.
 *
 * @param file the file's name; empty for the oldest file
 * @param position the byte offset of the first event
 */
public record EventListing(String file, long position, long offset, long limit) {
    private static final long MAX_SCANNED_BYTES = 64 << 20;
    private static final long MAX_RESULT_BYTES = 2 << 20;
    private static final int ROW_BYTES = 400;

    /** Returns the events that every reader may see. Blocks on file I/O, and fails with an {@code SqlException}. */
    public List<TextRow> rows(LogHistory history, RelayDialect dialect) throws InterruptedException {
        long seq =
                file.isEmpty() ? history.firstSeq() : BinlogFile.firstSeq(file).orElse(-1);
        if (seq < history.firstSeq() || seq > history.committed().seq() + 1) {
            throw ReaderStart.fatalError("unknown binlog file (expected: a name from SHOW BINARY LOGS)");
        }
        List<TextRow> rows = new ArrayList<>();
        long start = BinlogFile.START_POSITION;
        long skipped = 0;
        long bytes = 0;
        try (TransactionCursor cursor = history.read(seq)) {
            TransactionRecord transaction;
            while (rows.size() < limit && (transaction = cursor.next(Duration.ZERO)) != null) {
                EventFilter filter = new EventFilter(transaction, false);
                for (EventCursor event = new EventCursor(transaction); rows.size() < limit && event.next(); ) {
                    if (start + event.start() > MAX_SCANNED_BYTES || bytes > MAX_RESULT_BYTES) {
                        throw ReaderStart.fatalError("too many events; add a LIMIT, or name a later file");
                    }
                    if (filter.accept(event) && start + event.start() >= position && skipped++ >= offset) {
                        long server =
                                dialect.rewritesServerId() ? dialect.serverId() : EventHeader.serverId(event.head());
                        String info = info(event, transaction);
                        bytes += ROW_BYTES + info.length();
                        rows.add(TextRow.of(
                                BinlogFile.name(seq),
                                Long.toString(start + event.start()),
                                typeName(event.type()),
                                Long.toString(server),
                                Long.toString(start + event.end()),
                                info));
                    }
                }
                start += transaction.eventBytes();
            }
        }
        return rows;
    }

    private static String typeName(int type) {
        return switch (type) {
            case EventType.GTID, EventType.GTID_TAGGED, EventType.MARIADB_GTID -> "Gtid";
            case EventType.QUERY -> "Query";
            case EventType.XID -> "Xid";
            case EventType.XA_PREPARE -> "XA_prepare";
            case EventType.TABLE_MAP -> "Table_map";
            case EventType.WRITE_ROWS -> "Write_rows";
            case EventType.UPDATE_ROWS -> "Update_rows";
            case EventType.DELETE_ROWS -> "Delete_rows";
            case EventType.WRITE_ROWS_V1 -> "Write_rows_v1";
            case EventType.UPDATE_ROWS_V1 -> "Update_rows_v1";
            case EventType.DELETE_ROWS_V1 -> "Delete_rows_v1";
            default -> "Type_" + type;
        };
    }

    private static String info(EventCursor event, TransactionRecord transaction) {
        String gtid = transaction.transactionId().text();
        return switch (event.type()) {
            case EventType.MARIADB_GTID -> "GTID " + gtid;
            case EventType.GTID, EventType.GTID_TAGGED -> "SET @@SESSION.GTID_NEXT= '" + gtid + "'";
            case EventType.QUERY -> event.statement().withoutPasswords();
            case EventType.XID -> "COMMIT";
            case EventType.TABLE_MAP ->
                "table_id: " + event.tableId() + " (" + event.database() + "." + event.table() + ")";
            default -> event.hasRows() ? "table_id: " + event.tableId() : "";
        };
    }
}
