package io.shareddb.proxy.mysql.auth;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.wire.Compression;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.util.concurrent.Semaphore;

/**
 * Charges packets that are being decompressed to the node's memory budget. Event loop only.
 *
 * @param memory the budget of all connections, with one permit per KB
 * @param stateKilobytes the memory for the algorithm's state and one decompressed chunk, regardless of the packet
 * @param hasWindow whether the sender chooses the algorithm's window size, so that the window may grow as large as the
 *     decompressed packet
 */
record BudgetedCompression(Compression algorithm, Semaphore memory, int stateKilobytes, boolean hasWindow)
        implements Compression {

    static BudgetedCompression zlib(Semaphore memory) {
        return new BudgetedCompression(Compression.zlib(), memory, 110, false);
    }

    static BudgetedCompression zstd(int level, Semaphore memory) {
        return new BudgetedCompression(ZstdCompression.ofLevel(level), memory, 470, true);
    }

    @Override
    public boolean compress(ByteBuf in, ByteBuf out) {
        return algorithm.compress(in, out);
    }

    @Override
    public Decompressor decompressor() {
        return new BudgetedDecompressor(algorithm.decompressor());
    }

    private final class BudgetedDecompressor implements Decompressor {
        private final Decompressor decompressor;
        private long windowBytes;
        private int permits;

        BudgetedDecompressor(Decompressor decompressor) {
            this.decompressor = decompressor;
        }

        @Override
        public boolean decompress(ByteBuf in, ByteBuf out) {
            int before = out.writerIndex();
            if (decompressor.decompress(in, out)) {
                return true; // A packet that arrives in one piece retains no memory.
            }
            windowBytes += hasWindow ? out.writerIndex() - before : 0;
            int missing = stateKilobytes + (int) (windowBytes >> 10) - permits;
            if (!memory.tryAcquire(missing)) {
                throw new MalformedPacketException("compressed packets in progress fill half of the operator's heap;"
                        + " try again, or give the node more memory");
            }
            permits += missing;
            return false;
        }

        @Override
        public void close() {
            decompressor.close();
            memory.release(permits);
        }
    }
}
