package io.shareddb.proxy.postgresql.admin;

import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.log.io.BulkInputStream;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * The streams between the JDBC driver and its socket, which bound the memory for a result. Confined to the session's
 * thread.
 *
 * <p>The driver buffers each batch of rows whole, and must choose its size before it knows the sizes of the rows. If
 * they turn out to be large, the driver receives {@code PortalSuspended} early. Its next request for rows is then
 * dropped, because the rest of the batch answers it.
 */
final class MeteredStreams {
    private static final int HEADER_BYTES = 5;
    private static final int BUFFER_BYTES = 16 << 10;

    /** The end of a batch within a transaction. */
    private static final byte[] SUSPENSION = {
        BackendMessages.PORTAL_SUSPENDED, 0, 0, 0, 4, BackendMessages.READY_FOR_QUERY, 0, 0, 0, 5, 'T'
    };

    private final ResponseMeter meter;
    private @Nullable ResultSet fetching; // The result whose cursor is moving.
    private @Nullable ResultSet suspended; // The result whose batch has ended early.
    private @Nullable ResultSet abandoned; // The result that has lost the rest of such a batch.
    private boolean discardsBatch;

    MeteredStreams(ResponseMeter meter) {
        this.meter = meter;
    }

    /** Calls {@link ResultSet#next}. Only the batches that this method fetches can end early. */
    boolean next(ResultSet rows) throws SQLException {
        if (rows.equals(abandoned)) {
            throw new SQLException("another statement has interrupted the result");
        }
        rows.setFetchSize(meter.fetchSize());
        fetching = rows;
        try {
            return rows.next();
        } finally {
            fetching = null;
        }
    }

    /** Returns the stream to which the driver writes. */
    OutputStream output(OutputStream socket) {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value});
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                if (suspended != null) {
                    if (suspended.equals(fetching)) {
                        return;
                    }
                    abandoned = suspended;
                    suspended = null;
                    discardsBatch = true;
                }
                socket.write(bytes, offset, length);
            }

            @Override
            public void close() throws IOException {
                socket.close();
            }
        };
    }

    /** Returns the stream from which the driver reads. */
    InputStream input(InputStream socket) {
        return new Input(new DataInputStream(new BufferedInputStream(socket, BUFFER_BYTES)));
    }

    private final class Input extends BulkInputStream {
        private final DataInputStream in;
        private ByteBuffer inserted = ByteBuffer.allocate(0);
        private long remainingBytes; // Of the current message, including its header.

        Input(DataInputStream in) {
            this.in = in;
        }

        @Override
        protected int readBulk(byte[] bytes, int offset, int length) throws IOException {
            if (remainingBytes == 0 && !inserted.hasRemaining()) {
                beginMessage();
            }
            if (inserted.hasRemaining()) {
                int count = Math.min(length, inserted.remaining());
                inserted.get(bytes, offset, count);
                return count;
            }
            int count = in.read(bytes, offset, (int) Math.min(length, remainingBytes));
            remainingBytes -= Math.max(0, count);
            return count;
        }

        private void beginMessage() throws IOException {
            while (discardsBatch) {
                discardsBatch = in.readByte() != BackendMessages.READY_FOR_QUERY;
                in.skipNBytes(readBodyBytes());
            }
            in.mark(HEADER_BYTES);
            byte type = in.readByte();
            long bodyBytes = readBodyBytes();
            in.reset();
            suspended = type == BackendMessages.DATA_ROW && meter.isTooFullFor(bodyBytes) ? fetching : null;
            if (suspended == null) {
                meter.admit(type, bodyBytes);
                remainingBytes = HEADER_BYTES + bodyBytes;
            } else {
                meter.endResponse();
                inserted = ByteBuffer.wrap(SUSPENSION);
            }
        }

        private long readBodyBytes() throws IOException {
            return Integer.toUnsignedLong(in.readInt()) - Integer.BYTES;
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
