package io.shareddb.protocol.relay;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.command.ComStmtExecute;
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
 * @param count the number of parameters, including query attributes
 * @param bound the offset of the flag that announces the types
 * @param types the offset at which the types start, or would start
 * @param brings whether the packet contains types
 * @param end the offset after the types; -1 if they are absent or incomplete
 */
public record ExecutionLayout(int count, int bound, int types, boolean brings, int end) {
    private static final int FLAGS_OFFSET = Packets.HEADER_BYTES + 1 + 4;
    private static final int PARAMETERS_OFFSET = FLAGS_OFFSET + 1 + 4;
    private static final int BULK_TYPES_OFFSET = FLAGS_OFFSET + 2;
    public static final int BULK_SENDS_TYPES = 128;

    /**
     * Parses the layout of a packet that executes a statement with the given number of parameters.
     *
     * @param packet the complete packet or a prefix of it; the caller retains ownership
     * @param start the index in {@code packet} at which the header starts, or would start
     * @param attributes whether the connection uses query attributes
     * @return the layout, or empty if the statement has no parameters or the packet is too short
     */
    public static Optional<ExecutionLayout> of(
            int command, ByteBuf packet, int start, int parameters, boolean attributes) {
        ByteBuf rest = packet.duplicate();
        try {
            return command == CommandCode.STMT_BULK_EXECUTE
                    ? bulk(rest, start, parameters)
                    : one(rest, start, parameters, attributes);
        } catch (MalformedPacketException e) {
            return Optional.empty(); // The engine will report the malformed packet.
        }
    }

    private static Optional<ExecutionLayout> bulk(ByteBuf packet, int start, int parameters) {
        if (parameters == 0) {
            return Optional.empty();
        }
        packet.readerIndex(Math.min(start + FLAGS_OFFSET, packet.writerIndex()));
        boolean brings = (Fields.readInt2(packet) & BULK_SENDS_TYPES) != 0;
        int end = BULK_TYPES_OFFSET + 2 * parameters;
        boolean whole = brings && packet.writerIndex() >= start + end;
        return Optional.of(new ExecutionLayout(parameters, FLAGS_OFFSET, BULK_TYPES_OFFSET, brings, whole ? end : -1));
    }

    private static Optional<ExecutionLayout> one(ByteBuf packet, int start, int parameters, boolean attributes) {
        packet.readerIndex(Math.min(start + FLAGS_OFFSET, packet.writerIndex()));
        boolean counted = attributes && (Fields.readInt1(packet) & ComStmtExecute.PARAMETER_COUNT_AVAILABLE) != 0;
        if (parameters == 0 && !counted) {
            return Optional.empty();
        }
        packet.readerIndex(Math.min(start + PARAMETERS_OFFSET, packet.writerIndex()));
        long count = attributes ? Fields.readLengthEncodedInt(packet) : parameters;
        if (count <= 0 || count > packet.readableBytes() * 8L) {
            return Optional.empty();
        }
        Fields.skip(packet, (count + 7) / 8);
        int bound = packet.readerIndex() - start;
        boolean brings = Fields.readInt1(packet) == 1;
        int end = brings ? endOfTypes(packet, (int) count, attributes) - start : -1;
        return Optional.of(new ExecutionLayout((int) count, bound, bound + 1, brings, Math.max(end, -1)));
    }

    /** Returns the index after the types, or a negative value if they are incomplete. */
    private static int endOfTypes(ByteBuf packet, int count, boolean named) {
        try {
            for (int i = 0; i < count; i++) {
                Fields.skip(packet, 2);
                if (named) {
                    Fields.skip(packet, Fields.readLength(packet));
                }
            }
            return packet.readerIndex();
        } catch (MalformedPacketException e) {
            return Integer.MIN_VALUE / 2;
        }
    }
}
