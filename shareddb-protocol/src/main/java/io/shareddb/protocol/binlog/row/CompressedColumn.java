package io.shareddb.protocol.binlog.row;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Decompresses the values of MariaDB's {@code COMPRESSED} columns.
 *
 * <pre>
 * empty:        no bytes
 * uncompressed: 00 | rest: value
 * compressed:   4 bits: method, 8 for zlib | 1 bit: zlib header omitted | 3 bits: size of the length in bytes
 *               length, big endian | compressed data
 * </pre>
 *
 * @see "MariaDB documentation: Storage-Engine Independent Column Compression"
 */
final class CompressedColumn {
    private static final int ZLIB = 8;

    /**
     * The limit for the total decompressed size of one row's values. It prevents an event of a few kilobytes from
     * filling the heap.
     */
    static final int MAX_INFLATED_BYTES = 4 << 20;

    private CompressedColumn() {}

    static ByteBuf read(ByteBuf stored) {
        if (!stored.isReadable()) {
            return stored;
        }
        int header = Fields.readInt1(stored);
        if (header == 0) {
            return stored;
        }
        if (header >> 4 != ZLIB) {
            throw new MalformedPacketException("compressed column with unknown method " + (header >> 4));
        }
        long length = 0;
        for (int i = 0; i < (header & 7); i++) {
            length = length << 8 | Fields.readInt1(stored);
        }
        if (length > MAX_INFLATED_BYTES) {
            throw new MalformedPacketException("compressed column of " + length + " bytes exceeds the size limit");
        }
        return inflate(stored, (int) length, (header & 8) != 0);
    }

    private static ByteBuf inflate(ByteBuf stored, int length, boolean headerless) {
        byte[] compressed = new byte[stored.readableBytes()];
        stored.readBytes(compressed);
        byte[] content = new byte[length];
        Inflater inflater = new Inflater(headerless);
        try {
            inflater.setInput(compressed);
            int offset = 0;
            while (offset < length) {
                int inflatedBytes = inflater.inflate(content, offset, length - offset);
                if (inflatedBytes == 0) {
                    throw new MalformedPacketException("compressed column ends early");
                }
                offset += inflatedBytes;
            }
            return Unpooled.wrappedBuffer(content);
        } catch (DataFormatException e) {
            throw new MalformedPacketException("compressed column: " + e.getMessage());
        } finally {
            inflater.end();
        }
    }
}
