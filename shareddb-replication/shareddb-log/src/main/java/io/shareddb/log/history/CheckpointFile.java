package io.shareddb.log.history;

import io.shareddb.log.LogCorruptException;
import io.shareddb.log.history.encoding.FieldReader;
import io.shareddb.log.history.encoding.FieldWriter;
import io.shareddb.log.io.Checksums;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;

/**
 * An append-only file of index records. Not thread-safe.
 *
 * <pre>
 * record: int&lt;4&gt; length of the body | int&lt;4&gt; CRC-32C of the body | body
 * body:   int&lt;1&gt; kind: 1 {@link EpochHeader}, 2 {@link Checkpoint} | its fields
 * </pre>
 *
 * <p>The header of a checkpoint's epoch precedes the checkpoint in the same file, so each file can be read on its own.
 */
final class CheckpointFile implements AutoCloseable {
    private static final int PREFIX_BYTES = 8;
    private static final int KIND_EPOCH = 1;
    private static final int KIND_CHECKPOINT = 2;

    private final FileChannel channel;

    private CheckpointFile(FileChannel channel) {
        this.channel = channel;
    }

    /**
     * Reads records until the end of the file or the first corrupt record.
     *
     * @return the length of the valid part of the file, in bytes
     */
    static long read(Path file, Consumer<EpochHeader> onHeader, Consumer<Checkpoint> onCheckpoint) throws IOException {
        ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(file));
        int validBytes = 0;
        while (content.remaining() >= PREFIX_BYTES) {
            int length = content.getInt();
            int checksum = content.getInt();
            if (length < 1 || length > content.remaining()) {
                break;
            }
            ByteBuffer body = content.slice(content.position(), length);
            if (Checksums.crc32c(body) != checksum || !visit(body, onHeader, onCheckpoint)) {
                break;
            }
            content.position(content.position() + length);
            validBytes = content.position();
        }
        return validBytes;
    }

    private static boolean visit(ByteBuffer body, Consumer<EpochHeader> onHeader, Consumer<Checkpoint> onCheckpoint) {
        try {
            FieldReader reader = new FieldReader(body);
            int kind = reader.int1();
            if (kind == KIND_EPOCH) {
                onHeader.accept(EpochHeader.read(reader));
            } else if (kind == KIND_CHECKPOINT) {
                onCheckpoint.accept(Checkpoint.read(reader));
            }
            return kind == KIND_EPOCH || kind == KIND_CHECKPOINT;
        } catch (LogCorruptException e) {
            return false;
        }
    }

    /** Opens or creates the file for appending, after truncating it to {@code validBytes}. */
    static CheckpointFile openForAppend(Path file, long validBytes) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        channel.truncate(validBytes);
        channel.position(validBytes);
        return new CheckpointFile(channel);
    }

    void write(EpochHeader header) throws IOException {
        FieldWriter body = new FieldWriter(512).int1(KIND_EPOCH);
        header.write(body);
        write(body.finish());
    }

    void write(Checkpoint checkpoint) throws IOException {
        FieldWriter body = new FieldWriter(256).int1(KIND_CHECKPOINT);
        checkpoint.write(body);
        write(body.finish());
    }

    private void write(ByteBuffer body) throws IOException {
        ByteBuffer record = ByteBuffer.allocate(PREFIX_BYTES + body.remaining());
        record.putInt(body.remaining()).putInt(Checksums.crc32c(body)).put(body).flip();
        while (record.hasRemaining()) {
            channel.write(record);
        }
    }

    /**
     * Syncs a file to disk. Uses a separate channel, because another thread may write or close the file concurrently.
     */
    static void sync(Path file) throws IOException {
        try (FileChannel syncChannel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            syncChannel.force(false);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
