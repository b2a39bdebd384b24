package io.shareddb.engine.history.origin;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * Reads and writes a file of origins. The file consists of frames, which are appended and never synced. Its content
 * ends at the first damaged frame. Stateless.
 *
 * <pre>
 * frame:  int length | int CRC32C | groups
 * group:  UTF account, address, program | byte n | n UTF statements | short m | m short (seq - base)
 * </pre>
 */
final class OriginFile {
    /** The number of sequence numbers that one file covers. */
    static final int SEQS_PER_FILE = 1 << 14;

    private static final int HEADER_BYTES = 8;
    private static final int TARGET_FRAME_BYTES = 64 << 10;
    private static final int MAX_FRAME_BYTES = 1 << 20;

    private OriginFile() {}

    /** Returns the lowest sequence number of the file that contains {@code seq}. */
    static long baseSeq(long seq) {
        return seq - seq % SEQS_PER_FILE;
    }

    /**
     * Truncates the file to {@code intactBytes} and appends {@code groups}.
     *
     * @return the new length in bytes
     */
    static long append(Path file, long intactBytes, Map<Origin, List<Long>> groups) throws IOException {
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.setLength(intactBytes);
            out.seek(intactBytes);
            Iterator<Map.Entry<Origin, List<Long>>> iterator = groups.entrySet().iterator();
            while (iterator.hasNext()) {
                ByteArrayOutputStream frame = new ByteArrayOutputStream();
                while (iterator.hasNext() && frame.size() < TARGET_FRAME_BYTES) {
                    Map.Entry<Origin, List<Long>> group = iterator.next();
                    writeGroup(new DataOutputStream(frame), group.getKey(), group.getValue());
                }
                byte[] body = frame.toByteArray();
                out.write(ByteBuffer.allocate(HEADER_BYTES + body.length)
                        .putInt(body.length)
                        .putInt(checksum(body))
                        .put(body)
                        .array());
            }
            return out.getFilePointer();
        }
    }

    private static void writeGroup(DataOutput out, Origin origin, List<Long> seqs) throws IOException {
        out.writeUTF(origin.account());
        out.writeUTF(origin.address());
        out.writeUTF(origin.program());
        out.writeByte(origin.statements().size());
        for (String statement : origin.statements()) {
            out.writeUTF(statement);
        }
        out.writeShort(seqs.size());
        for (long seq : seqs) {
            out.writeShort((int) (seq % SEQS_PER_FILE));
        }
    }

    /**
     * Passes each transaction whose origin matches {@code filter} to {@code consumer}, in no particular order.
     *
     * @return the length of the intact part of the file, in bytes
     */
    static long read(Path file, long base, Predicate<Origin> filter, BiConsumer<Long, Origin> consumer)
            throws IOException {
        long intactBytes = 0;
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            for (int length = in.readInt(); length > 0 && length <= MAX_FRAME_BYTES; length = in.readInt()) {
                int expectedChecksum = in.readInt();
                byte[] body = in.readNBytes(length);
                if (body.length < length || checksum(body) != expectedChecksum) {
                    break;
                }
                DataInputStream groups = new DataInputStream(new ByteArrayInputStream(body));
                while (groups.available() > 0) {
                    readGroup(groups, base, filter, consumer);
                }
                intactBytes += HEADER_BYTES + length;
            }
            return intactBytes;
        } catch (EOFException | NoSuchFileException end) {
            return intactBytes;
        }
    }

    private static void readGroup(
            DataInputStream in, long base, Predicate<Origin> filter, BiConsumer<Long, Origin> consumer)
            throws IOException {
        String account = in.readUTF();
        String address = in.readUTF();
        String program = in.readUTF();
        List<String> statements = new ArrayList<>();
        for (int remaining = in.readUnsignedByte(); remaining > 0; remaining--) {
            statements.add(in.readUTF());
        }
        Origin origin = new Origin(account, address, program, statements);
        ByteBuffer offsets = ByteBuffer.wrap(in.readNBytes(in.readUnsignedShort() * Short.BYTES));
        if (filter.test(origin)) {
            while (offsets.hasRemaining()) {
                consumer.accept(base + offsets.getShort(), origin);
            }
        }
    }

    private static int checksum(byte[] body) {
        CRC32C checksum = new CRC32C();
        checksum.update(body);
        return (int) checksum.getValue();
    }
}
