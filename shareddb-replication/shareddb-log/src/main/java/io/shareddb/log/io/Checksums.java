package io.shareddb.log.io;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Computes the checksum that protects stored records. */
public final class Checksums {
    private Checksums() {}

    /** Returns the CRC-32C of the remaining bytes, without changing the buffer's position. */
    public static int crc32c(ByteBuffer bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.duplicate());
        return (int) checksum.getValue();
    }
}
