package io.shareddb.proxy.mysql.state;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.protocol.packet.ColumnType;
import io.shareddb.protocol.relay.ExecutionLayout;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.protocol.wire.Packets;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.sql.ReadHint;
import io.shareddb.proxy.mysql.sql.SessionPin;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.StatementClassifier;
import io.shareddb.proxy.stats.StatementCounter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A client's prepared statement, with everything needed to prepare and execute it on another connection. The proxy
 * assigns the id that the client sees, and each {@link Backend} has its own id for the statement. Event loop only.
 */
public final class PreparedStatement {
    /** The maximum amount of long data that the proxy buffers. Larger data is sent to the leader immediately. */
    public static final int MAX_HELD_BYTES = 1 << 20;

    /** The estimated heap that a statement or a piece of long data occupies in addition to its content. */
    public static final int OVERHEAD_BYTES = 512;

    private static final int ID_OFFSET = Packets.HEADER_BYTES + 1;
    private static final Pattern LOCK_BY_PARAMETER =
            Pattern.compile("(?i)\\s*(SELECT|DO)\\s+(GET|RELEASE)_LOCK\\s*[(]\\s*[?]\\s*[,)]");
    private static final Pattern PLAIN = Pattern.compile("[\\w .:/@#=+-]{1,192}");

    private final long id;
    private final boolean namesLock;
    private final Statement statement;
    private byte @Nullable [] sql;
    private String template = "";
    private List<String> cleanup = List.of();
    private final String database;
    private final int parameters;
    private final boolean attributes;
    private ReadHint hint = ReadHint.NONE;
    private @Nullable StatementCounter counter;
    private final List<ByteBuf> longData = new ArrayList<>(0); // This object owns and releases the buffers.
    private int longDataBytes;
    private long countedBytes;
    private byte @Nullable [] types;
    private int typesCount;
    private long typesVersion;
    private @Nullable Backend longDataAt;
    private boolean longDataLost;
    private @Nullable Backend executedAt;

    /**
     * Creates a prepared statement.
     *
     * @param id the id that the client sees, 1 to 2^32 - 2
     * @param statement the classification of its text
     * @param sql the text, or null if it was too long to keep, in which case the statement exists only on the backend
     *     that prepared it
     * @param database the default database when it was prepared; empty for none
     * @param parameters the number of parameters, 0 to 65,535
     * @param attributes whether executions may carry query attributes
     */
    public PreparedStatement(
            long id, Statement statement, byte @Nullable [] sql, String database, int parameters, boolean attributes) {
        this.id = id;
        this.statement = statement;
        this.sql = sql;
        this.database = database;
        this.parameters = parameters;
        this.attributes = attributes;
        this.namesLock = LOCK_BY_PARAMETER.matcher(text()).lookingAt();
    }

    public long id() {
        return id;
    }

    public Statement statement() {
        return statement;
    }

    public byte @Nullable [] sql() {
        return sql;
    }

    /**
     * Returns the database in which names in the text are resolved, regardless of the session's default at execution.
     * It is empty for none.
     */
    public String database() {
        return database;
    }

    /** Returns the client's text if the proxy must inspect each execution, or else an empty string. */
    public String template() {
        return template;
    }

    public void template(String text) {
        template = text;
    }

    /** Returns the statements that the connection must run if an execution is interrupted. */
    public List<String> cleanup() {
        return cleanup;
    }

    public void cleanup(List<String> statements) {
        cleanup = statements;
    }

    /** Replaces the text that backends prepare from now on. The text has one character per byte. */
    public void redefine(String text) {
        sql = text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Returns the classification of one execution, whose first parameter may be the name of a lock. */
    public Statement statementFor(ByteBuf packet) {
        String name = namesLock ? firstParameter(packet) : "";
        return name.isEmpty() ? statement : StatementClassifier.classify(text().replaceFirst("[?]", "'" + name + "'"));
    }

    /**
     * Returns the first parameter of an execution whose {@linkplain #noteTypes types are known}. Returns an empty
     * string unless the parameter is a number or a plain name.
     */
    public String firstParameter(ByteBuf packet) {
        byte[] known = types;
        Optional<ExecutionLayout> layout =
                ExecutionLayout.of(CommandCode.STMT_EXECUTE, packet, packet.readerIndex(), parameters, attributes);
        if (known == null || layout.isEmpty() || hasHeld() || longDataAt != null) {
            return "";
        }
        try {
            ByteBuf value = packet.slice()
                    .skipBytes(Math.max(layout.get().end(), layout.get().types()));
            String text =
                    switch (known[0] & 0xff) {
                        case ColumnType.LONG -> Integer.toString(value.readIntLE());
                        case ColumnType.LONGLONG -> Long.toString(value.readLongLE());
                        case ColumnType.DOUBLE -> Long.toString((long) value.readDoubleLE());
                        case ColumnType.VARCHAR, ColumnType.VAR_STRING, ColumnType.STRING ->
                            Fields.readLengthEncodedString(value);
                        default -> "";
                    };
            return PLAIN.matcher(text).matches() ? text : "";
        } catch (IndexOutOfBoundsException | MalformedPacketException e) {
            return "";
        }
    }

    /** Returns the read hint from a comment in the text. */
    public ReadHint hint() {
        return hint;
    }

    public void hint(ReadHint asked) {
        hint = asked;
    }

    /** Returns a counter that increases whenever {@link #noteTypes the parameter types} change. It starts at 0. */
    public long typesVersion() {
        return typesVersion;
    }

    /** Returns the text with one character per byte, or an empty string if the text was not kept. */
    public String text() {
        return sql == null ? "" : new String(sql, StandardCharsets.ISO_8859_1);
    }

    /** Returns the counter for executions of this statement, or null before the first execution. */
    @Nullable
    public StatementCounter counter() {
        return counter;
    }

    public void counter(@Nullable StatementCounter found) {
        counter = found;
    }

    /**
     * Returns the growth of this statement's heap usage since the last call, in bytes. A closed statement counts as 0
     * bytes.
     */
    long recount(boolean closed) {
        long before = countedBytes;
        countedBytes = closed
                ? 0
                : OVERHEAD_BYTES * (1L + longData.size())
                        + (sql == null ? 0 : sql.length)
                        + template.length()
                        + longDataBytes
                        + (types == null ? 0 : types.length)
                        + SessionPin.retainedBytes(statement.leaves())
                        + statement.detail().length();
        return countedBytes - before;
    }

    // Long data.

    /**
     * Buffers a {@code COM_STMT_SEND_LONG_DATA} packet for the next execution, and releases {@code packet}.
     *
     * @return false if the data exceeds the limit or earlier data was already sent to a backend, in which case the
     *     caller still owns the packet
     */
    public boolean hold(ByteBuf packet) {
        if (longDataAt != null || longDataBytes + packet.readableBytes() > MAX_HELD_BYTES) {
            return false;
        }
        // A slice would retain the whole underlying buffer.
        longData.add(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(packet)));
        longDataBytes += packet.readableBytes();
        packet.release();
        return true;
    }

    /**
     * Sends the buffered long data to {@code backend}, where this statement has the id {@code installedId}. The data
     * stays buffered for a retry.
     */
    public void sendHeld(Backend backend, long installedId) {
        for (ByteBuf packet : longData) {
            setId(packet, installedId);
            backend.write(packet.retainedDuplicate());
        }
    }

    public boolean hasHeld() {
        return !longData.isEmpty();
    }

    /** Records that only {@code backend} has the long data, so the next execution must run there. */
    public void longDataAt(Backend backend) {
        longDataAt = backend;
        dropHeld();
    }

    /** Records that some long data could not be sent, so the next execution would use incomplete data. */
    public void longDataLost() {
        longDataLost = true;
    }

    public boolean isLongDataLost() {
        return longDataLost;
    }

    @Nullable
    public Backend longDataAt() {
        return longDataAt;
    }

    /** Discards the long data after the statement was executed or reset. */
    public void forgetLongData() {
        longDataLost = false;
        longDataAt = null;
        dropHeld();
    }

    private void dropHeld() {
        longData.forEach(ByteBuf::release);
        longData.clear();
        longDataBytes = 0;
    }

    // Executions.

    /** Returns the backend of the last execution, which may have an open cursor. */
    @Nullable
    public Backend executedAt() {
        return executedAt;
    }

    public void executedAt(Backend backend) {
        executedAt = backend;
    }

    public static void setId(ByteBuf packet, long installedId) {
        packet.setIntLE(packet.readerIndex() + ID_OFFSET, (int) installedId);
    }

    /**
     * Records the parameter types if the execution contains them.
     *
     * @param packet the complete packet or its beginning
     * @param header the offset of the command byte in the packet
     * @return whether the execution contains the types or needs none
     */
    public boolean noteTypes(int command, ByteBuf packet, int header) {
        int start = packet.readerIndex() + header - Packets.HEADER_BYTES; // Offsets include a packet header.
        Optional<ExecutionLayout> layout = ExecutionLayout.of(command, packet, start, parameters, attributes);
        if (layout.isEmpty()) {
            return parameters == 0;
        }
        ExecutionLayout found = layout.get();
        if (found.end() >= 0) {
            byte[] brought = new byte[found.end() - found.types()];
            packet.getBytes(start + found.types(), brought);
            types = brought;
            typesCount = found.count();
            typesVersion++;
        }
        return found.brings();
    }

    /**
     * Returns the same execution with the parameter types of an earlier one. The caller owns both {@code packet} and
     * the result.
     */
    public ByteBuf withTypes(ByteBufAllocator allocator, int command, ByteBuf packet) {
        byte[] known = types;
        Optional<ExecutionLayout> layout =
                ExecutionLayout.of(command, packet, packet.readerIndex(), parameters, attributes);
        if (known == null || layout.isEmpty() || layout.get().count() != typesCount) {
            return packet.retainedDuplicate();
        }
        int at = layout.get().types();
        int length = packet.readableBytes();
        ByteBuf out = allocator.buffer(length + known.length);
        out.writeBytes(packet, packet.readerIndex(), at);
        out.writeBytes(known);
        out.writeBytes(packet, packet.readerIndex() + at, length - at);
        out.setMediumLE(0, out.readableBytes() - Packets.HEADER_BYTES);
        int bound = layout.get().bound();
        if (command == CommandCode.STMT_BULK_EXECUTE) {
            out.setShortLE(bound, out.getUnsignedShortLE(bound) | ExecutionLayout.BULK_SENDS_TYPES);
        } else {
            out.setByte(bound, 1);
        }
        return out;
    }
}
