package io.shareddb.protocol.command;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.packet.ColumnType;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Named values that a client sends with a query, on connections with
 * {@link io.shareddb.protocol.capability.Capability#QUERY_ATTRIBUTES}.
 *
 * <pre>
 * length-encoded int: count | length-encoded int: 1
 * if count is not 0: null bitmap, (count + 7) / 8 bytes | int&lt;1&gt; 1
 *     per attribute: int&lt;2&gt; type | length-encoded string: name
 *     then each non-null value, in binary format
 * </pre>
 */
public record QueryAttributes(List<QueryAttribute> attributes) {
    /** No attributes. */
    public static final QueryAttributes NONE = new QueryAttributes(List.of());

    /**
     * One named value.
     *
     * @param type a {@link ColumnType} constant, with bit 15 set for unsigned numbers
     * @param value the value in binary format, including the length prefix of a string; {@code null} for NULL
     */
    public record QueryAttribute(
            String name, int type, @Nullable Bytes value) {}

    public QueryAttributes {
        attributes = List.copyOf(attributes);
    }

    static QueryAttributes read(ByteBuf payload) {
        long count = Fields.readLengthEncodedInt(payload);
        long setCount = Fields.readLengthEncodedInt(payload);
        if (setCount != 1) {
            throw new MalformedPacketException("query attributes: " + setCount + " sets (expected: 1)");
        }
        if (count == 0) {
            return NONE;
        }
        if (count < 0 || count > payload.readableBytes()) {
            throw new MalformedPacketException("query attributes: invalid count " + Long.toUnsignedString(count));
        }
        ByteBuf nullBitmap = Fields.readSlice(payload, (count + 7) / 8);
        if (Fields.readInt1(payload) != 1) {
            throw new MalformedPacketException("query attributes without their types");
        }
        List<QueryAttribute> withoutValues = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int type = Fields.readInt2(payload);
            withoutValues.add(new QueryAttribute(Fields.readLengthEncodedString(payload), type, null));
        }
        List<QueryAttribute> attributes = new ArrayList<>(withoutValues.size());
        for (int i = 0; i < count; i++) {
            boolean isNull = (nullBitmap.getByte(nullBitmap.readerIndex() + i / 8) >> i % 8 & 1) == 1;
            QueryAttribute attribute = withoutValues.get(i);
            Bytes value = isNull ? null : readValue(payload, attribute.type());
            attributes.add(new QueryAttribute(attribute.name(), attribute.type(), value));
        }
        return new QueryAttributes(attributes);
    }

    private static Bytes readValue(ByteBuf payload, int type) {
        return Bytes.of(ColumnType.readBinary(payload, type & 0xff));
    }

    void write(ByteBuf out) {
        Fields.writeLengthEncodedInt(out, attributes.size());
        Fields.writeLengthEncodedInt(out, 1);
        if (attributes.isEmpty()) {
            return;
        }
        byte[] nullBitmap = new byte[(attributes.size() + 7) / 8];
        for (int i = 0; i < attributes.size(); i++) {
            if (attributes.get(i).value() == null) {
                nullBitmap[i / 8] |= (byte) (1 << i % 8);
            }
        }
        out.writeBytes(nullBitmap).writeByte(1);
        for (QueryAttribute attribute : attributes) {
            out.writeShortLE(attribute.type());
            Fields.writeLengthEncodedString(out, attribute.name());
        }
        for (QueryAttribute attribute : attributes) {
            Bytes value = attribute.value();
            if (value != null) {
                value.write(out);
            }
        }
    }
}
