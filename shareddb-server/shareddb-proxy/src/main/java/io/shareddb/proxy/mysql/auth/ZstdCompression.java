package io.shareddb.proxy.mysql.auth;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.shareddb.protocol.wire.Compression;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.nio.ByteBuffer;

/**
 * MySQL's second {@link Compression}. Native code, and so no part of the codec, which needs Netty and SLF4J only. It is
 * loaded when the first client asks for it.
 *
 * @param level 1 to {@value #MAX_LEVEL}
 */
record ZstdCompression(int level) implements Compression {
    /**
     * Clients may ask for up to 22, which costs a server hundreds of megabytes and gains little in packets of this
     * size.
     */
    private static final int MAX_LEVEL = 6;

    private static final ByteBuffer NO_INPUT = ByteBuffer.allocateDirect(1).limit(0);

    /** Uses the level that the client asked for, up to {@value #MAX_LEVEL}. */
    static ZstdCompression ofLevel(int wanted) {
        return new ZstdCompression(Math.max(1, Math.min(MAX_LEVEL, wanted)));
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

    @Override
    public Decompressor decompressor() {
        ZstdDecompressCtx context = new ZstdDecompressCtx();
        return new Decompressor() {
            @Override
            public boolean decompress(ByteBuf in, ByteBuf out) {
                return ZstdCompression.decompress(context, in, out);
            }

            @Override
            public void close() {
                context.close();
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
            throw new MalformedPacketException("compressed packet is not valid zstd data: " + e.getMessage());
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
