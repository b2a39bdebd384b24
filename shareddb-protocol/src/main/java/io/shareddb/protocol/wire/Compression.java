package io.shareddb.protocol.wire;

import io.netty.buffer.ByteBuf;

/**
 * An algorithm for the bodies of compressed packets, see {@link CompressedPackets}. Event loop only.
 */
public interface Compression {
    /**
     * Compresses {@code in} and appends the result to {@code out}. Consumes all of {@code in}, unless the method aborts
     * because the result would not be shorter. The caller retains ownership of both buffers.
     *
     * @return false if compression was aborted, in which case the content of {@code out} is undefined
     */
    boolean compress(ByteBuf in, ByteBuf out);

    /** Returns a decompressor for the body of one packet. The caller must close it. */
    Decompressor decompressor();

    /** Decompresses one body in chunks, so that a few bytes of input cannot exhaust the memory. Event loop only. */
    interface Decompressor extends AutoCloseable {

        /**
         * Decompresses until {@code in} is empty, {@code out} is full or the body is complete. The caller retains
         * ownership of both buffers. {@code out} is a direct buffer, which this method does not enlarge.
         *
         * @return whether the body is complete
         * @throws MalformedPacketException if the input is invalid for the algorithm, or if memory is insufficient
         */
        boolean decompress(ByteBuf in, ByteBuf out);

        /** Frees native memory. Call this exactly once. */
        @Override
        void close();
    }

    /** Returns zlib compression at its fastest level. Every server and client supports zlib. */
    static Compression zlib() {
        return ZlibCompression.INSTANCE;
    }
}
