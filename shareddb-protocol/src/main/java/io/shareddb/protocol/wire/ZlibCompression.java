package io.shareddb.protocol.wire;

import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.FastThreadLocal;
import java.nio.ByteBuffer;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * Implements {@link Compression} with the JDK's zlib. A deflater uses about 300 KB, so the connections of an event loop
 * share one.
 */
final class ZlibCompression implements Compression {
    static final Compression INSTANCE = new ZlibCompression();
    private static final int CHUNK_BYTES = 64 * 1024;
    private static final int OVERHEAD_BYTES = 16;

    private final FastThreadLocal<Deflater> deflaters = new FastThreadLocal<>() {
        @Override
        protected Deflater initialValue() {
            return new Deflater(Deflater.BEST_SPEED);
        }

        @Override
        protected void onRemoval(Deflater deflater) {
            deflater.end();
        }
    };

    private ZlibCompression() {}

    @Override
    public boolean compress(ByteBuf in, ByteBuf out) {
        int maxOutputBytes = in.readableBytes() - 1;
        int start = out.writerIndex();
        Deflater deflater = deflaters.get();
        try {
            for (ByteBuffer part : in.nioBuffers()) {
                deflater.setInput(part);
                while (!deflater.needsInput()) {
                    deflate(deflater, out, maxOutputBytes);
                    if (out.writerIndex() - start > maxOutputBytes) {
                        return false;
                    }
                }
            }
            deflater.finish();
            while (!deflater.finished()) {
                deflate(deflater, out, maxOutputBytes);
            }
            in.skipBytes(in.readableBytes());
            return out.writerIndex() - start <= maxOutputBytes;
        } finally {
            deflater.reset();
        }
    }

    private static void deflate(Deflater deflater, ByteBuf out, int maxOutputBytes) {
        out.ensureWritable(Math.min(CHUNK_BYTES, maxOutputBytes + OVERHEAD_BYTES));
        int count = deflater.deflate(out.nioBuffer(out.writerIndex(), out.writableBytes()));
        out.writerIndex(out.writerIndex() + count);
    }

    @Override
    public Decompressor decompressor() {
        return new ZlibDecompressor();
    }

    /** Holds about 40 KB of native memory. */
    private static final class ZlibDecompressor implements Decompressor {
        private final Inflater inflater = new Inflater();

        @Override
        public boolean decompress(ByteBuf in, ByteBuf out) {
            ByteBuffer source = in.nioBuffer();
            int start = source.position();
            inflater.setInput(source);
            try {
                int count = inflater.inflate(out.nioBuffer(out.writerIndex(), out.writableBytes()));
                out.writerIndex(out.writerIndex() + count);
            } catch (DataFormatException e) {
                throw new MalformedPacketException("compressed packet is not valid zlib data: " + e.getMessage());
            }
            if (inflater.needsDictionary()) {
                throw new MalformedPacketException("compressed packet needs a zlib dictionary");
            }
            in.skipBytes(source.position() - start);
            return inflater.finished();
        }

        @Override
        public void close() {
            inflater.end();
        }
    }
}
