package io.shareddb.protocol.packet;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.capability.Collation;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.protocol.wire.Payload;
import org.jspecify.annotations.Nullable;

/**
 * Describes a column of a result set or a parameter of a prepared statement.
 *
 * <pre>
 * length-encoded strings: "def" | schema | table | original table | name | original name
 * with MARIADB_EXTENDED_METADATA: length-encoded string: entries of int&lt;1&gt; kind, length-encoded string
 * int&lt;1&gt; 12 | int&lt;2&gt; collation | int&lt;4&gt; length | int&lt;1&gt; type
 * int&lt;2&gt; flags | int&lt;1&gt; decimals | 2 zero bytes
 * </pre>
 *
 * <p>In a response to COM_FIELD_LIST a default value follows, which is not read.
 *
 * @param extended MariaDB's extended metadata, undecoded; {@code null} if the connection does not use it
 * @param collation the collation id, see {@link Collation}
 * @param length the maximum length of a value in bytes, 32 bits
 * @param type the type code, see {@link ColumnType}
 * @param flags 16 bits: 1 NOT NULL, 2 primary key, 32 unsigned, 128 binary and so on
 * @param decimals the number of fractional digits of numbers and times; 31 if unknown
 * @see "MySQL source documentation: Column Definition"
 */
public record ColumnDefinition(
        String schema,
        String table,
        String originalTable,
        String name,
        String originalName,
        @Nullable Bytes extended,
        int collation,
        long length,
        int type,
        int flags,
        int decimals)
        implements Payload {
    private static final int FIXED_BYTES = 12;
    private static final String CATALOG = "def";
    private static final int DEFAULT_LENGTH = 1024;
    private static final int UNKNOWN_DECIMALS = 31;

    /** Returns the definition of a computed text column. */
    public static ColumnDefinition text(String name) {
        return new ColumnDefinition(
                "",
                "",
                "",
                name,
                "",
                null,
                Collation.UTF8MB4_GENERAL_CI,
                DEFAULT_LENGTH,
                ColumnType.VAR_STRING,
                0,
                UNKNOWN_DECIMALS);
    }

    /** Returns the definition of a computed column of signed 64-bit integers. */
    public static ColumnDefinition number(String name) {
        int binaryFlag = 128;
        return new ColumnDefinition(
                "", "", "", name, "", null, Collation.BINARY, 21, ColumnType.LONGLONG, binaryFlag, 0);
    }

    /**
     * Decodes {@code payload} for a connection with {@code capabilities}. The caller retains ownership of the buffer.
     */
    public static ColumnDefinition read(ByteBuf payload, Capabilities capabilities) {
        Fields.readLengthEncodedSlice(payload); // Skip the catalog, which is constant.
        String schema = Fields.readLengthEncodedString(payload);
        String table = Fields.readLengthEncodedString(payload);
        String originalTable = Fields.readLengthEncodedString(payload);
        String name = Fields.readLengthEncodedString(payload);
        String originalName = Fields.readLengthEncodedString(payload);
        Bytes extended =
                capabilities.has(Capability.MARIADB_EXTENDED_METADATA) ? Fields.readLengthEncodedBytes(payload) : null;
        long fixedBytes = Fields.readLengthEncodedInt(payload);
        if (fixedBytes != FIXED_BYTES) {
            throw new MalformedPacketException(
                    "column definition with " + fixedBytes + " bytes of fixed fields (expected: " + FIXED_BYTES + ")");
        }
        ColumnDefinition column = new ColumnDefinition(
                schema,
                table,
                originalTable,
                name,
                originalName,
                extended,
                Fields.readInt2(payload),
                Fields.readInt4(payload),
                Fields.readInt1(payload),
                Fields.readInt2(payload),
                Fields.readInt1(payload));
        Fields.skip(payload, 2);
        return column;
    }

    /**
     * Adapts this definition to a connection with {@code capabilities}. Adds empty extended metadata if the connection
     * requires the field, and removes the metadata if the connection does not support it.
     */
    public ColumnDefinition forCapabilities(Capabilities capabilities) {
        boolean needsExtendedMetadata = capabilities.has(Capability.MARIADB_EXTENDED_METADATA);
        if (needsExtendedMetadata == (extended != null)) {
            return this;
        }
        return new ColumnDefinition(
                schema,
                table,
                originalTable,
                name,
                originalName,
                needsExtendedMetadata ? Bytes.EMPTY : null,
                collation,
                length,
                type,
                flags,
                decimals);
    }

    @Override
    public void write(ByteBuf out) {
        Fields.writeLengthEncodedString(out, CATALOG);
        Fields.writeLengthEncodedString(out, schema);
        Fields.writeLengthEncodedString(out, table);
        Fields.writeLengthEncodedString(out, originalTable);
        Fields.writeLengthEncodedString(out, name);
        Fields.writeLengthEncodedString(out, originalName);
        if (extended != null) {
            Fields.writeLengthEncodedBytes(out, extended);
        }
        out.writeByte(FIXED_BYTES)
                .writeShortLE(collation)
                .writeIntLE((int) length)
                .writeByte(type);
        out.writeShortLE(flags).writeByte(decimals).writeZero(2);
    }
}
