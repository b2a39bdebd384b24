package io.shareddb.proxy.postgresql.admin;

import io.shareddb.proxy.admin.RowAllowance;
import java.io.IOException;

/**
 * Counts the bytes that the JDBC driver buffers for one response, before the driver allocates them. A response ends
 * with {@code ReadyForQuery}. Confined to the session's thread.
 */
final class ResponseMeter {
    private static final int HEADER_BYTES = 5;
    private static final int MESSAGE_OVERHEAD_BYTES = 64;
    private static final int NOTICE_OVERHEAD_BYTES = 4096; // The driver keeps each notice as an exception.
    private static final int FETCH_BYTES = 128 << 10;
    private static final int MAX_FETCH_ROWS = 256;

    private final RowAllowance allowance;
    private long header;
    private int headerBytesRead;
    private long remainingBodyBytes;
    private long responseBytes;
    private long noticeBytes;
    private long largestRowBytes = 1;

    ResponseMeter(RowAllowance allowance) {
        this.allowance = allowance;
    }

    /** Inspects the next bytes from the server. Blocks or fails as {@link RowAllowance#admit} does. */
    void inspect(byte[] bytes, int offset, int length) throws IOException {
        int index = offset;
        while (index < offset + length) {
            if (remainingBodyBytes > 0) {
                int skipped = (int) Math.min(remainingBodyBytes, offset + length - index);
                index += skipped;
                remainingBodyBytes -= skipped;
                continue;
            }
            header = header << Byte.SIZE | Byte.toUnsignedLong(bytes[index++]);
            if (++headerBytesRead == HEADER_BYTES) {
                headerBytesRead = 0;
                remainingBodyBytes = Integer.toUnsignedLong((int) header) - Integer.BYTES;
                admit((byte) (header >> Integer.SIZE), remainingBodyBytes + MESSAGE_OVERHEAD_BYTES);
            }
        }
    }

    private void admit(byte type, long bytes) throws IOException {
        responseBytes += bytes;
        switch (type) {
            case 'D' -> largestRowBytes = Math.max(largestRowBytes, bytes);
            case 'N' -> noticeBytes += bytes + NOTICE_OVERHEAD_BYTES;
            case 'Z' -> responseBytes = 0;
            default -> {}
        }
        allowance.admit(responseBytes + noticeBytes);
    }

    /** Returns the number of rows to fetch at once, given the size of the rows so far. */
    int fetchSize() {
        return (int) Math.max(1, Math.min(MAX_FETCH_ROWS, FETCH_BYTES / largestRowBytes));
    }
}
