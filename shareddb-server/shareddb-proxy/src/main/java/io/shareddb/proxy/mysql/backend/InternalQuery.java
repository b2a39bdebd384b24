package io.shareddb.proxy.mysql.backend;

import static io.shareddb.protocol.wire.Packets.HEADER_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.packet.ColumnDefinition;
import io.shareddb.protocol.packet.ColumnType;
import io.shareddb.protocol.packet.EofPacket;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.protocol.relay.ResponseStream;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A query that the proxy itself sends. Except with {@link #rows(Backend, String)}, the result is at most one row with
 * one column. Event loop only.
 */
public final class InternalQuery implements ResponseStream.Sink {
    /** The error that a query reports if the proxy itself closed the connection. */
    private static final ErrPacket GIVEN_UP = new ErrPacket(1927, "70100", "the connection was closed");

    private static final Set<Integer> NUMBERS =
            Set.of(ColumnType.TINY, ColumnType.LONG, ColumnType.LONGLONG, ColumnType.DOUBLE, ColumnType.NEWDECIMAL);

    private static final byte[] NOTHING = {};

    /** Encodes zero query attributes in one parameter set. */
    private static final byte[] NO_ATTRIBUTES = {0, 1};

    private final Backend backend;
    private final CompositeByteBuf packets; // Owned by this query until it completes or fails.
    private final CompletableFuture<Answer> answer = new CompletableFuture<>();
    private boolean rows;
    private boolean number;
    private long statementId;
    private ServerStatus status = ServerStatus.AUTOCOMMIT;
    private @Nullable List<TextRow> table; // Non-null if the caller needs all rows.

    /**
     * The result of a query.
     *
     * @param error the error, if the query failed
     * @param value the single value; empty if there is no row or the value is NULL
     * @param number whether the column is numeric
     * @param statementId the id of the prepared statement, or 0
     * @param status the session's status after the query; undefined after an error
     */
    public record Answer(
            Optional<ErrPacket> error, Optional<String> value, boolean number, long statementId, ServerStatus status) {
        static Answer of(ErrPacket error) {
            return new Answer(Optional.of(error), Optional.empty(), false, 0, ServerStatus.AUTOCOMMIT);
        }

        /** Returns whether the connection closed before the response arrived. */
        public boolean isLost() {
            return error.filter(told -> told.equals(GIVEN_UP) || ProxyErrors.isConnectionLost(told))
                    .isPresent();
        }
    }

    private InternalQuery(Backend backend) {
        this.backend = backend;
        this.packets = backend.channel().alloc().compositeBuffer();
    }

    /**
     * Runs {@code sql} on {@code backend}, which must be idle.
     *
     * @param sql the statement; each character up to 255 is sent as one byte
     */
    public static CompletionStage<Answer> run(Backend backend, String sql) {
        ByteBuf packet =
                queryPacket(backend.channel().alloc(), sql, backend.agreed().capabilities());
        return run(backend, packet, ResponseStream.Form.RESULTS);
    }

    /**
     * Runs {@code sql} on an idle backend and returns all rows. The result fails with {@link SqlException} on an error.
     */
    public static CompletionStage<List<TextRow>> rows(Backend backend, String sql) {
        ByteBuf packet =
                queryPacket(backend.channel().alloc(), sql, backend.agreed().capabilities());
        InternalQuery query = new InternalQuery(backend);
        query.table = new ArrayList<>();
        return run(backend, packet, ResponseStream.Form.RESULTS, query).thenApply(answer -> {
            answer.error().ifPresent(error -> {
                throw new CompletionException(new SqlException(error));
            });
            return query.table == null ? List.of() : query.table;
        });
    }

    /** Selects {@code database} as the default database of {@code backend}, which must be idle. */
    public static CompletionStage<Answer> use(Backend backend, String database) {
        byte[] sql = ("USE `" + database.replace("`", "``") + "`").getBytes(backend.charset());
        return run(backend, new String(sql, StandardCharsets.ISO_8859_1));
    }

    /** Sends {@code COM_RESET_CONNECTION} to {@code backend}, which must be idle. */
    static CompletionStage<Answer> reset(Backend backend) {
        ByteBuf packet = packet(backend.channel().alloc(), CommandCode.RESET_CONNECTION, NOTHING, NOTHING);
        return run(backend, packet, ResponseStream.Form.RESULTS);
    }

    /** Sends {@code COM_PING} to {@code backend}, which must be idle. The session keeps its warnings. */
    public static CompletionStage<Answer> ping(Backend backend) {
        ByteBuf packet = packet(backend.channel().alloc(), CommandCode.PING, NOTHING, NOTHING);
        return run(backend, packet, ResponseStream.Form.RESULTS);
    }

    /** Prepares {@code sql} on {@code backend}, which must be idle. */
    public static CompletionStage<Answer> prepare(Backend backend, byte[] sql) {
        ByteBuf packet = packet(backend.channel().alloc(), CommandCode.STMT_PREPARE, NOTHING, sql);
        return run(backend, packet, ResponseStream.Form.PREPARED);
    }

    private static CompletionStage<Answer> run(Backend backend, ByteBuf packet, ResponseStream.Form form) {
        return run(backend, packet, form, new InternalQuery(backend));
    }

    private static CompletionStage<Answer> run(
            Backend backend, ByteBuf packet, ResponseStream.Form form, InternalQuery query) {
        ByteBufAllocator allocator = backend.channel().alloc();
        ResponseStream stream = new ResponseStream(
                form,
                backend.agreed().capabilities(),
                backend.agreed().capabilities(),
                ServerStatus.AUTOCOMMIT,
                allocator,
                query);
        backend.send(packet, stream);
        return query.answer;
    }

    /**
     * Returns a {@code COM_QUERY} packet, including its header, for a connection with {@code capabilities}. The caller
     * owns the buffer.
     */
    public static ByteBuf queryPacket(ByteBufAllocator allocator, String sql, Capabilities capabilities) {
        byte[] text = sql.getBytes(StandardCharsets.ISO_8859_1);
        return capabilities.has(Capability.QUERY_ATTRIBUTES)
                ? packet(allocator, CommandCode.QUERY, NO_ATTRIBUTES, text)
                : packet(allocator, CommandCode.QUERY, NOTHING, text);
    }

    private static ByteBuf packet(ByteBufAllocator allocator, int command, byte[] first, byte[] rest) {
        int length = 1 + first.length + rest.length;
        return allocator
                .buffer(HEADER_BYTES + length)
                .writeMediumLE(length)
                .writeByte(0)
                .writeByte(command)
                .writeBytes(first)
                .writeBytes(rest);
    }

    @Override
    public void bytes(ByteBuf bytes) {
        if (answer.isDone()) {
            bytes.release(); // These bytes preceded the error in the same read.
        } else {
            packets.addComponent(true, bytes);
        }
    }

    @Override
    public boolean result(OkPacket ok) {
        rows = ok.endOfRows();
        status = ok.status();
        backend.heard(ok.changes());
        return true;
    }

    @Override
    public boolean error(ErrPacket error, boolean untouched) {
        backend.answered();
        packets.release();
        answer.complete(Answer.of(error));
        return false;
    }

    @Override
    public void localInfile() {}

    @Override
    public long prepared(long id, int parameters) {
        statementId = id;
        return id;
    }

    @Override
    public void done() {
        backend.answered();
        Optional<String> value;
        try {
            if (table != null) {
                readRows(table);
            }
            value = rows && table == null ? firstValue() : Optional.empty();
        } finally {
            packets.release();
        }
        answer.complete(new Answer(Optional.empty(), value, number, statementId, status));
    }

    @Override
    public void cancelled() {
        packets.release();
        answer.complete(Answer.of(backend.isLost() ? ProxyErrors.connectionLost() : GIVEN_UP));
    }

    /** Reads the column count, the column definitions and all rows. */
    private void readRows(List<TextRow> found) {
        long columns = Fields.readLengthEncodedInt(nextPacket());
        for (long i = 0; i < columns; i++) {
            nextPacket();
        }
        while (packets.isReadable()) {
            ByteBuf row = nextPacket();
            if (row.getUnsignedByte(row.readerIndex()) == EofPacket.HEADER) {
                return;
            }
            found.add(TextRow.read(row));
        }
    }

    private ByteBuf nextPacket() {
        int length = packets.readUnsignedMediumLE();
        packets.skipBytes(1);
        return packets.readSlice(length);
    }

    /** Reads the column count, one column definition and the first row. */
    private Optional<String> firstValue() {
        packets.skipBytes(HEADER_BYTES + packets.getUnsignedMediumLE(packets.readerIndex()));
        int length = packets.readUnsignedMediumLE();
        packets.skipBytes(1);
        ColumnDefinition column = ColumnDefinition.read(
                packets.readSlice(length), backend.agreed().capabilities());
        number = NUMBERS.contains(column.type());
        packets.skipBytes(HEADER_BYTES);
        int first = packets.getUnsignedByte(packets.readerIndex());
        if (first == Fields.NULL || first == EofPacket.HEADER) {
            return Optional.empty(); // The value is NULL, or there is no row.
        }
        return Optional.of(Fields.readLengthEncodedString(packets));
    }
}
