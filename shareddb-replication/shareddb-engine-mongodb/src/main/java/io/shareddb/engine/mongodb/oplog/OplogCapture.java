package io.shareddb.engine.mongodb.oplog;

import static io.shareddb.engine.mongodb.process.Commands.document;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mongodb.process.Mongod;
import io.shareddb.engine.mongodb.process.RawCursor;
import io.shareddb.engine.role.CaptureSession;
import io.shareddb.engine.spi.EngineReplication;
import io.shareddb.log.history.EpochWriter;
import io.shareddb.log.history.Fragment;
import io.shareddb.log.history.OpenEpochRequest;
import io.shareddb.log.io.DaemonThreads;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.bson.BsonBinaryReader;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.bson.BsonType;
import org.bson.RawBsonDocument;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Captures the primary's oplog in the cluster's log, for point-in-time restores. Commits do not wait for the history.
 * The capture reads only entries that a majority has, so no rollback can affect them. Thread-safe.
 */
public final class OplogCapture implements CaptureSession, EpochWriter.Listener<Object> {
    private static final Logger log = LoggerFactory.getLogger(OplogCapture.class);

    /** The time for which entries accumulate. Each batch costs a disk sync on every node. */
    private static final Duration BATCH_INTERVAL = Duration.ofMillis(500);

    private final Mongod server;
    private final EngineReplication.Context context;
    private final long epoch;
    private final Consumer<Throwable> onFailure;
    private final EpochWriter<Object> writer;
    private final Semaphore wakeUps = new Semaphore(0);
    private final AtomicBoolean ended = new AtomicBoolean();

    public OplogCapture(Mongod server, EngineReplication.Context context, long epoch, Consumer<Throwable> onFailure) {
        this.server = server;
        this.context = context;
        this.epoch = epoch;
        this.onFailure = onFailure;
        this.writer =
                new EpochWriter<>(context.log(), context.history(), this, 1, EpochWriter.DEFAULT_MAX_QUEUED_BYTES);
    }

    @Override
    public CompletionStage<Void> openEpoch() {
        OplogPosition base =
                OplogPosition.parse(context.history().committed().position().text());
        return writer.open(new OpenEpochRequest(
                        epoch,
                        System.currentTimeMillis(),
                        MongoFamily.NAME,
                        context.localId(),
                        server.home().program().version().toString(),
                        base,
                        ByteBuffer.allocate(0)))
                .thenRun(() -> DaemonThreads.start(context.nodeName() + "-oplog", () -> run(base)));
    }

    private void run(OplogPosition base) {
        BsonDocument find = document("find", "oplog.rs", "tailable", true)
                .append("filter", document("ts", document("$gte", base.timestamp())))
                .append("readConcern", document("level", "majority"));
        try (RawCursor cursor = new RawCursor(server.client(), "local", find)) {
            long chain = resume(base, next(cursor));
            while (!ended.get()) {
                append(chain, next(cursor));
            }
        } catch (InterruptedException | RuntimeException e) {
            onEnded(e);
        }
    }

    /** Returns the chain to append to. Begins a new one with {@code first} unless that entry is the history's last. */
    private long resume(OplogPosition base, RawBsonDocument first) throws InterruptedException {
        if (OplogPosition.of(base.chain(), first).equals(base)) {
            return base.chain();
        }
        if (base.chain() > 0) {
            log.warn("the oplog does not continue the history at {}; later states need a new backup", base.text());
        }
        boolean complete = base.chain() == 0
                && first.getString("op").getValue().equals("n")
                && new BsonString("initiating set")
                        .equals(first.getDocument("o").get("msg"));
        long chain = complete ? OplogPosition.INITIAL_CHAIN : Math.max(base.chain(), OplogPosition.INITIAL_CHAIN) + 1;
        append(chain, first);
        return chain;
    }

    private RawBsonDocument next(RawCursor cursor) throws InterruptedException {
        while (true) {
            if (cursor.isDrained()) {
                writer.flush();
                pause();
            }
            RawBsonDocument entry = cursor.next();
            if (entry != null) {
                return entry;
            }
            if (!cursor.isOpen()) {
                throw new EngineException("the engine closed the cursor on its oplog");
            }
        }
    }

    private void append(long chain, RawBsonDocument entry) throws InterruptedException {
        BsonTimestamp timestamp = OplogPosition.START.timestamp();
        long term = 0;
        long millis = 0;
        // One pass, because each lookup by name would scan the entry again.
        try (BsonBinaryReader reader =
                new BsonBinaryReader(entry.getByteBuffer().asNIO())) {
            reader.readStartDocument();
            while (reader.readBsonType() != BsonType.END_OF_DOCUMENT) {
                switch (reader.readName()) {
                    case "ts" -> timestamp = reader.readTimestamp();
                    case "t" -> term = Math.max(0, reader.readInt64());
                    case "wall" -> millis = reader.readDateTime();
                    default -> reader.skipValue();
                }
            }
        }
        append(
                new OplogPosition(chain, term, timestamp).text(),
                millis,
                entry.getByteBuffer().asNIO().slice());
    }

    private void append(String id, long millis, ByteBuffer bytes) throws InterruptedException {
        for (int offset = 0; offset < bytes.limit(); offset += Fragment.MAX_BYTES) {
            int length = Math.min(Fragment.MAX_BYTES, bytes.limit() - offset);
            boolean first = offset == 0;
            // A queued slice would retain the whole reply of the engine.
            ByteBuffer part = ByteBuffer.allocate(length).put(0, bytes, offset, length);
            boolean last = offset + length == bytes.limit();
            writer.add(new Fragment(first, last, first ? id : "", first ? millis : 0, part).compressed(), null);
            while (!writer.isWritable()) {
                pause();
            }
        }
    }

    private void pause() throws InterruptedException {
        var _ = wakeUps.tryAcquire(BATCH_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        if (ended.get()) {
            throw new InterruptedException("the capture has ended");
        }
    }

    @Override
    public void onCommitted(List<Object> tickets, long appendedNanos) {}

    @Override
    public void onWritable() {
        wakeUps.release();
    }

    @Override
    public void onEnded(Throwable cause) {
        if (ended.compareAndSet(false, true)) {
            close();
            onFailure.accept(cause);
        }
    }

    @Override
    public void close() {
        ended.set(true);
        writer.close();
        wakeUps.release();
    }
}
