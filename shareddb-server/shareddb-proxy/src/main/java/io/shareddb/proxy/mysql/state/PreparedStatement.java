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
 * A statement that a client prepared, with all that is needed to prepare and execute it on another connection as well.
 * The client's id for it is the proxy's; each {@link Backend} knows its own. Event loop only.
 */
public final class PreparedStatement {
    /** Longest long data that is held; more goes to the leader at once. */
    public static final int MAX_HELD_BYTES = 1 << 20;

    /** An estimate of the heap that a statement or a piece of long data occupies beside its content. */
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
    private final List<ByteBuf> longData = new ArrayList<>(0); // ours
    private int longDataBytes;
    private long countedBytes;
    private byte @Nullable [] types;
    private int typesCount;
    private long typesVersion;
    private @Nullable Backend longDataAt;
    private boolean longDataLost;
    private @Nullable Backend executedAt;

    /**
     * @param id the client's, 1 to 2^32 - 2
     * @param statement what executing it does
     * @param sql its text; null if it was too long to be kept, so that it exists where it was prepared alone
     * @param database the default one then; empty for none
     * @param parameters how many, 0 to 65,535
     * @param attributes executions may bring query attributes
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
     * In which the names in its text are looked up, whatever the session's default is when it is executed; empty for
     * none.
     */
    public String database() {
        return database;
    }

    /** The client's text where the proxy has to look at each execution; else empty. */
    public String template() {
        return template;
    }

    public void template(String text) {
        template = text;
    }

    /** What its connection has to execute if an execution is interrupted. */
    public List<String> cleanup() {
        return cleanup;
    }

    public void cleanup(List<String> statements) {
        cleanup = statements;
    }

    /** From now on connections prepare this text, one character for each byte. */
    public void redefine(String text) {
        sql = text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** What this execution does. The name of a lock may be its first parameter. */
    public Statement statementFor(ByteBuf packet) {
        String name = namesLock ? firstParameter(packet) : "";
        return name.isEmpty() ? statement : StatementClassifier.classify(text().replaceFirst("[?]", "'" + name + "'"));
    }

    /** Of an execution whose {@linkplain #noteTypes types are known}; empty unless it is a number or a plain name. */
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

    /** What a comment in its text asks for. */
    public ReadHint hint() {
        return hint;
    }

    public void hint(ReadHint asked) {
        hint = asked;
    }

    /** Grows with each change of {@link #noteTypes the parameters' types}; 0 before the first. */
    public long typesVersion() {
        return typesVersion;
    }

    /** Its text, one character for each byte; empty if it was not kept. */
    public String text() {
        return sql == null ? "" : new String(sql, StandardCharsets.ISO_8859_1);
    }

    /** Counts its executions; null before the first. */
    @Nullable
    public StatementCounter counter() {
        return counter;
    }

    public void counter(@Nullable StatementCounter found) {
        counter = found;
    }

    /** Returns by how many bytes its heap has grown since the last call; after {@code closed}, it counts as 0. */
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
     * Keeps a {@code COM_STMT_SEND_LONG_DATA} for the next execution; false, and the caller's still, if that is too
     * much.
     */
    public boolean hold(ByteBuf packet) {
        if (longDataAt != null || longDataBytes + packet.readableBytes() > MAX_HELD_BYTES) {
            return false;
        }
        longData.add(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(packet))); // a slice would retain its whole buffer
        longDataBytes += packet.readableBytes();
        packet.release();
        return true;
    }

    /**
     * Sends what is held to {@code backend}, where this statement has {@code installedId}; it stays here for another
     * try.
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

    /** Long data went to {@code backend} and is nowhere else: the next execution must go there too. */
    public void longDataAt(Backend backend) {
        longDataAt = backend;
        dropHeld();
    }

    /** Some of it could not be sent: the next execution would use half of it. */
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

    /** It was executed or reset: the next execution begins without long data. */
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

    /** Where its last execution ran, and left a cursor perhaps. */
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
     * Remembers the types of the parameters if the execution brings them.
     *
     * @param packet the whole or its beginning
     * @param header where the command byte is in it
     * @return whether it brings them, or needs none
     */
    public boolean noteTypes(int command, ByteBuf packet, int header) {
        int start = packet.readerIndex() + header - Packets.HEADER_BYTES; // offsets count from a header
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
     * The same execution with the types that an earlier one brought; {@code packet} stays the caller's, the result is
     * too.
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
