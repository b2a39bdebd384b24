package io.shareddb.proxy.mysql.admin;

import com.mysql.cj.NativeSession;
import com.mysql.cj.jdbc.JdbcConnection;
import com.mysql.cj.protocol.FullReadInputStream;
import com.mysql.cj.protocol.SocketConnection;
import io.shareddb.log.io.BulkInputStream;
import io.shareddb.proxy.admin.RowAllowance;
import java.io.IOException;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Prevents large rows from exhausting the heap. The driver holds two copies of each row in memory and has no limit
 * across connections.
 *
 * <p>This stream reads the length of each packet before the driver does. Confined to the session's thread.
 */
final class LargeRowGuard extends BulkInputStream {
    private static final int HEADER_BYTES = 4;
    private static final int LENGTH_BYTES = 3;

    private final InputStream in;
    private final RowAllowance allowance;

    private int headerBytesRead;
    private int remainingPayloadBytes;

    private LargeRowGuard(InputStream in, RowAllowance allowance) {
        this.in = in;
        this.allowance = allowance;
    }

    /**
     * Installs a guard on a connection, which must not be executing a statement.
     */
    static void install(Connection connection, RowAllowance allowance) throws SQLException {
        NativeSession session =
                (NativeSession) connection.unwrap(JdbcConnection.class).getSession();
        SocketConnection socket = session.getProtocol().getSocketConnection();
        try {
            LargeRowGuard guard = new LargeRowGuard(socket.getMysqlInput(), allowance);
            socket.setMysqlInput(new FullReadInputStream(guard));

        } catch (IOException e) {
            throw new SQLException("the connection closed before its first statement: " + e.getMessage(), "08S01", e);
        }
    }

    @Override
    protected int readBulk(byte[] bytes, int offset, int length) throws IOException {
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
            allowance.admit(remainingPayloadBytes);
        }
        if (headerBytesRead == HEADER_BYTES && remainingPayloadBytes == 0) {
            headerBytesRead = 0;
        }
        return count;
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
