package io.shareddb.protocol.binlog.row;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.shareddb.protocol.capability.CharacterSet;
import io.shareddb.protocol.capability.Collation;
import io.shareddb.protocol.packet.ColumnType;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes the column values in row events to the following Java types. Stateless.
 *
 * <pre>
 * integers, BIT, YEAR        Long, or BigInteger if out of range
 * FLOAT, DOUBLE              Float, Double
 * DECIMAL                    BigDecimal
 * text, ENUM, SET, JSON      String
 * DATE, TIME, DATETIME       String in the engine's format, for example 2026-12-19 09:12:44.25 or 0000-00-00
 * TIMESTAMP                  String in the same format, in UTC
 * binary, GEOMETRY, VECTOR   Bytes
 * </pre>
 */
public final class RowValue {
    /** The placeholder for a value that the binlog omits because the row image is not full. */
    public static final Object ABSENT = new Object() {
        @Override
        public String toString() {
            return "ABSENT";
        }
    };

    private RowValue() {}

    /** Reads a non-NULL value and advances the reader index past it. */
    static Object read(ByteBuf row, RowColumn column) {
        int meta = column.meta();
        return switch (column.type()) {
            case ColumnType.TINY -> readInteger(row, 1, column.unsigned());
            case ColumnType.SHORT -> readInteger(row, 2, column.unsigned());
            case ColumnType.INT24 -> readInteger(row, 3, column.unsigned());
            case ColumnType.LONG -> readInteger(row, 4, column.unsigned());
            case ColumnType.LONGLONG -> readInteger(row, 8, column.unsigned());
            case ColumnType.FLOAT -> Float.intBitsToFloat((int) Fields.readInt4(row));
            case ColumnType.DOUBLE -> Double.longBitsToDouble(Fields.readInt8(row));
            case ColumnType.NEWDECIMAL -> DecimalValue.read(row, meta & 0xff, meta >> 8);
            case ColumnType.BIT -> readBits(row, (meta >> 8) + ((meta & 0xff) > 0 ? 1 : 0));
            case ColumnType.YEAR -> decodeYear(Fields.readInt1(row));
            case ColumnType.DATE -> TemporalValue.date(row);
            case ColumnType.TIME -> TemporalValue.legacyTime(row);
            case ColumnType.DATETIME -> TemporalValue.legacyDatetime(row);
            case ColumnType.TIMESTAMP -> TemporalValue.legacyTimestamp(row);
            case RowColumn.TIME2 -> TemporalValue.time(row, meta);
            case RowColumn.DATETIME2 -> TemporalValue.datetime(row, meta);
            case RowColumn.TIMESTAMP2 -> TemporalValue.timestamp(row, meta);
            case ColumnType.ENUM -> decodeEnum(column, readUnsigned(row, meta));
            case ColumnType.SET -> decodeSet(column, readUnsigned(row, meta));
            case ColumnType.STRING ->
                padBinary(decodeText(Fields.readSlice(row, readUnsigned(row, meta > 255 ? 2 : 1)), column), meta);
            case ColumnType.VARCHAR, ColumnType.VAR_STRING ->
                decodeText(Fields.readSlice(row, readUnsigned(row, meta > 255 ? 2 : 1)), column);
            case ColumnType.BLOB -> decodeText(Fields.readSlice(row, readUnsigned(row, meta)), column);
            case RowColumn.VARCHAR_COMPRESSED ->
                decodeText(CompressedColumn.read(Fields.readSlice(row, readUnsigned(row, meta > 255 ? 2 : 1))), column);
            case RowColumn.BLOB_COMPRESSED ->
                decodeText(CompressedColumn.read(Fields.readSlice(row, readUnsigned(row, meta))), column);
            case ColumnType.JSON -> BinaryJson.toText(Fields.readSlice(row, readUnsigned(row, meta)));
            case ColumnType.GEOMETRY, ColumnType.VECTOR -> Fields.readBytes(row, readUnsigned(row, meta));
            default ->
                throw new MalformedPacketException(
                        "column " + column.name() + " has the unsupported type " + column.type());
        };
    }

    /** Skips a non-NULL value, which is cheaper than reading it. */
    static void skip(ByteBuf row, RowColumn column) {
        int meta = column.meta();
        switch (column.type()) {
            case ColumnType.LONG -> Fields.skip(row, 4);
            case ColumnType.LONGLONG -> Fields.skip(row, 8);
            case ColumnType.NEWDECIMAL -> Fields.skip(row, DecimalValue.size(meta & 0xff, meta >> 8));
            case ColumnType.DATE -> Fields.skip(row, 3);
            case RowColumn.TIME2 -> Fields.skip(row, 3L + (meta + 1) / 2);
            case RowColumn.TIMESTAMP2 -> Fields.skip(row, 4L + (meta + 1) / 2);
            case RowColumn.DATETIME2 -> Fields.skip(row, 5L + (meta + 1) / 2);
            case ColumnType.STRING, ColumnType.VARCHAR, ColumnType.VAR_STRING, RowColumn.VARCHAR_COMPRESSED ->
                Fields.skip(row, readUnsigned(row, meta > 255 ? 2 : 1));
            case ColumnType.BLOB, RowColumn.BLOB_COMPRESSED, ColumnType.JSON, ColumnType.GEOMETRY, ColumnType.VECTOR ->
                Fields.skip(row, readUnsigned(row, meta));
            default -> read(row, column);
        }
    }

    private static Object readInteger(ByteBuf row, int bytes, boolean unsigned) {
        long value = readUnsigned(row, bytes);
        if (!unsigned) {
            int unusedBits = 64 - 8 * bytes;
            return value << unusedBits >> unusedBits;
        }
        return bytes == 8 && value < 0 ? new BigInteger(Long.toUnsignedString(value)) : (Object) value;
    }

    /** Reads a little-endian unsigned integer. */
    private static long readUnsigned(ByteBuf row, int bytes) {
        Fields.require(row, bytes);
        long value = 0;
        for (int i = 0; i < bytes; i++) {
            value |= (long) row.readUnsignedByte() << (8 * i);
        }
        return value;
    }

    /** Reads a big-endian {@code BIT} value. */
    private static Object readBits(ByteBuf row, int bytes) {
        byte[] content = Fields.readBytes(row, bytes).toByteArray();
        BigInteger value = new BigInteger(1, content);
        return value.bitLength() < 64 ? (Object) value.longValue() : value;
    }

    private static Object decodeYear(int value) {
        return value == 0 ? 0L : 1900L + value;
    }

    private static Object decodeText(ByteBuf content, RowColumn column) {
        return column.collation() == Collation.BINARY
                ? Bytes.of(content)
                : CharacterSet.ofCollation(column.collation()).decode(ByteBufUtil.getBytes(content));
    }

    /** Restores the trailing zero bytes of a {@code BINARY} value, which binlogs omit. */
    private static Object padBinary(Object value, int length) {
        return value instanceof Bytes bytes && bytes.length() < length
                ? bytes.concat(Bytes.of(new byte[length - bytes.length()]))
                : value;
    }

    /** Returns the {@code ENUM} member with the given number. Engines store 0 for an invalid value. */
    private static Object decodeEnum(RowColumn column, long number) {
        if (number == 0) {
            return "";
        }
        return number > 0 && number <= column.members().size()
                ? column.members().get((int) number - 1)
                : (Object) number;
    }

    private static Object decodeSet(RowColumn column, long bits) {
        if (column.members().isEmpty()) {
            return bits;
        }
        List<String> selected = new ArrayList<>();
        for (int i = 0; i < column.members().size(); i++) {
            if ((bits & 1L << i) != 0) {
                selected.add(column.members().get(i));
            }
        }
        return String.join(",", selected);
    }
}
