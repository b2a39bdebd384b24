package io.shareddb.proxy.mysql.admin;

import com.mysql.cj.NativeSession;
import com.mysql.cj.jdbc.JdbcConnection;
import com.mysql.cj.protocol.FullReadInputStream;
import com.mysql.cj.protocol.SocketConnection;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Prevents large rows from exhausting the heap. The driver holds two copies of each row in memory and has no limit
 * across connections.
 *
 * <p>This stream reads the length of each packet before the driver does. Only one session at a time may read large
 * rows, and an oversized row terminates its session. Confined to the session's thread.
 */
final class LargeRowGuard extends InputStream {
    private static final int HEADER_BYTES = 4;
    private static final int LENGTH_BYTES = 3;
    private static final int LARGE_ROW_BYTES = 256 << 10;
    private static final int MAX_ROW_MEGABYTES = 12;
    private static final int ACQUIRE_TIMEOUT_SECONDS = 25;

    private final InputStream in;
    private final Semaphore largeRowPermit;
    private boolean holdsPermit;
    private int headerBytesRead;
    private int remainingPayloadBytes;

    private LargeRowGuard(InputStream in, Semaphore largeRowPermit) {
        this.in = in;
        this.largeRowPermit = largeRowPermit;
    }

    /**
     * Installs a guard on a connection, which must not be executing a statement.
     *
     * @param largeRowPermit the semaphore shared by all sessions of a node; its permit is held from the first large row
     *     until {@link #release}
     */
    static LargeRowGuard install(Connection connection, Semaphore largeRowPermit) throws SQLException {
        NativeSession session =
                (NativeSession) connection.unwrap(JdbcConnection.class).getSession();
        SocketConnection socket = session.getProtocol().getSocketConnection();
        try {
            LargeRowGuard guard = new LargeRowGuard(socket.getMysqlInput(), largeRowPermit);
            socket.setMysqlInput(new FullReadInputStream(guard));
            return guard;
        } catch (IOException e) {
            throw new SQLException("the connection closed before its first statement: " + e.getMessage(), "08S01", e);
        }
    }

    @Override
    public int read() throws IOException {
        byte[] singleByte = new byte[1];
        return read(singleByte, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(singleByte[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        int count;
        if (headerBytesRead == HEADER_BYTES) {
            count = in.read(bytes, offset, Math.min(length, remainingPayloadBytes));
            remainingPayloadBytes -= Math.max(count, 0);
        } else {
            count = in.read(bytes, offset, Math.min(length, HEADER_BYTES - headerBytesRead));
            for (int i = 0; i < count; i++, headerBytesRead++) {
                if (headerBytesRead < LENGTH_BYTES) {
                    remainingPayloadBytes |= Byte.toUnsignedInt(bytes[offset + i]) << (Byte.SIZE * headerBytesRead);
                }
            }
            admit(remainingPayloadBytes);
        }
        if (headerBytesRead == HEADER_BYTES && remainingPayloadBytes == 0) {
            headerBytesRead = 0;
        }
        return count;
    }

    private void admit(int rowBytes) throws IOException {
        if (rowBytes > MAX_ROW_MEGABYTES << 20) {
            throw toIoException(new Problem(
                    422,
                    "row-too-large",
                    "A row is too large for the management API",
                    "it has more than " + MAX_ROW_MEGABYTES + " MB",
                    "Select fewer columns or a part of the value, or use a MySQL client."));
        }
        if (rowBytes <= LARGE_ROW_BYTES || holdsPermit) {
            return;
        }
        try {
            holdsPermit = largeRowPermit.tryAcquire(ACQUIRE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("this node is stopping");
        }
        if (!holdsPermit) {
            throw toIoException(Problem.unavailable(
                    "other requests have been reading large rows for " + ACQUIRE_TIMEOUT_SECONDS + " s"));
        }
    }

    private static IOException toIoException(Problem problem) {
        return new IOException(problem.title(), new ProblemException(problem));
    }

    /** Releases the permit, if held. Must be called once, after the session has closed and no longer holds a row. */
    void release() {
        if (holdsPermit) {
            largeRowPermit.release();
        }
    }

    @Override
    public int available() throws IOException {
        return in.available();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
