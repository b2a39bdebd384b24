package io.shareddb.proxy.postgresql.admin;

import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.proxy.admin.RowAllowance;
import java.io.IOException;

/**
 * Counts the bytes that the JDBC driver buffers for one response, before the driver allocates them. A response ends
 * with {@code ReadyForQuery}. Confined to the session's thread.
 */
final class ResponseMeter {
    private static final int MESSAGE_OVERHEAD_BYTES = 64;
    private static final int NOTICE_OVERHEAD_BYTES = 4096; // The driver keeps each notice as an exception.
    private static final int FETCH_BYTES = 128 << 10;
    private static final int MAX_FETCH_ROWS = 256;

    private final RowAllowance allowance;
    private long responseBytes;
    private boolean hasRows;
    private long noticeBytes;
    private long largestRowBytes = 1;

    ResponseMeter(RowAllowance allowance) {
        this.allowance = allowance;
    }

    /** Counts the next message. Blocks or fails as {@link RowAllowance#admit} does. */
    void admit(byte type, long bodyBytes) throws IOException {
        long bytes = bodyBytes + MESSAGE_OVERHEAD_BYTES;
        responseBytes += bytes;
        switch (type) {
            case BackendMessages.DATA_ROW -> {
                largestRowBytes = Math.max(largestRowBytes, bytes);
                hasRows = true;
            }
            case BackendMessages.NOTICE_RESPONSE -> noticeBytes += bytes + NOTICE_OVERHEAD_BYTES;
            case BackendMessages.READY_FOR_QUERY -> endResponse();
            default -> {}
        }
        allowance.admit(responseBytes + noticeBytes);
    }

    void endResponse() {
        responseBytes = 0;
        hasRows = false;
    }

    /** Returns whether the next row would make the response much larger than {@link #fetchSize} has intended. */
    boolean isTooFullFor(long rowBytes) {
        return hasRows && responseBytes + rowBytes + MESSAGE_OVERHEAD_BYTES > 2 * FETCH_BYTES;
    }

    /** Returns the number of rows to fetch at once, given the size of the rows so far. */
    int fetchSize() {
        return (int) Math.max(1, Math.min(MAX_FETCH_ROWS, FETCH_BYTES / largestRowBytes));
    }
}
