package io.shareddb.engine.postgresql.replication;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.engine.postgresql.wire.MessageWriter;
import io.shareddb.engine.postgresql.wire.StartupPacket;
import java.util.Map;

/**
 * The messages of a replication connection. Each of the four kinds below is the body of a CopyData. Stateless.
 *
 * <pre>
 * 'w' | i64 start LSN | i64 end of the server's WAL | i64 clock | WAL
 * 'k' | i64 end of the server's WAL | i64 clock | u8 1 if the standby must reply
 * 'r' | i64 written LSN | i64 flushed LSN | i64 replayed LSN | i64 clock | u8 1 if the server must reply
 * 'h' | i64 clock | i32 oldest transaction ID | i32 its epoch | the same two for catalogs
 * </pre>
 *
 * @see <a href="https://www.postgresql.org/docs/current/protocol-replication.html">Streaming replication protocol</a>
 */
final class StreamMessages {
    static final byte WAL_DATA = 'w';
    static final byte KEEPALIVE = 'k';
    static final byte STANDBY_STATUS = 'r';
    static final byte STANDBY_FEEDBACK = 'h';

    /** PostgreSQL sends at most 128 KiB of WAL in one message. */
    static final int MAX_BODY_BYTES = 1 << 20;

    private static final long MILLIS_FROM_1970_TO_2000 = 946_684_800_000L;

    private StreamMessages() {}

    static ByteBuf startup(ByteBuf out, String applicationName) {
        return new StartupPacket.StartupMessage(Map.of(
                        "user",
                        PostgresServer.OPERATOR_ROLE,
                        "replication",
                        "true",
                        "idle_session_timeout",
                        "0",
                        "application_name",
                        applicationName))
                .write(out);
    }

    static ByteBuf walData(ByteBuf out, long lsn, ByteBuf wal) {
        return begin(out, WAL_DATA)
                .int64(lsn)
                .int64(lsn + wal.readableBytes())
                .int64(clock())
                .bytes(wal)
                .end();
    }

    static ByteBuf statusRequest(ByteBuf out, long endLsn) {
        return begin(out, KEEPALIVE).int64(endLsn).int64(clock()).int8(1).end();
    }

    /** Reports {@code lsn} as written, flushed and replayed, which satisfies each level of synchronous commit. */
    static ByteBuf standbyStatus(ByteBuf out, long lsn) {
        return begin(out, STANDBY_STATUS)
                .int64(lsn)
                .int64(lsn)
                .int64(lsn)
                .int64(clock())
                .int8(0)
                .end();
    }

    /** Asks the server to retain the rows that each ID, which includes its epoch, can see; 0 retains none. */
    static ByteBuf standbyFeedback(ByteBuf out, long xid, long catalogXid) {
        return begin(out, STANDBY_FEEDBACK)
                .int64(clock())
                .int32((int) xid)
                .int32((int) (xid >>> Integer.SIZE))
                .int32((int) catalogXid)
                .int32((int) (catalogXid >>> Integer.SIZE))
                .end();
    }

    static ByteBuf copyDone(ByteBuf out) {
        return MessageWriter.begin(out, BackendMessages.COPY_DONE).end();
    }

    private static MessageWriter begin(ByteBuf out, byte kind) {
        return MessageWriter.begin(out, BackendMessages.COPY_DATA).int8(kind);
    }

    /** Returns the microseconds since 2000. */
    private static long clock() {
        return (System.currentTimeMillis() - MILLIS_FROM_1970_TO_2000) * 1000;
    }
}
