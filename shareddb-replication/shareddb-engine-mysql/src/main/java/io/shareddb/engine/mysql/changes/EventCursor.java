package io.shareddb.engine.mysql.changes;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.mysql.sql.LoggedSql;
import io.shareddb.log.LogCorruptException;
import io.shareddb.log.archive.TransactionRecord;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.QueryEvent;
import io.shareddb.protocol.binlog.row.RowsEvent;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the binlog events of a stored transaction, whose pieces may be cut anywhere. The cursor copies only the
 * part of an event that the caller requests, so events may be larger than the heap. Not thread-safe.
 */
public final class EventCursor {
    /** How much of a statement's event is read. */
    static final int MAX_STATEMENT_BYTES = 1 << 20;

    /** The size of the largest event that is decoded. An event holds whole rows, so its size has no useful bound. */
    private static final int MAX_DECODED_BYTES = 4 << 20;

    /** In table maps and events with rows, behind the table's id. */
    private static final int FLAGS = EventHeader.BYTES + 6;

    private static final int STATEMENT_END = 1;
    private static final int LENGTH = 9;

    private final TransactionRecord transaction;
    private final long transactionBytes;
    private final Iterator<ByteBuffer> pieces;
    private final @Nullable ByteBuf reusedHead;
    private ByteBuffer piece = ByteBuffer.allocate(0);
    private int pieceStart;
    private ByteBuf head = Unpooled.EMPTY_BUFFER;
    private long start;
    private long end;
    private long read;

    /** Placed before the first event. */
    public EventCursor(TransactionRecord transaction) {
        this(transaction, null);
    }

    /**
     * Creates a cursor before the first event.
     *
     * @param reusedHead serves as the {@link #head} of every event and stays the caller's. If it is null, each event
     *     gets a new buffer, which remains valid after {@link #next}.
     */
    public EventCursor(TransactionRecord transaction, @Nullable ByteBuf reusedHead) {
        this.transaction = transaction;
        this.transactionBytes = transaction.eventBytes();
        this.pieces = transaction.events();
        this.reusedHead = reusedHead;
    }

    /** Moves to the next event; false at the end. Reads files. */
    public boolean next() {
        if (isLast()) {
            return false;
        }
        skipRest();
        start = end;
        head = reusedHead == null ? Unpooled.buffer() : reusedHead.clear();
        fill(EventHeader.BYTES);
        long length = EventHeader.length(head);
        if (length < EventHeader.BYTES + Checksum.CRC32.bytes()) {
            throw new LogCorruptException("binlog event of " + length + " bytes in the log");
        }
        end = start + length;
        return true;
    }

    /** One of {@link io.shareddb.protocol.binlog.EventType}. */
    public int type() {
        return EventHeader.type(head);
    }

    /** Bytes of the transaction before this event. */
    public long start() {
        return start;
    }

    /** Bytes of the transaction up to the end of this event. */
    public long end() {
        return end;
    }

    /** Bytes of this event, with its checksum. */
    public long length() {
        return end - start;
    }

    public boolean isLast() {
        return end >= transactionBytes;
    }

    /** Returns whether the event is longer than 4 MiB, which is the limit for decoding it in memory. */
    public boolean isTooLargeToDecode() {
        return length() > MAX_DECODED_BYTES;
    }

    public boolean hasRows() {
        return RowsEvent.kind(type()) != null || type() == EventType.PARTIAL_UPDATE_ROWS;
    }

    /** What was read of the event, at least its header. A copy of the log's bytes, which may be changed. */
    public ByteBuf head() {
        return head;
    }

    /** Reads all of the event into memory; mind its {@link #length}. */
    public ByteBuf whole() {
        return fill(Math.toIntExact(length()));
    }

    /**
     * Returns the whole event, which the caller must not modify. Unlike {@link #whole}, this method copies the event
     * only if it spans several pieces.
     */
    public ByteBuf view() {
        long offset = piece.position() - (read - start);
        if (offset >= pieceStart && offset + length() <= piece.limit()) {
            return Unpooled.wrappedBuffer(piece.slice((int) offset, (int) length()));
        }
        return whole().slice();
    }

    /** Of a table map or an event with rows. */
    public long tableId() {
        return fill(FLAGS + 2).getLongLE(EventHeader.BYTES) & 0xffff_ffff_ffffL;
    }

    /** Of a table map. */
    public String database() {
        int bytes = fill(FLAGS + 3).getUnsignedByte(FLAGS + 2);
        return fill(FLAGS + 3 + bytes).toString(FLAGS + 3, bytes, StandardCharsets.UTF_8);
    }

    /** Whether these rows are the last of their statement. */
    public boolean endsStatement() {
        return (fill(FLAGS + 2).getByte(FLAGS) & STATEMENT_END) != 0;
    }

    /** Marks these rows as the last of their statement, in {@link #head}. */
    public void endStatement() {
        fill(FLAGS + 2).setByte(FLAGS, head.getByte(FLAGS) | STATEMENT_END);
    }

    /** Whether it ends the first of two phases. MySQL logs {@code XA COMMIT … ONE PHASE} as the same event, flagged. */
    boolean onlyPrepares() {
        return type() == EventType.XA_PREPARE && !whole().getBoolean(EventHeader.BYTES);
    }

    /** Of a query event; its first megabyte. */
    public LoggedSql statement() {
        int bytes = (int) Math.min(length(), MAX_STATEMENT_BYTES);
        QueryEvent query = QueryEvent.read(fill(bytes).setIntLE(LENGTH, bytes), Checksum.CRC32);
        head.setIntLE(LENGTH, (int) length());
        return new LoggedSql(query.database(), query.text().toString(StandardCharsets.UTF_8));
    }

    private ByteBuf fill(int bytes) {
        if (head.capacity() < bytes) {
            head.capacity(bytes);
        }
        while (head.readableBytes() < bytes) {
            head.writeBytes(take(bytes - head.readableBytes()));
        }
        return head;
    }

    /** The next one to {@code maxBytes} bytes behind {@link #head}. Nothing else can be read of this event then. */
    public ByteBuffer take(long maxBytes) {
        while (!piece.hasRemaining()) {
            if (!pieces.hasNext()) {
                throw new LogCorruptException("transaction " + transaction.seq() + " ends within an event");
            }
            piece = pieces.next();
            pieceStart = piece.position();
        }
        int bytes = (int) Math.min(maxBytes, piece.remaining());
        ByteBuffer taken = piece.slice(piece.position(), bytes);
        piece.position(piece.position() + bytes);
        read += bytes;
        return taken;
    }

    /** Skips the unread bytes of the current event. */
    public void skipRest() {
        while (read < end) {
            take(end - read);
        }
    }
}
