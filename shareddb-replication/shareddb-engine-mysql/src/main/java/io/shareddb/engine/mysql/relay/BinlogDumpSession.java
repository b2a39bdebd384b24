package io.shareddb.engine.mysql.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.flavor.RelayDialect;
import io.shareddb.log.archive.Committed;
import io.shareddb.log.archive.Resolution;
import io.shareddb.log.archive.TransactionArchive;
import io.shareddb.log.archive.TransactionCursor;
import io.shareddb.log.archive.TransactionRecord;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.wire.PayloadEncoder;
import io.shareddb.protocol.wire.SequenceCounter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams the transaction history to one connection of an engine, on a dedicated thread. The thread must never be
 * interrupted, because an interrupt would close the log's files for other readers too.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, which ends the session
final class BinlogDumpSession implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(BinlogDumpSession.class);
    private static final int ERROR_MASTER_FATAL = 1236;
    private static final Duration CHECK = Duration.ofMillis(200);

    private final TransactionArchive archive;
    private final AppliedWait applied;
    private final RelayDialect dialect;
    private final RelayConfig config;
    private final Channel channel;
    private final EnginePosition from;
    private final Duration silence;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile long served;
    private final ByteBuf head = Unpooled.buffer(RelayDialect.HEAD_BYTES);
    private EnginePosition sent;
    private @Nullable EnginePosition afterDefinition; // null when all DDL that was sent is durable
    private long variables; // the latest change of global variables that the appliers use
    private long lastWrite = System.nanoTime();
    private long epoch;
    private boolean started;

    /**
     * Creates a session.
     *
     * @param from the engine's current position
     * @param heartbeat the longest time that the engine tolerates without events; zero for no limit
     */
    BinlogDumpSession(
            TransactionArchive archive,
            AppliedWait applied,
            RelayDialect dialect,
            RelayConfig config,
            Channel channel,
            EnginePosition from,
            Duration heartbeat) {
        this.archive = archive;
        this.applied = applied;
        this.dialect = dialect;
        this.config = config;
        this.channel = channel;
        this.from = from;
        this.sent = from;
        this.afterDefinition = from; // an earlier connection may have ended with DDL

        this.silence = heartbeat.isZero() ? Duration.ofSeconds(30) : heartbeat.dividedBy(2);
    }

    /** Closes the session and its connection without waiting. May be called on any thread. */
    void close() {
        closed.countDown();
        channel.close();
    }

    /**
     * Returns the sequence number of the last transaction that was written to the connection, or 0 if there is none.
     */
    long served() {
        return served;
    }

    private boolean isOpen() {
        return closed.getCount() > 0 && channel.isActive();
    }

    @Override
    public void run() {
        try (PacketStream out = new PacketStream(new WriteWindow(channel, config.maxUnsentBytes()), channel.alloc())) {
            Resolution place = place();
            if (place == null) {
                return;
            }
            log.info("streaming the binlog to the engine: position='{}' from seq={}", from.text(), place.nextSeq());
            try (TransactionCursor cursor = archive.read(place.nextSeq())) {
                feed(cursor, new EventStream(out, dialect), out);
            }
        } catch (IOException | InterruptedException e) {
            log.debug("the engine's connection ended", e);
        } catch (RuntimeException e) {
            if (isOpen()) {
                log.error("cannot stream the binlog to the engine from position '{}'", from.text(), e);
            }
        } finally {
            channel.close();
        }
    }

    /** Resolves the engine's position in the history. Returns null if the engine was rejected or has disconnected. */
    private @Nullable Resolution place() throws InterruptedException {
        long deadline = System.nanoTime() + config.maxWait().toNanos();
        while (isOpen()) {
            Committed end = archive.committed();
            Resolution place = archive.resolve(from);
            boolean maybeAhead = place.diverged() && place.nextSeq() > end.seq();
            if (!place.diverged() && !place.dropped()) {
                return place;
            }
            boolean begun = end.epoch() != 0; // until then, the engine's data may become the initial state
            if (!maybeAhead || (begun && System.nanoTime() > deadline)) {
                refuse(place, end);
                return null;
            }
            awaitMore(end.seq());
        }
        return null;
    }

    private void awaitMore(long seq) throws InterruptedException {
        CompletableFuture<Void> more = archive.whenSeq(seq + 1).toCompletableFuture();
        try {
            more.get(CHECK.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            more.cancel(false);
            log.debug("the engine waits for the history to reach its position '{}'", from.text());
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot wait for the transaction history", e.getCause());
        }
    }

    private void refuse(Resolution place, Committed end) {
        String reason = place.dropped()
                ? "transactions that this engine lacks were dropped; it must be reseeded"
                : "this engine holds a transaction that the cluster does not have; it must be reseeded";
        String message = "Position '" + from.text() + "' is not in the Raft log, which ends at '"
                + end.position().text() + "': " + reason;
        log.warn("refusing to stream the binlog to the engine: {}", message);
        SequenceCounter sequence = new SequenceCounter();
        sequence.set(1);
        ByteBuf packet =
                PayloadEncoder.frame(channel.alloc(), new ErrPacket(ERROR_MASTER_FATAL, "HY000", message), sequence);
        channel.writeAndFlush(packet).addListener(ChannelFutureListener.CLOSE);
    }

    private void feed(TransactionCursor cursor, EventStream events, PacketStream out)
            throws IOException, InterruptedException {
        while (isOpen()) {
            TransactionRecord next = cursor.next(Duration.ZERO);
            if (next == null) {
                startWithoutTransaction(events);
                out.flush();
                reportAppliedDefinitions();
                next = awaitNext(cursor);
            }
            if (next != null) {
                beforeTransaction(next.epoch(), events);
                boolean definition = dialect.isDefinition(headOf(next));
                if (definition) {
                    awaitEarlier(events, out);
                }
                awaitAdmission(next.seq(), events, out);
                events.transaction(next);
                sent = sent.plus(next.gtid());
                afterDefinition = definition ? sent : afterDefinition;
                served = next.seq();
                lastWrite = System.nanoTime();
            } else if (started) {
                heartbeatWhenDue(events);
            }
        }
    }

    /**
     * Waits briefly for the last DDL to be applied. This does not delay later transactions, which queue behind it
     * anyway.
     */
    private void reportAppliedDefinitions() {
        EnginePosition awaited = afterDefinition;
        try {
            if (awaited != null && (!applied.hasUnsyncedDefinitions() || applied.await(awaited, CHECK))) {
                applied.definitionsApplied();
                afterDefinition = null;
            }
        } catch (EngineException e) {
            log.debug("cannot make the applied definitions durable: {}", e.toString());
        }
    }

    private void heartbeatWhenDue(EventStream events) throws IOException {
        if (System.nanoTime() - lastWrite >= silence.toNanos()) {
            events.heartbeat();
            lastWrite = System.nanoTime();
        }
    }

    private ByteBuf headOf(TransactionRecord transaction) {
        head.clear();
        Iterator<ByteBuffer> events = transaction.events();
        while (head.isWritable() && events.hasNext()) {
            ByteBuffer piece = events.next();
            head.writeBytes(piece.slice(piece.position(), Math.min(piece.remaining(), head.writableBytes())));
        }
        return head;
    }

    private void awaitEarlier(EventStream events, PacketStream out) throws IOException, InterruptedException {
        do {
            heartbeatWhenDue(events);
            out.flush();
            if (!isOpen()) {
                throw new IOException("the engine closed the connection");
            }
        } while (!isReadyForDefinition());
    }

    private void awaitAdmission(long seq, EventStream events, PacketStream out)
            throws IOException, InterruptedException {
        for (Duration wait = Duration.ZERO; !applied.admits(seq, wait); wait = CHECK) {
            if (!isOpen()) {
                throw new IOException("the engine closed the connection");
            }
            heartbeatWhenDue(events);
            out.flush();
        }
    }

    private boolean isReadyForDefinition() throws InterruptedException {
        try {
            if (!sent.equals(from) && !applied.await(sent, CHECK)) {
                return false;
            }
            variables = applied.prepareForDefinition(variables);
            return true;
        } catch (EngineException e) {
            log.debug("cannot ask the engine what it has applied: {}", e.toString());
            boolean unused = closed.await(CHECK.toMillis(), TimeUnit.MILLISECONDS);
            return false;
        }
    }

    private @Nullable TransactionRecord awaitNext(TransactionCursor cursor) throws IOException, InterruptedException {
        Duration timeout = CHECK.compareTo(silence) < 0 ? CHECK : silence;
        long begin = System.nanoTime();
        TransactionRecord next = cursor.next(timeout);
        if (next == null && System.nanoTime() - begin < timeout.toNanos() / 2) {
            throw new IOException("the Raft log was closed"); // avoids a busy loop
        }
        return next;
    }

    /** Sends the initial events even if there is no transaction to send yet, so that the engine learns its position. */
    private void startWithoutTransaction(EventStream events) throws IOException {
        long open = archive.committed().epoch();
        if (!started && open != 0) {
            beforeTransaction(open, events);
        }
    }

    private void beforeTransaction(long newEpoch, EventStream events) throws IOException {
        if (newEpoch != epoch || events.position() >= config.maxFileBytes()) {
            epoch = newEpoch;
            events.rotate(archive.formatOf(newEpoch));
        }
        if (!started) {
            started = true;
            events.opening(from);
        }
    }
}
