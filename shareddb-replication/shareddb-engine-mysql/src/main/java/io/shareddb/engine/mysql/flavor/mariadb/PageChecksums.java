package io.shareddb.engine.mysql.flavor.mariadb;

import io.shareddb.log.io.Checksums;
import io.shareddb.log.io.FolderCopy;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Verifies uncompressed InnoDB pages of the default format, which end with their CRC-32C. Not thread-safe. */
final class PageChecksums implements FolderCopy.Verifier {
    private static final int PAGE_BYTES = 16 << 10;
    private static final int CHECKSUM_OFFSET = PAGE_BYTES - Integer.BYTES;
    private static final int FLAGS_OFFSET = 54;
    private static final int DEFAULT_FLAGS = 0x15; // full_crc32, 16 KiB, no compression
    private static final ByteBuffer UNUSED_PAGE = ByteBuffer.allocate(PAGE_BYTES);

    private boolean hasDefaultFormat;

    @Override
    public boolean isIntact(Path file, long offset, ByteBuffer chunk) {
        if (offset == 0) {
            hasDefaultFormat = file.toString().matches(".*\\.ibd|ibdata1|undo\\d+")
                    && chunk.limit() >= PAGE_BYTES
                    && chunk.getInt(FLAGS_OFFSET) == DEFAULT_FLAGS;
        }
        // The doublewrite buffer holds pages of all formats.
        if (!hasDefaultFormat || (file.endsWith("ibdata1") && offset >= 1 << 20 && offset < 3 << 20)) {
            return true;
        }
        for (int i = Math.floorMod(-offset, PAGE_BYTES); i + PAGE_BYTES <= chunk.limit(); i += PAGE_BYTES) {
            ByteBuffer page = chunk.slice(i, PAGE_BYTES);
            int checksum = Checksums.crc32c(page.slice(0, CHECKSUM_OFFSET));
            if (page.getInt(CHECKSUM_OFFSET) != checksum && !page.equals(UNUSED_PAGE)) {
                return false;
            }
        }
        return true;
    }
}
