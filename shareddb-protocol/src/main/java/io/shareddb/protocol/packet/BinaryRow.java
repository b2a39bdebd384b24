package io.shareddb.protocol.packet;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.Payload;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A row of a response to COM_STMT_EXECUTE or COM_STMT_FETCH.
 *
 * <pre>
 * int&lt;1&gt; 00 | NULL bitmap, (columns + 9) / 8 bytes, first column at bit 2
 * the non-NULL values, encoded according to their type
 * </pre>
 *
 * @param values the values in binary form, or {@code null} for NULL. Strings and times include their length, see
 *     {@link ColumnType#readBinary}
 * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_binary_resultset.html">manual</a>
 */
public record BinaryRow(List<@Nullable Bytes> values) implements Payload {
    private static final int BITMAP_OFFSET = 2;

    public BinaryRow {
        values = Collections.unmodifiableList(new ArrayList<>(values)); // List.copyOf rejects null.
    }

    /**
     * Decodes {@code payload} according to the types of {@code columns}. The caller retains ownership of the buffer.
     */
    public static BinaryRow read(ByteBuf payload, List<ColumnDefinition> columns) {
        Fields.readHeader(payload, 0, "a binary row");
        ByteBuf nullBitmap = Fields.readSlice(payload, bitmapBytes(columns.size()));
        List<@Nullable Bytes> row = new ArrayList<>(columns.size());
        for (int i = 0; i < columns.size(); i++) {
            int bit = i + BITMAP_OFFSET;
            boolean isNull = (nullBitmap.getByte(nullBitmap.readerIndex() + bit / 8) >> bit % 8 & 1) == 1;
            row.add(
                    isNull
                            ? null
                            : Bytes.of(ColumnType.readBinary(
                                    payload, columns.get(i).type())));
        }
        return new BinaryRow(row);
    }

    @Override
    public void write(ByteBuf out) {
        out.writeByte(0);
        byte[] nullBitmap = new byte[bitmapBytes(values.size())];
        for (int i = 0; i < values.size(); i++) {
            if (values.get(i) == null) {
                int bit = i + BITMAP_OFFSET;
                nullBitmap[bit / 8] |= (byte) (1 << bit % 8);
            }
        }
        out.writeBytes(nullBitmap);
        for (Bytes value : values) {
            if (value != null) {
                value.write(out);
            }
        }
    }

    private static int bitmapBytes(int columns) {
        return (columns + 7 + BITMAP_OFFSET) / 8;
    }
}
