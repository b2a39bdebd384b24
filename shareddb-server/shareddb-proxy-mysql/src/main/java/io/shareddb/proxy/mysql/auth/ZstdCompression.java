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
 * The zstd {@link Compression} of MySQL. It needs native code, so it is not part of the codec, which depends only on
 * Netty and SLF4J. The native library is loaded when the first client requests zstd.
 *
 * @param level 1 to {@value #MAX_LEVEL}
 */
record ZstdCompression(int level) implements Compression {
    /**
     * Clients may request up to level 22, which costs the server hundreds of megabytes and gains little on packets of
     * this size.
     */
    private static final int MAX_LEVEL = 6;

    private static final ByteBuffer NO_INPUT = ByteBuffer.allocateDirect(1).limit(0);

    /** Returns a compression with the level that the client requested, capped at {@value #MAX_LEVEL}. */
    static ZstdCompression ofLevel(int requested) {
        return new ZstdCompression(Math.max(1, Math.min(MAX_LEVEL, requested)));
    }

    @Override
    public boolean compress(ByteBuf in, ByteBuf out) {
        int length = in.readableBytes();
        int bound = (int) Zstd.compressBound(length);
        out.ensureWritable(bound);
        ByteBuf source = toDirectBuffer(out.alloc(), in);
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

    /** Decompresses into {@code out}, which must be a direct buffer. Returns true at the end of the frame. */
    private static boolean decompress(ZstdDecompressCtx context, ByteBuf in, ByteBuf out) {
        ByteBuf source = toDirectBuffer(out.alloc(), in);
        try {
            ByteBuffer from = source.isReadable() ? source.nioBuffer().slice() : NO_INPUT.duplicate();
            ByteBuffer to =
                    out.nioBuffer(out.writerIndex(), out.writableBytes()).slice();
            boolean frameComplete = context.decompressDirectByteBufferStream(to, from);
            in.skipBytes(from.position());
            out.writerIndex(out.writerIndex() + to.position());
            return frameComplete;
        } catch (ZstdException e) {
            throw new MalformedPacketException("compressed packet is not valid zstd data: " + e.getMessage());
        } finally {
            source.release();
        }
    }

    /** Returns the bytes of {@code in} in one direct buffer, which the caller releases. */
    private static ByteBuf toDirectBuffer(ByteBufAllocator allocator, ByteBuf in) {
        if (in.isDirect() && in.nioBufferCount() == 1) {
            return in.retainedSlice();
        }
        return allocator.directBuffer(in.readableBytes()).writeBytes(in.duplicate());
    }
}
