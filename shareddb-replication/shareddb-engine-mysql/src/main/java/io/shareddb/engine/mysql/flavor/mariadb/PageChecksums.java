package io.shareddb.engine.mysql.flavor.mariadb;

import io.shareddb.log.io.Checksums;
import io.shareddb.log.io.FolderCopy;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Verifies InnoDB pages of the default format, {@code full_crc32}, which end with their CRC-32C. Not thread-safe. */
final class PageChecksums implements FolderCopy.Verifier {
    private static final int TYPE_OFFSET = 24;
    private static final int FLAGS_OFFSET = 54;
    private static final int FULL_CRC32_FLAG = 0x10;
    private static final int SIZE_FLAGS = 0xf;
    private static final int COMPRESSED_TYPE = 0x8000;
    private static final int MIN_PAGE_BYTES = 4 << 10;
    private static final ByteBuffer ZEROS = ByteBuffer.allocate(64 << 10);

    private int pageBytes; // 0 in a file of another format

    @Override
    public boolean isIntact(Path file, long offset, ByteBuffer chunk) {
        if (offset == 0) {
            pageBytes = file.toString().matches(".*\\.ibd|ibdata1|undo\\d+") ? readPageBytes(chunk) : 0;
        }
        // The doublewrite buffer fills the second and third extent, and holds pages of all formats.
        int extentBytes = Math.max(1 << 20, 64 * pageBytes);
        if (pageBytes == 0 || (file.endsWith("ibdata1") && offset >= extentBytes && offset < 3L * extentBytes)) {
            return true;
        }
        for (int i = Math.floorMod(-offset, pageBytes); i + pageBytes <= chunk.limit(); i += pageBytes) {
            if (!isIntactPage(chunk.slice(i, pageBytes))) {
                return false;
            }
        }
        return true;
    }

    private static int readPageBytes(ByteBuffer start) {
        int flags = start.limit() < MIN_PAGE_BYTES ? 0 : start.getInt(FLAGS_OFFSET);
        int bytes = 512 << (flags & SIZE_FLAGS);
        return (flags & FULL_CRC32_FLAG) != 0 && bytes >= MIN_PAGE_BYTES && bytes <= ZEROS.capacity() ? bytes : 0;
    }

    /** The type of a {@code PAGE_COMPRESSED} page holds its length, in units of 256 bytes. */
    private static boolean isIntactPage(ByteBuffer page) {
        int type = Short.toUnsignedInt(page.getShort(TYPE_OFFSET));
        int length = type < COMPRESSED_TYPE ? page.limit() : (type - COMPRESSED_TYPE) << 8;
        int end = length - Integer.BYTES;
        return (end > 0 && length <= page.limit() && page.getInt(end) == Checksums.crc32c(page.slice(0, end)))
                || page.equals(ZEROS.slice(0, page.limit()));
    }
}
