package io.shareddb.protocol.wire;

import io.netty.buffer.ByteBuf;

/**
 * An algorithm for the bodies of compressed packets, see {@link CompressedPackets}. Event loop only.
 */
public interface Compression {
    /**
     * Appends {@code in}, compressed, to {@code out}; both stay the caller's. Reads all of {@code in}, unless it gives
     * up since the result would not be shorter.
     *
     * @return false if it gave up; what {@code out} holds then is of no use
     */
    boolean compress(ByteBuf in, ByteBuf out);

    /** Begins to decompress the body of one packet. The caller closes the result. */
    Decompressor decompressor();

    /** Decompresses one body in pieces, so that a few bytes of input cannot fill the memory. Event loop only. */
    interface Decompressor extends AutoCloseable {

        /**
         * Decompresses until {@code in} is empty, {@code out} is full or the body ends. Both buffers stay the caller's.
         * {@code out} is direct, and this method does not enlarge it.
         *
         * @return whether the body has ended
         * @throws MalformedPacketException if the input is not valid for the algorithm, or memory is short
         */
        boolean decompress(ByteBuf in, ByteBuf out);

        /** Frees native memory. The caller does this once. */
        @Override
        void close();
    }

    /** zlib's, which every server and client knows, at the level that costs least. */
    static Compression zlib() {
        return ZlibCompression.INSTANCE;
    }
}
