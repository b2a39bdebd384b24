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
 * @see
 *     <a href="https://mariadb.com/docs/server/ha-and-performance/optimization-and-tuning/optimization-and-tuning-compression/storage-engine-independent-column-compression">manual</a>
 */
final class CompressedColumn {
    private static final int ZLIB = 8;

    /**
     * The limit for the total decompressed size of one row's values. It prevents an event of a few kilobytes from
     * filling the heap.
     */
    static final int LONGEST = 4 << 20;

    private CompressedColumn() {}

    static ByteBuf read(ByteBuf stored) {
        if (!stored.isReadable()) {
            return stored;
        }
        int head = Fields.readInt1(stored);
        if (head == 0) {
            return stored;
        }
        if (head >> 4 != ZLIB) {
            throw new MalformedPacketException("compressed column with method " + (head >> 4));
        }
        long length = 0;
        for (int i = 0; i < (head & 7); i++) {
            length = length << 8 | Fields.readInt1(stored);
        }
        if (length > LONGEST) {
            throw new MalformedPacketException("compressed column of " + length + " bytes");
        }
        return inflate(stored, (int) length, (head & 8) != 0);
    }

    private static ByteBuf inflate(ByteBuf stored, int length, boolean bare) {
        byte[] compressed = new byte[stored.readableBytes()];
        stored.readBytes(compressed);
        byte[] content = new byte[length];
        Inflater inflater = new Inflater(bare);
        try {
            inflater.setInput(compressed);
            int done = 0;
            while (done < length) {
                int more = inflater.inflate(content, done, length - done);
                if (more == 0) {
                    throw new MalformedPacketException("compressed column ends early");
                }
                done += more;
            }
            return Unpooled.wrappedBuffer(content);
        } catch (DataFormatException e) {
            throw new MalformedPacketException("compressed column: " + e.getMessage());
        } finally {
            inflater.end();
        }
    }
}
