package io.shareddb.engine.history.search;

import io.shareddb.engine.history.changes.TransactionOverview;
import io.shareddb.engine.history.changes.TransactionOverview.TableCounts;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * The index of a range of consecutive transactions, stored in an immutable file {@code FIRST-LAST.block}. Thread-safe.
 *
 * <pre>
 * int version | int number of postings | postings, ascending: long (term &lt;&lt; 15 | seq - first)
 * int number of overviews | overviews of large transactions | int CRC32C of all preceding bytes
 * </pre>
 */
final class IndexBlock {
    private static final int VERSION = 1;
    private static final int OFFSET_BITS = 15;
    private static final int HEADER_BYTES = 8;
    private static final int READ_AHEAD_POSTINGS = 512;
    private static final Pattern FILE_NAME = Pattern.compile("(\\d{1,18})-(\\d{1,18})\\.block");

    private final Path file;
    private final long firstSeq;
    private final long lastSeq;
    private volatile boolean verified;

    private IndexBlock(Path file, long firstSeq, long lastSeq) {
        this.file = file;
        this.firstSeq = firstSeq;
        this.lastSeq = lastSeq;
    }

    /**
     * Returns the block stored in {@code file}, or empty if the file name is not that of a block. The file is not read
     * yet.
     */
    static Optional<IndexBlock> of(Path file) {
        Matcher name = FILE_NAME.matcher(file.getFileName().toString());
        return name.matches()
                ? Optional.of(new IndexBlock(file, Long.parseLong(name.group(1)), Long.parseLong(name.group(2))))
                : Optional.empty();
    }

    static long posting(long term, long offset) {
        return term << OFFSET_BITS | offset;
    }

    /** Writes a block without syncing it. A torn file fails its checksum and is rebuilt. */
    static IndexBlock write(
            Path directory, long firstSeq, long lastSeq, long[] postings, List<TransactionOverview> overviews)
            throws IOException {
        IndexBlock block = new IndexBlock(directory.resolve(firstSeq + "-" + lastSeq + ".block"), firstSeq, lastSeq);
        CRC32C checksum = new CRC32C();
        try (DataOutputStream out = new DataOutputStream(
                new BufferedOutputStream(new CheckedOutputStream(Files.newOutputStream(block.file), checksum)))) {
            out.writeInt(VERSION);
            out.writeInt(postings.length);
            for (long posting : postings) {
                out.writeLong(posting);
            }
            out.writeInt(overviews.size());
            for (TransactionOverview overview : overviews) {
                writeOverview(out, overview);
            }
            out.flush();
            out.writeInt((int) checksum.getValue());
        }
        return block;
    }

    long firstSeq() {
        return firstSeq;
    }

    long lastSeq() {
        return lastSeq;
    }

    Path file() {
        return file;
    }

    /** Returns the transactions that have any of {@code terms}, as offsets from {@link #firstSeq}. */
    BitSet find(List<Long> terms) throws IOException {
        verify();
        BitSet found = new BitSet();
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            int count = read(in, Integer.BYTES, Integer.BYTES).getInt();
            for (long term : terms) {
                find(in, count, term, found);
            }
        }
        return found;
    }

    private static void find(RandomAccessFile in, int count, long term, BitSet found) throws IOException {
        long firstPostingOfTerm = posting(term, 0);
        int low = 0;
        for (int high = count; high - low > READ_AHEAD_POSTINGS; ) {
            int middle = (low + high) >>> 1;
            if (readPostings(in, middle, 1).getLong() < firstPostingOfTerm) {
                low = middle;
            } else {
                high = middle;
            }
        }
        for (; low < count; low += READ_AHEAD_POSTINGS) {
            ByteBuffer batch = readPostings(in, low, Math.min(READ_AHEAD_POSTINGS, count - low));
            while (batch.hasRemaining()) {
                long offset = batch.getLong() - firstPostingOfTerm;
                if (offset >= 1 << OFFSET_BITS) {
                    return;
                }
                if (offset >= 0) {
                    found.set((int) offset);
                }
            }
        }
    }

    private static ByteBuffer readPostings(RandomAccessFile in, long from, int count) throws IOException {
        return read(in, HEADER_BYTES + from * Long.BYTES, count * Long.BYTES);
    }

    private static ByteBuffer read(RandomAccessFile in, long position, int length) throws IOException {
        byte[] bytes = new byte[length];
        in.seek(position);
        in.readFully(bytes);
        return ByteBuffer.wrap(bytes);
    }

    /** Returns the overviews of the large transactions in this block, keyed by sequence number. */
    Map<Long, TransactionOverview> overviews() throws IOException {
        verify();
        Map<Long, TransactionOverview> overviewsBySeq = new HashMap<>();
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            in.skipNBytes(Integer.BYTES);
            in.skipNBytes((long) in.readInt() * Long.BYTES);
            for (int remaining = in.readInt(); remaining > 0; remaining--) {
                TransactionOverview overview = readOverview(in);
                overviewsBySeq.put(overview.seq(), overview);
            }
        }
        return overviewsBySeq;
    }

    private void verify() throws IOException {
        if (verified) {
            return;
        }
        CRC32C checksum = new CRC32C();
        try (DataInputStream in = new DataInputStream(
                new CheckedInputStream(new BufferedInputStream(Files.newInputStream(file)), checksum))) {
            int version = in.readInt();
            in.skipNBytes(Files.size(file) - 2 * Integer.BYTES);
            if (version != VERSION || (int) checksum.getValue() != in.readInt()) {
                throw new IOException("wrong version or checksum");
            }
        }
        verified = true;
    }

    private static void writeOverview(DataOutput out, TransactionOverview overview) throws IOException {
        out.writeLong(overview.seq());
        out.writeInt(overview.tables().size());
        for (TableCounts table : overview.tables()) {
            out.writeUTF(table.name());
            out.writeLong(table.inserted());
            out.writeLong(table.updated());
            out.writeLong(table.deleted());
        }
        out.writeLong(overview.timestampMillis());
        out.writeUTF(overview.transactionId());
        out.writeLong(overview.bytes());
        out.writeBoolean(overview.complete());
    }

    private static TransactionOverview readOverview(DataInput in) throws IOException {
        long seq = in.readLong();
        List<TableCounts> tables = new ArrayList<>();
        for (int remaining = in.readInt(); remaining > 0; remaining--) {
            tables.add(new TableCounts(in.readUTF(), in.readLong(), in.readLong(), in.readLong()));
        }
        return new TransactionOverview(
                seq, in.readLong(), in.readUTF(), in.readLong(), tables, List.of(), in.readBoolean());
    }
}
