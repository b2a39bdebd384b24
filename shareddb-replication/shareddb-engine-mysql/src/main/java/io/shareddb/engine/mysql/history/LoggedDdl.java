package io.shareddb.engine.mysql.history;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.log.history.LogHistory.CommitObserver;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.QueryEvent;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A statement that is logged as text, so that each engine executes it itself.
 *
 * @param database the default database of the statement, or empty if there was none
 * @param sql the statement, with one character per byte; may contain passwords
 */
public record LoggedDdl(long seq, String database, String sql) {
    private static final Logger log = LoggerFactory.getLogger(LoggedDdl.class);

    /** Returns an observer that passes each committed statement to {@code listener}, which must not block. */
    public static CommitObserver observer(Consumer<LoggedDdl> listener) {
        return (seq, events) -> {
            try {
                if (events != null) {
                    parse(seq, events).ifPresent(listener);
                }
            } catch (RuntimeException e) { // A client's statement must not stop the log.
                log.warn("cannot examine a DDL statement: seq={}", seq, e);
            }
        };
    }

    /**
     * Returns the statement with which {@code transactionEvents} begins, or empty if the transaction consists of row
     * changes.
     */
    private static Optional<LoggedDdl> parse(long seq, ByteBuffer transactionEvents) {
        EventCursor events = new EventCursor(transactionEvents);
        while (events.next() && events.type() != EventType.TABLE_MAP) {
            if (events.type() == EventType.QUERY) {
                return fromQueryEvent(seq, events.view());
            }
        }
        return Optional.empty();
    }

    private static Optional<LoggedDdl> fromQueryEvent(long seq, ByteBuf event) {
        if (QueryEvent.text(event, Checksum.CRC32).readableBytes() <= "BEGIN".length()) {
            return Optional.empty();
        }
        QueryEvent query = QueryEvent.read(event, Checksum.CRC32);
        return Optional.of(new LoggedDdl(seq, query.database(), query.text().toString(StandardCharsets.ISO_8859_1)));
    }
}
