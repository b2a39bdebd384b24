package io.shareddb.engine.mysql.flavor.mariadb;

import io.shareddb.engine.EngineException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Unrolls the circular redo log of a running MariaDB 10.8 or newer into one long log, from its current checkpoint. Not
 * thread-safe. The format is that of {@code log0recv.cc}, and its integers are big endian:
 *
 * <pre>
 * 0           u32 format | u32 | u64 LSN at the start of the first lap | ... | at 508: u32 CRC-32C
 * 4096, 8192  u64 LSN of a checkpoint | ...
 * 12288       a ring of mini-transactions: records | u8 1 in even laps and 0 in odd ones | u32 CRC-32C of the records
 * </pre>
 */
final class RedoLogCopy implements Closeable {
    static final String FILE = "ib_logfile0";

    private static final int PLAIN_FORMAT = 0x50687973;
    private static final int FIRST_LSN_OFFSET = 8;
    private static final int CHECKSUM_OFFSET = 508;
    private static final int BLOCK_BYTES = 4096;
    private static final int HEADER_BYTES = 3 * BLOCK_BYTES;

    private final Path source;
    private final DataOutputStream out;
    private final CRC32C crc = new CRC32C();
    private final long firstLsn;
    private final long capacity;
    private long lsn;

    RedoLogCopy(Path source, Path target) throws IOException {
        this.source = source;
        ByteBuffer header;
        try (InputStream in = openAt(0)) {
            header = ByteBuffer.wrap(in.readNBytes(HEADER_BYTES));
        }
        if (header.getInt(0) != PLAIN_FORMAT) {
            throw new EngineException("the engine's redo log is encrypted or has an unknown format");
        }
        firstLsn = header.getLong(FIRST_LSN_OFFSET);
        capacity = Files.size(source) - HEADER_BYTES;
        lsn = Math.max(header.getLong(BLOCK_BYTES), header.getLong(2 * BLOCK_BYTES));
        int padding = (int) ((lsn - firstLsn) % BLOCK_BYTES);
        crc.update(header.putLong(FIRST_LSN_OFFSET, lsn - padding).array(), 0, CHECKSUM_OFFSET);
        out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(target)));
        out.write(header.putInt(CHECKSUM_OFFSET, (int) crc.getValue()).array());
        out.write(new byte[padding]);
    }

    /** Copies the log up to {@code endLsn}, which the engine must have written. Fails if a part is overwritten. */
    void copyUpTo(long endLsn) throws IOException {
        requireIntact(endLsn - lsn < capacity);
        try (InputStream thisLap = openAt(HEADER_BYTES + (lsn - firstLsn) % capacity);
                InputStream nextLap = openAt(HEADER_BYTES)) {
            var in = new DataInputStream(new BufferedInputStream(new SequenceInputStream(thisLap, nextLap)));
            while (lsn < endLsn) {
                crc.reset();
                for (int length = peekRecordLength(in); length > 0; length = peekRecordLength(in)) {
                    byte[] record = in.readNBytes(length);
                    crc.update(record);
                    out.write(record);
                    lsn += length;
                }
                requireIntact(in.read() != (lsn - firstLsn) / capacity % 2 && in.readInt() == (int) crc.getValue());
                out.write(1);
                out.writeInt((int) crc.getValue());
                lsn += 1 + Integer.BYTES;
            }
        }
    }

    /** Returns 0 after the last record. A length follows the type in four bits, or else in one to three bytes. */
    private static int peekRecordLength(DataInputStream in) throws IOException {
        in.mark(Integer.BYTES);
        int type = in.readUnsignedByte();
        int first = in.readUnsignedByte();
        int rest = in.readUnsignedShort();
        in.reset();
        if (type <= 1) {
            return 0;
        } else if ((type & 0xf) != 0) {
            return 1 + (type & 0xf);
        } else if (first < 0x80) {
            return 16 + first;
        }
        return 16 + (first < 0xc0 ? 0x80 + ((first & 0x3f) << 8 | rest >> 8) : 0x4080 + ((first & 0x1f) << 16 | rest));
    }

    private InputStream openAt(long offset) throws IOException {
        InputStream in = Files.newInputStream(source);
        in.skipNBytes(offset);
        return in;
    }

    private static void requireIntact(boolean intact) {
        if (!intact) {
            throw new EngineException("the engine overwrote its redo log during the copy; raise innodb_log_file_size");
        }
    }

    /** Ends the log with free blocks, into which the recovery writes until it replaces the file. */
    @Override
    public void close() throws IOException {
        try (out) {
            byte[] zeros = new byte[BLOCK_BYTES];
            out.write(zeros, 0, Math.floorMod(firstLsn - lsn, BLOCK_BYTES));
            for (long bytes = 0; bytes < capacity; bytes += BLOCK_BYTES) {
                out.write(zeros);
            }
        }
    }
}
