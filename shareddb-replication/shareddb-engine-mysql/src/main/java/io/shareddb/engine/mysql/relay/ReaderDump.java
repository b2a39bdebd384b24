package io.shareddb.engine.mysql.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.shareddb.engine.history.changes.HistoryTail;
import io.shareddb.engine.mysql.flavor.RelayDialect;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.log.io.FailureText;
import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.packet.EofPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.protocol.wire.Payload;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the binlog dump command of a reader outside the cluster, and then closes its connection. It needs a dedicated
 * thread, which must never be interrupted. Close the channel to stop it.
 */
public final class ReaderDump implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(ReaderDump.class);
    private static final int MAX_UNSENT_BYTES = 640 << 10;

    private final LogHistory history;
    private final RelayDialect dialect;
    private final Channel channel;
    private final ReaderRequest request;
    private final boolean includeAccounts;

    /**
     * Creates a dump of a history that has at least one epoch.
     *
     * @param channel accepts framed packets; this dump must be its only writer from now on
     * @param includeAccounts whether the reader may see account statements, which contain passwords
     */
    public ReaderDump(
            LogHistory history, RelayDialect dialect, Channel channel, ReaderRequest request, boolean includeAccounts) {
        this.history = history;
        this.dialect = dialect;
        this.channel = channel;
        this.request = request;
        this.includeAccounts = includeAccounts;
    }

    @Override
    public void run() {
        WriteWindow window = new WriteWindow(channel, MAX_UNSENT_BYTES);
        try (PacketStream out = new PacketStream(window, channel.alloc())) {
            ByteBuf finalPayload = Unpooled.buffer();
            respond(out).write(finalPayload);
            out.beginPayload(finalPayload.readableBytes());
            out.write(finalPayload);
            out.flush();
        } catch (IOException | InterruptedException e) {
            log.debug("binlog reader {} disconnected", channel.remoteAddress(), e);
        } catch (RuntimeException e) {
            // For example, retention has deleted the next transaction. The reader gets the reason when it reconnects.
            log.warn("disconnecting binlog reader {}: {}", channel.remoteAddress(), FailureText.of(e));
        } finally {
            window.closeAfterWrites();
        }
    }

    /** Streams the events, and returns the payload that ends the stream. */
    private Payload respond(PacketStream out) throws IOException, InterruptedException {
        try {
            stream(ReaderStart.of(request, history, dialect), out);
            return new EofPacket(0, ServerStatus.AUTOCOMMIT);
        } catch (SqlException e) {
            return e.error();
        } catch (MalformedPacketException e) {
            return ReaderStart.fatalError("the next transaction cannot be sent: " + e.getMessage())
                    .error();
        }
    }

    private void stream(ReaderStart start, PacketStream out) throws IOException, InterruptedException {
        ReaderEventWriter events = new ReaderEventWriter(out, history, dialect, request, start, includeAccounts);
        long lastSeq = request.follow() ? Long.MAX_VALUE : history.committed().seq();
        long seq = start.seq() - 1;
        long startNanos = System.nanoTime();
        long lastSentNanos = startNanos;
        try (HistoryTail tail = new HistoryTail(history, start.seq())) {
            events.open();
            while (channel.isActive() && (seq < lastSeq || events.isSeeking())) {
                TransactionRecord next = tail.next(out::flush);
                long now = System.nanoTime();
                if (next != null) {
                    events.writeTransaction(next);
                    seq = next.seq();
                    lastSentNanos = now;
                } else if (!request.heartbeat().isZero()
                        && now - lastSentNanos >= request.heartbeat().toNanos() / 2) {
                    events.writeHeartbeat();
                    lastSentNanos = now;
                }
                if (events.isSeeking()
                        && seq >= history.committed().seq()
                        && now - startNanos > ReaderStart.CATCH_UP_TIMEOUT.toNanos()) {
                    throw ReaderStart.aheadError(history);
                }
            }
        }
    }
}
