package io.shareddb.log.segment;

import io.shareddb.log.LogCorruptException;
import io.shareddb.log.io.Checksums;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A small file that is replaced atomically. After a crash, it holds either the old or the new content. Not thread-safe.
 *
 * <p>The content is written to {@code name.temporary}, which is synced and renamed. Then the directory is synced.
 *
 * <pre>
 * int&lt;4&gt; magic 'SDBA' | int&lt;4&gt; CRC32C of all that follows | int&lt;4&gt; length of the content | content
 * </pre>
 * All numbers are big endian.
 */
public final class AtomicFile {
    /** The suffix of temporary files, which {@link SegmentLog} deletes when it opens. */
    static final String TEMPORARY_SUFFIX = ".temporary";

    private static final int MAGIC = 0x53444241;
    private static final int HEADER_BYTES = 12;
    private static final int MAX_CONTENT_BYTES = 1 << 20;

    private final Disk disk;
    private final String name;

    public AtomicFile(Disk disk, String name) {
        this.disk = disk;
        this.name = name;
    }

    /**
     * Returns the content, or empty if the file does not exist.
     *
     * @throws LogCorruptException if the file is corrupt
     */
    public Optional<ByteBuffer> read() throws IOException {
        if (!disk.list().contains(name)) {
            return Optional.empty();
        }
        try (LogFile file = disk.open(name)) {
            long size = file.size();
            if (size < HEADER_BYTES || size > HEADER_BYTES + MAX_CONTENT_BYTES) {
                throw corrupt("it has " + size + " bytes");
            }
            ByteBuffer bytes = ByteBuffer.allocate((int) size);
            file.read(bytes, 0);
            bytes.flip();
            if (bytes.remaining() != size || bytes.getInt() != MAGIC) {
                throw corrupt("its header is invalid");
            }
            int checksum = bytes.getInt();
            if (Checksums.crc32c(bytes) != checksum) {
                throw corrupt("its checksum is wrong");
            }
            if (bytes.getInt() != bytes.remaining()) {
                throw corrupt("its length is wrong");
            }
            return Optional.of(bytes.slice());
        }
    }

    /** Durably replaces the content. Does not modify {@code content}. */
    public void write(ByteBuffer content) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + content.remaining());
        bytes.putInt(MAGIC).putInt(0).putInt(content.remaining()).put(content.duplicate());
        bytes.flip();
        bytes.putInt(4, Checksums.crc32c(bytes.duplicate().position(8)));
        String temporary = name + TEMPORARY_SUFFIX;
        try (LogFile file = disk.create(temporary, 0)) {
            file.write(bytes, 0);
            file.sync();
        }
        disk.rename(temporary, name);
        disk.syncDirectory();
    }

    private LogCorruptException corrupt(String reason) {
        return new LogCorruptException(disk.describe() + "/" + name + " is damaged: " + reason);
    }
}
