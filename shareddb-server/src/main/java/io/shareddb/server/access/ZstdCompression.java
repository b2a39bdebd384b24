package io.shareddb.server.access;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.shareddb.protocol.wire.Compression;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;

/**
 * MySQL's second {@link Compression}. Native code, and so no part of the codec, which needs Netty and SLF4J only. It is
 * loaded when the first client asks for it.
 *
 * @param level 1 to {@value #MAX_LEVEL}
 * @param memory has a permit for each KB of native memory that all connections may use for decompression
 */
record ZstdCompression(int level, Semaphore memory) implements Compression {
    /**
     * Clients may ask for up to 22, which costs a server hundreds of megabytes and gains little in packets of this
     * size.
     */
    private static final int MAX_LEVEL = 6;

    /** The native state of a decompressor, without its window. */
    private static final int CONTEXT_KB = 400;

    private static final ByteBuffer NO_INPUT = ByteBuffer.allocateDirect(1).limit(0);

    /** Uses the level that the client asked for, up to {@value #MAX_LEVEL}. */
    static ZstdCompression ofLevel(int wanted, Semaphore memory) {
        return new ZstdCompression(Math.max(1, Math.min(MAX_LEVEL, wanted)), memory);
    }

    @Override
    public boolean compress(ByteBuf in, ByteBuf out) {
        int length = in.readableBytes();
        int bound = (int) Zstd.compressBound(length);
        out.ensureWritable(bound);
        ByteBuf source = direct(out.alloc(), in);
        ByteBuf target = out.alloc().directBuffer(bound);
        try {
            ByteBuffer from = source.nioBuffer();
            ByteBuffer to = target.nioBuffer(0, bound);
            long count = Zstd.compressDirectByteBuffer(to, 0, bound, from, 0, length, level);
            if (Zstd.isError(count) || count >= length) {
                return false;
            }
            out.writeBytes(target.writerIndex((int) count));
            in.skipBytes(length);
            return true;
        } finally {
            source.release();
            target.release();
        }
    }

    /** The sender chooses the size of the window, which can hold the whole packet. */
    @Override
    public Decompressor decompressor(int bytes) {
        int permits = CONTEXT_KB + (bytes >> 10);
        ZstdDecompressCtx context = new ZstdDecompressCtx();
        if (!memory.tryAcquire(permits)) {
            context.close();
            throw new MalformedPacketException("zstd packets in progress have reached the node's limit, which is the"
                    + " size of its heap; try again, use zlib, or give the node more memory");
        }
        return new Decompressor() {
            @Override
            public boolean decompress(ByteBuf in, ByteBuf out) {
                return ZstdCompression.decompress(context, in, out);
            }

            @Override
            public void close() {
                context.close();
                memory.release(permits);
            }
        };
    }

    /** {@code out} must be direct. */
    private static boolean decompress(ZstdDecompressCtx context, ByteBuf in, ByteBuf out) {
        ByteBuf source = direct(out.alloc(), in);
        try {
            ByteBuffer from = source.isReadable() ? source.nioBuffer().slice() : NO_INPUT.duplicate();
            ByteBuffer to =
                    out.nioBuffer(out.writerIndex(), out.writableBytes()).slice();
            boolean ended = context.decompressDirectByteBufferStream(to, from);
            in.skipBytes(from.position());
            out.writerIndex(out.writerIndex() + to.position());
            return ended;
        } catch (ZstdException e) {
            throw new MalformedPacketException("compressed packet is not zstd's: " + e.getMessage());
        } finally {
            source.release();
        }
    }

    /** The bytes of {@code in} in one direct buffer, the caller's. */
    private static ByteBuf direct(ByteBufAllocator allocator, ByteBuf in) {
        if (in.isDirect() && in.nioBufferCount() == 1) {
            return in.retainedSlice();
        }
        return allocator.directBuffer(in.readableBytes()).writeBytes(in.duplicate());
    }
}
