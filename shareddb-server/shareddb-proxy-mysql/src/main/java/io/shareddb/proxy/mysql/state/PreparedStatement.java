package io.shareddb.proxy.mysql.state;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.mysql.hazard.Footprint;
import io.shareddb.protocol.packet.ColumnType;
import io.shareddb.protocol.relay.ExecutionLayout;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.protocol.wire.Packets;
import io.shareddb.proxy.core.ReadHint;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.sql.SessionPin;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.StatementClassifier;
import io.shareddb.proxy.stats.StatementCounter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A client's prepared statement, with everything needed to prepare and execute it on another connection. The proxy
 * assigns the id that the client sees, and each {@link Backend} has its own id for the statement. Event loop only.
 */
public final class PreparedStatement {
    /** The maximum amount of long data that the proxy buffers. Larger data is sent to the leader immediately. */
    public static final int MAX_BUFFERED_BYTES = 1 << 20;

    /** The estimated heap that a statement or a piece of long data occupies in addition to its content. */
    public static final int OVERHEAD_BYTES = 512;

    private static final int ID_OFFSET = Packets.HEADER_BYTES + 1;
    private static final Pattern LOCK_BY_PARAMETER =
            Pattern.compile("(?i)\\s*(SELECT|DO)\\s+(GET|RELEASE)_LOCK\\s*[(]\\s*[?]\\s*[,)]");
    private static final Pattern DEPENDS_ON_PARSER = Pattern.compile("[\"\\\\\\x80-\\xff]|[|][|]|''");
    private static final Pattern PLAIN_VALUE = Pattern.compile("[\\w .:/@#=+-]{1,192}");

    private final long id;
    private final boolean hasLockNameParameter;
    private final Statement statement;
    private byte @Nullable [] sql;
    private String template = "";
    private List<String> cleanup = List.of();
    private List<String> parserSettings = List.of();
    private Set<StateKind> mentioned = Set.of();
    private Set<Footprint> footprints = Set.of();
    private int footprintNames;
    private final String database;
    private final int parameterCount;
    private final boolean queryAttributes;
    private ReadHint hint = ReadHint.NONE;
    private @Nullable StatementCounter counter;
    private final List<ByteBuf> longData = new ArrayList<>(0); // This object owns and releases the buffers.
    private int longDataBytes;
    private long countedBytes;
    private byte @Nullable [] types;
    private int typesCount;
    private long typesVersion;
    private @Nullable Backend longDataBackend;
    private boolean longDataLost;
    private @Nullable Backend lastBackend;

    /**
     * Creates a prepared statement.
     *
     * @param id the id that the client sees, 1 to 2^32 - 2
     * @param statement the classification of its text
     * @param sql the text, or null if it was too long to keep, in which case the statement exists only on the backend
     *     that prepared it
     * @param database the default database when it was prepared; empty for none
     * @param parameterCount the number of parameters, 0 to 65,535
     * @param queryAttributes whether executions may carry query attributes
     */
    public PreparedStatement(
            long id,
            Statement statement,
            byte @Nullable [] sql,
            String database,
            int parameterCount,
            boolean queryAttributes) {
        this.id = id;
        this.statement = statement;
        this.sql = sql;
        this.database = database;
        this.parameterCount = parameterCount;
        this.queryAttributes = queryAttributes;
        this.hasLockNameParameter = LOCK_BY_PARAMETER.matcher(text()).lookingAt();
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
     * Returns the database in which names in the text are resolved, regardless of the session's default at execution,
     * or an empty string if there is none.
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

    /** Records the state and the objects that a long statement mentions, because its text is not kept. */
    public void mentions(Set<StateKind> kinds, Set<Footprint> statements) {
        mentioned = kinds;
        footprints = statements;
        footprintNames = statements.stream().mapToInt(Footprint::size).sum();
    }

    public Set<StateKind> mentioned() {
        return mentioned;
    }

    public Set<Footprint> footprints() {
        return footprints;
    }

    /** Returns the statements that the connection must run if an execution is interrupted. */
    public List<String> cleanup() {
        return cleanup;
    }

    public void cleanup(List<String> statements) {
        cleanup = statements;
    }

    /** Records the {@linkplain SessionSettings#parserSettings settings} under which the client prepared the text. */
    public void parserSettings(List<String> settings) {
        parserSettings = settings;
    }

    /** Returns whether the text keeps its meaning if a backend parses it under {@code settings}. */
    public boolean keepsMeaning(List<String> settings) {
        return parserSettings.equals(settings)
                || !DEPENDS_ON_PARSER.matcher(text()).find();
    }

    /** Replaces the text that backends prepare from now on. The text has one character per byte. */
    public void replaceText(String text) {
        sql = text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Returns the classification of one execution, whose first parameter may be the name of a lock. */
    public Statement statementFor(ByteBuf packet) {
        String name = hasLockNameParameter ? firstParameter(packet) : "";
        return name.isEmpty() ? statement : StatementClassifier.classify(text().replaceFirst("[?]", "'" + name + "'"));
    }

    /**
     * Returns the first parameter of an execution whose {@linkplain #recordTypes types are known}. Returns an empty
     * string unless the parameter is a number or a plain name.
     */
    public String firstParameter(ByteBuf packet) {
        byte[] knownTypes = types;
        Optional<ExecutionLayout> layout = ExecutionLayout.of(
                CommandCode.STMT_EXECUTE, packet, packet.readerIndex(), parameterCount, queryAttributes);
        if (knownTypes == null || layout.isEmpty() || hasBufferedLongData() || longDataBackend != null) {
            return "";
        }
        try {
            ByteBuf value = packet.slice()
                    .skipBytes(
                            Math.max(layout.get().typesEndOffset(), layout.get().typesOffset()));
            String text = switch (knownTypes[0] & 0xff) {
                case ColumnType.LONG -> Integer.toString(value.readIntLE());
                case ColumnType.LONGLONG -> Long.toString(value.readLongLE());
                case ColumnType.DOUBLE -> Long.toString((long) value.readDoubleLE());
                case ColumnType.VARCHAR, ColumnType.VAR_STRING, ColumnType.STRING ->
                    Fields.readLengthEncodedString(value);
                default -> "";
            };
            return PLAIN_VALUE.matcher(text).matches() ? text : "";
        } catch (IndexOutOfBoundsException | MalformedPacketException e) {
            return "";
        }
    }

    /** Returns the read hint from a comment in the text. */
    public ReadHint hint() {
        return hint;
    }

    public void hint(ReadHint newHint) {
        hint = newHint;
    }

    /** Returns a counter that increases whenever {@link #recordTypes the parameter types} change. It starts at 0. */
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
                        + (long) footprintNames * Footprint.BYTES_PER_NAME
                        + SessionPin.retainedBytes(statement.addsPins())
                        + SessionSettings.retainedBytes(statement.variables());
        return countedBytes - before;
    }

    // Long data.

    /**
     * Buffers a {@code COM_STMT_SEND_LONG_DATA} packet for the next execution, and releases {@code packet}.
     *
     * @return false if the data exceeds the limit or earlier data was already sent to a backend, in which case the
     *     caller still owns the packet
     */
    public boolean bufferLongData(ByteBuf packet) {
        if (longDataBackend != null || longDataBytes + packet.readableBytes() > MAX_BUFFERED_BYTES) {
            return false;
        }
        // A slice would retain the whole underlying buffer.
        longData.add(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(packet)));
        longDataBytes += packet.readableBytes();
        packet.release();
        return true;
    }

    /**
     * Sends the buffered long data to {@code backend}, where this statement has the id {@code serverStatementId}. The
     * data stays buffered for a retry.
     */
    public void sendBufferedLongData(Backend backend, long serverStatementId) {
        for (ByteBuf packet : longData) {
            setId(packet, serverStatementId);
            backend.write(packet.retainedDuplicate());
        }
    }

    public boolean hasBufferedLongData() {
        return !longData.isEmpty();
    }

    /** Records that only {@code backend} has the long data, so the next execution must run there. */
    public void longDataBackend(Backend backend) {
        longDataBackend = backend;
        releaseBufferedLongData();
    }

    /** Records that some long data could not be sent, so the next execution would use incomplete data. */
    public void markLongDataLost() {
        longDataLost = true;
    }

    public boolean isLongDataLost() {
        return longDataLost;
    }

    @Nullable
    public Backend longDataBackend() {
        return longDataBackend;
    }

    /** Discards the long data after the statement was executed or reset. */
    public void clearLongData() {
        longDataLost = false;
        longDataBackend = null;
        releaseBufferedLongData();
    }

    private void releaseBufferedLongData() {
        longData.forEach(ByteBuf::release);
        longData.clear();
        longDataBytes = 0;
    }

    // Executions.

    /** Returns the backend of the last execution, which may have an open cursor. */
    @Nullable
    public Backend lastBackend() {
        return lastBackend;
    }

    public void lastBackend(Backend backend) {
        lastBackend = backend;
    }

    public static void setId(ByteBuf packet, long serverStatementId) {
        packet.setIntLE(packet.readerIndex() + ID_OFFSET, (int) serverStatementId);
    }

    /**
     * Records the parameter types if the execution contains them.
     *
     * @param packet the complete packet or its beginning
     * @param commandOffset the offset of the command byte in the packet
     * @return whether the execution contains the types or needs none
     */
    public boolean recordTypes(int command, ByteBuf packet, int commandOffset) {
        int start = packet.readerIndex() + commandOffset - Packets.HEADER_BYTES; // Offsets include a packet header.
        Optional<ExecutionLayout> layout = ExecutionLayout.of(command, packet, start, parameterCount, queryAttributes);
        if (layout.isEmpty()) {
            return parameterCount == 0;
        }
        ExecutionLayout found = layout.get();
        if (found.typesEndOffset() >= 0) {
            byte[] sentTypes = new byte[found.typesEndOffset() - found.typesOffset()];
            packet.getBytes(start + found.typesOffset(), sentTypes);
            types = sentTypes;
            typesCount = found.parameterCount();
            typesVersion++;
        }
        return found.hasTypes();
    }

    /**
     * Returns the same execution with the parameter types of an earlier one. The caller owns both {@code packet} and
     * the result.
     */
    public ByteBuf withTypes(ByteBufAllocator allocator, int command, ByteBuf packet) {
        byte[] knownTypes = types;
        Optional<ExecutionLayout> layout =
                ExecutionLayout.of(command, packet, packet.readerIndex(), parameterCount, queryAttributes);
        if (knownTypes == null || layout.isEmpty() || layout.get().parameterCount() != typesCount) {
            return packet.retainedDuplicate();
        }
        int typesOffset = layout.get().typesOffset();
        int length = packet.readableBytes();
        ByteBuf out = allocator.buffer(length + knownTypes.length);
        out.writeBytes(packet, packet.readerIndex(), typesOffset);
        out.writeBytes(knownTypes);
        out.writeBytes(packet, packet.readerIndex() + typesOffset, length - typesOffset);
        out.setMediumLE(0, out.readableBytes() - Packets.HEADER_BYTES);
        int typesFlagOffset = layout.get().typesFlagOffset();
        if (command == CommandCode.STMT_BULK_EXECUTE) {
            out.setShortLE(typesFlagOffset, out.getUnsignedShortLE(typesFlagOffset) | ExecutionLayout.BULK_SENDS_TYPES);
        } else {
            out.setByte(typesFlagOffset, 1);
        }
        return out;
    }
}
