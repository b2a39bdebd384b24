package io.shareddb.proxy.mysql.backend;

import static io.shareddb.protocol.wire.Packets.HEADER_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.packet.ColumnDefinition;
import io.shareddb.protocol.packet.ColumnType;
import io.shareddb.protocol.packet.EofPacket;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.packet.TextResult;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.protocol.relay.ResponseStream;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A query that the proxy itself sends. Except with {@link #resultSet}, the result is at most one row with
 * one column. Each query removes the {@linkplain Backend#diagnostics diagnostics} that it replaces, so that a client
 * never gets them as its own. Event loop only.
 */
public final class InternalQuery implements ResponseStream.Listener {
    /** The error that a query reports if the proxy itself closed the connection, or lost another node. */
    private static final ErrPacket CLOSED_BY_PROXY = new ErrPacket(1927, "70100", "the connection was closed");

    private static final Set<Integer> NUMERIC_TYPES =
            Set.of(ColumnType.TINY, ColumnType.LONG, ColumnType.LONGLONG, ColumnType.DOUBLE, ColumnType.NEWDECIMAL);

    private static final byte[] EMPTY = {};

    /** Encodes zero query attributes in one parameter set. */
    private static final byte[] NO_ATTRIBUTES = {0, 1};

    private final Backend backend;
    private final CompositeByteBuf packets; // Owned by this query until it completes or fails.
    private final CompletableFuture<Result> resultFuture = new CompletableFuture<>();
    private int command;
    private boolean reachesEngine = true;
    private boolean hasResultSet;
    private boolean numeric;
    private long statementId;
    private ServerStatus status = ServerStatus.AUTOCOMMIT;
    private @Nullable TextResult resultSet; // Non-null if the caller needs all rows.

    /**
     * The result of a query.
     *
     * @param error the error, if the query failed
     * @param value the single value; empty if there is no row or the value is NULL
     * @param numeric whether the column is numeric
     * @param statementId the id of the prepared statement, or 0
     * @param status the session's status after the query; undefined after an error
     */
    public record Result(
            Optional<ErrPacket> error, Optional<String> value, boolean numeric, long statementId, ServerStatus status) {
        public static final Result LOST = of(CLOSED_BY_PROXY);

        public static Result of(ErrPacket error) {
            return new Result(Optional.of(error), Optional.empty(), false, 0, ServerStatus.AUTOCOMMIT);
        }

        public static Result of(String text, ServerStatus status) {
            return new Result(Optional.empty(), Optional.of(text), false, 0, status);
        }

        /** Returns whether a {@code KILL QUERY} has ended the query. */
        public boolean isInterrupted() {
            return error.filter(packet ->
                            packet.number() == ProxyErrors.interrupted().number())
                    .isPresent();
        }

        /** Returns whether the connection has closed, or leads to a former leader. */
        public boolean isLost() {
            return error.filter(packet -> packet.equals(CLOSED_BY_PROXY)
                            || ProxyErrors.isConnectionLost(packet)
                            || ProxyErrors.isNotLeader(packet))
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
    public static CompletionStage<Result> run(Backend backend, String sql) {
        return new InternalQuery(backend).send(sql);
    }

    /**
     * Runs {@code sql} on an idle backend and returns all rows. The result fails with {@link SqlException} on an error.
     */
    public static CompletionStage<TextResult> resultSet(Backend backend, String sql) {
        InternalQuery query = new InternalQuery(backend);
        query.resultSet = new TextResult(List.of(), List.of());
        return query.send(sql).thenApply(result -> {
            result.error().ifPresent(error -> {
                throw new CompletionException(new SqlException(error));
            });
            return Objects.requireNonNull(query.resultSet);
        });
    }

    /** Runs {@code sql} on an idle backend. If it returns rows, {@code summary} turns them into the result's value. */
    public static CompletionStage<Result> run(Backend backend, String sql, Function<TextResult, String> summary) {
        InternalQuery query = new InternalQuery(backend);
        query.resultSet = new TextResult(List.of(), List.of());
        return query.send(sql)
                .thenApply(result -> new Result(
                        result.error(),
                        Optional.ofNullable(query.resultSet)
                                .filter(all -> !all.rows().isEmpty())
                                .map(summary),
                        false,
                        0,
                        result.status()));
    }

    /** Runs a statement that the leader's proxy answers without its engine. */
    public static CompletionStage<Result> askProxy(Backend leader, String sql) {
        InternalQuery query = new InternalQuery(leader);
        query.reachesEngine = false;
        return query.send(sql);
    }

    /** Selects {@code database} as the default database of {@code backend}, which must be idle. */
    public static CompletionStage<Result> use(Backend backend, String database) {
        byte[] sql = ("USE " + Quoting.identifier(database)).getBytes(backend.charset());
        return run(backend, new String(sql, StandardCharsets.ISO_8859_1));
    }

    /** Sends {@code COM_RESET_CONNECTION} to {@code backend}, which must be idle. */
    public static CompletionStage<Result> reset(Backend backend) {
        ByteBuf packet = packet(backend.channel().alloc(), CommandCode.RESET_CONNECTION, EMPTY, EMPTY);
        return new InternalQuery(backend).send(packet, ResponseStream.ResponseType.RESULTS);
    }

    /** Sends {@code COM_PING} to {@code backend}, which must be idle. The session keeps its warnings. */
    public static CompletionStage<Result> ping(Backend backend) {
        ByteBuf packet = packet(backend.channel().alloc(), CommandCode.PING, EMPTY, EMPTY);
        return new InternalQuery(backend).send(packet, ResponseStream.ResponseType.RESULTS);
    }

    /** Prepares {@code sql} on {@code backend}, which must be idle. */
    public static CompletionStage<Result> prepare(Backend backend, byte[] sql) {
        ByteBuf packet = packet(backend.channel().alloc(), CommandCode.STMT_PREPARE, EMPTY, sql);
        return new InternalQuery(backend).send(packet, ResponseStream.ResponseType.PREPARED);
    }

    private CompletionStage<Result> send(String sql) {
        ByteBuf packet =
                queryPacket(backend.channel().alloc(), sql, backend.handshake().capabilities());
        return send(packet, ResponseStream.ResponseType.RESULTS);
    }

    private CompletionStage<Result> send(ByteBuf packet, ResponseStream.ResponseType responseType) {
        ByteBufAllocator allocator = backend.channel().alloc();
        ResponseStream stream = new ResponseStream(
                responseType,
                backend.handshake().capabilities(),
                backend.handshake().capabilities(),
                ServerStatus.AUTOCOMMIT,
                allocator,
                this);
        command = packet.getUnsignedByte(HEADER_BYTES);
        backend.send(packet, stream);
        return resultFuture;
    }

    /**
     * Returns a {@code COM_QUERY} packet, including its header, for a connection with {@code capabilities}. The caller
     * owns the buffer.
     */
    public static ByteBuf queryPacket(ByteBufAllocator allocator, String sql, Capabilities capabilities) {
        byte[] text = sql.getBytes(StandardCharsets.ISO_8859_1);
        return capabilities.has(Capability.QUERY_ATTRIBUTES)
                ? packet(allocator, CommandCode.QUERY, NO_ATTRIBUTES, text)
                : packet(allocator, CommandCode.QUERY, EMPTY, text);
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
    public void onData(ByteBuf bytes) {
        if (resultFuture.isDone()) {
            bytes.release(); // These bytes preceded the error in the same read.
        } else {
            packets.addComponent(true, bytes);
        }
    }

    @Override
    public boolean onResult(OkPacket ok) {
        hasResultSet = ok.endOfRows();
        status = ok.status();
        if (ok.warnings() > 0 && command == CommandCode.QUERY) {
            backend.spoilDiagnostics();
        }
        backend.applySessionChanges(ok.changes());
        return true;
    }

    @Override
    public boolean onError(ErrPacket error, boolean nothingForwarded) {
        if (ProxyErrors.isNotLeader(error)) {
            backend.onDismissed();
        }
        backend.endResponse();
        packets.release();
        backend.spoilDiagnostics();
        if (ProxyErrors.isNotLeader(error)) {
            var _ = backend.channel().close();
        }
        resultFuture.complete(Result.of(error));
        return false;
    }

    @Override
    public void onLocalInfile() {}

    @Override
    public long onPrepared(long id, int parameters) {
        statementId = id;
        return id;
    }

    @Override
    public void onComplete() {
        backend.endResponse();
        if (reachesEngine) {
            backend.onInternalCommand(command, hasResultSet);
        }
        Optional<String> value;
        try {
            if (resultSet != null) {
                resultSet = readResultSet();
            }
            value = hasResultSet && resultSet == null ? firstValue() : Optional.empty();
        } finally {
            packets.release();
        }
        resultFuture.complete(new Result(Optional.empty(), value, numeric, statementId, status));
    }

    @Override
    public void onCancelled() {
        packets.release();
        // Another node reports a crash of its engine itself, so its silence does not blame the query.
        boolean engineLost = backend.isLost() && backend.route().local();
        resultFuture.complete(Result.of(engineLost ? ProxyErrors.connectionLost() : CLOSED_BY_PROXY));
    }

    /** Reads the column count, the column definitions and all rows. */
    private TextResult readResultSet() {
        List<ColumnDefinition> columns = new ArrayList<>();
        for (long left = Fields.readLengthEncodedInt(nextPacket()); left > 0; left--) {
            columns.add(ColumnDefinition.read(nextPacket(), backend.handshake().capabilities()));
        }
        List<TextRow> rows = new ArrayList<>();
        while (packets.isReadable()) {
            ByteBuf row = nextPacket();
            if (row.getUnsignedByte(row.readerIndex()) == EofPacket.HEADER) {
                break;
            }
            rows.add(TextRow.read(row));
        }
        return new TextResult(columns, rows);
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
                packets.readSlice(length), backend.handshake().capabilities());
        numeric = NUMERIC_TYPES.contains(column.type());
        packets.skipBytes(HEADER_BYTES);
        int first = packets.getUnsignedByte(packets.readerIndex());
        if (first == Fields.NULL || first == EofPacket.HEADER) {
            return Optional.empty(); // The value is NULL, or there is no row.
        }
        return Optional.of(Fields.readLengthEncodedString(packets));
    }
}
