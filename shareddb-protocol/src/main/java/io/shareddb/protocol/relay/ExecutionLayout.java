package io.shareddb.protocol.relay;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.command.StatementCommand.ComStmtExecute;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.protocol.wire.Packets;
import java.util.Optional;

/**
 * The location of the parameter types in a {@code COM_STMT_EXECUTE} or {@code COM_STMT_BULK_EXECUTE} packet. Offsets
 * count from the start of the packet header. Immutable.
 *
 * <pre>
 * single: header | 17 | int&lt;4&gt; id | int&lt;1&gt; flags | int&lt;4&gt; 1
 *         with attributes: length-encoded int count | nulls | int&lt;1&gt; bound | types | values
 * bulk:   header | fa | int&lt;4&gt; id | int&lt;2&gt; flags | types | values
 * </pre>
 *
 * @param parameterCount the number of parameters, including query attributes
 * @param typesFlagOffset the offset of the flag that announces the types
 * @param typesOffset the offset at which the types start, or would start
 * @param hasTypes whether the packet contains types
 * @param typesEndOffset the offset after the types; -1 if they are absent or incomplete
 */
public record ExecutionLayout(
        int parameterCount, int typesFlagOffset, int typesOffset, boolean hasTypes, int typesEndOffset) {
    private static final int FLAGS_OFFSET = Packets.HEADER_BYTES + 1 + 4;
    private static final int PARAMETERS_OFFSET = FLAGS_OFFSET + 1 + 4;
    private static final int BULK_TYPES_OFFSET = FLAGS_OFFSET + 2;
    public static final int BULK_SENDS_TYPES = 128;

    /**
     * Parses the layout of a packet that executes a statement with the given number of parameters.
     *
     * @param packet the complete packet or a prefix of it; the caller retains ownership
     * @param start the index in {@code packet} at which the header starts, or would start
     * @param queryAttributes whether the connection uses query attributes
     * @return the layout, or empty if the statement has no parameters or the packet is too short
     */
    public static Optional<ExecutionLayout> of(
            int command, ByteBuf packet, int start, int parameters, boolean queryAttributes) {
        ByteBuf rest = packet.duplicate();
        try {
            return command == CommandCode.STMT_BULK_EXECUTE
                    ? parseBulk(rest, start, parameters)
                    : parseSingle(rest, start, parameters, queryAttributes);
        } catch (MalformedPacketException e) {
            return Optional.empty(); // The engine will report the malformed packet.
        }
    }

    private static Optional<ExecutionLayout> parseBulk(ByteBuf packet, int start, int parameters) {
        if (parameters == 0) {
            return Optional.empty();
        }
        packet.readerIndex(Math.min(start + FLAGS_OFFSET, packet.writerIndex()));
        boolean hasTypes = (Fields.readInt2(packet) & BULK_SENDS_TYPES) != 0;
        int end = BULK_TYPES_OFFSET + 2 * parameters;
        boolean complete = hasTypes && packet.writerIndex() >= start + end;
        return Optional.of(
                new ExecutionLayout(parameters, FLAGS_OFFSET, BULK_TYPES_OFFSET, hasTypes, complete ? end : -1));
    }

    private static Optional<ExecutionLayout> parseSingle(
            ByteBuf packet, int start, int parameters, boolean queryAttributes) {
        packet.readerIndex(Math.min(start + FLAGS_OFFSET, packet.writerIndex()));
        boolean hasParameterCount =
                queryAttributes && (Fields.readInt1(packet) & ComStmtExecute.PARAMETER_COUNT_AVAILABLE) != 0;
        if (parameters == 0 && !hasParameterCount) {
            return Optional.empty();
        }
        packet.readerIndex(Math.min(start + PARAMETERS_OFFSET, packet.writerIndex()));
        long count = queryAttributes ? Fields.readLengthEncodedInt(packet) : parameters;
        if (count <= 0 || count > packet.readableBytes() * 8L) {
            return Optional.empty();
        }
        Fields.skip(packet, (count + 7) / 8);
        int typesFlagOffset = packet.readerIndex() - start;
        boolean hasTypes = Fields.readInt1(packet) == 1;
        int end = hasTypes ? endOfTypes(packet, (int) count, queryAttributes) - start : -1;
        return Optional.of(
                new ExecutionLayout((int) count, typesFlagOffset, typesFlagOffset + 1, hasTypes, Math.max(end, -1)));
    }

    /** Returns the index after the types, or a negative value if they are incomplete. */
    private static int endOfTypes(ByteBuf packet, int count, boolean typesHaveNames) {
        try {
            for (int i = 0; i < count; i++) {
                Fields.skip(packet, 2);
                if (typesHaveNames) {
                    Fields.skip(packet, Fields.readLength(packet));
                }
            }
            return packet.readerIndex();
        } catch (MalformedPacketException e) {
            return Integer.MIN_VALUE / 2;
        }
    }
}
