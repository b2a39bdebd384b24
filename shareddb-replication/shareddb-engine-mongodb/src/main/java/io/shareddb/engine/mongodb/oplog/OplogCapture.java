package io.shareddb.engine.mongodb.oplog;

import com.mongodb.CursorType;
import com.mongodb.ReadConcern;
import com.mongodb.client.MongoCursor;
import com.mongodb.client.model.Filters;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mongodb.process.Mongod;
import io.shareddb.engine.role.CaptureSession;
import io.shareddb.engine.spi.EngineReplication;
import io.shareddb.log.archive.EpochWriter;
import io.shareddb.log.archive.Fragment;
import io.shareddb.log.archive.OpenEpochRequest;
import io.shareddb.log.io.DaemonThreads;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.bson.RawBsonDocument;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Archives the primary's oplog in the cluster's log, for point-in-time restores. Commits do not wait for the archive.
 * The capture reads only entries that a majority has, so no rollback can affect them. Thread-safe.
 */
public final class OplogCapture implements CaptureSession, EpochWriter.Listener<Object> {
    private static final Logger log = LoggerFactory.getLogger(OplogCapture.class);

    /** The time for which entries accumulate. Each batch costs a disk sync on every node. */
    private static final Duration BATCH_INTERVAL = Duration.ofMillis(200);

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
        this.writer = new EpochWriter<>(context.log(), context.archive(), this);
    }

    @Override
    public CompletionStage<Void> openEpoch() {
        OplogPosition base =
                OplogPosition.parse(context.archive().committed().position().text());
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
        try (MongoCursor<RawBsonDocument> cursor = server.client()
                .getDatabase("local")
                .getCollection("oplog.rs", RawBsonDocument.class)
                .withReadConcern(ReadConcern.MAJORITY)
                .find(Filters.gte("ts", base.timestamp()))
                .cursorType(CursorType.Tailable)
                .cursor()) {
            RawBsonDocument first = next(cursor);
            long chain = base.chain();
            if (!OplogPosition.of(chain, first).equals(base)) {
                if (chain > 0) {
                    log.warn(
                            "the oplog does not continue the archive at {}; later states need a new backup",
                            base.text());
                }
                append(++chain, first);
            }
            while (!ended.get()) {
                append(chain, next(cursor));
            }
        } catch (InterruptedException | RuntimeException e) {
            onEnded(e);
        }
    }

    private RawBsonDocument next(MongoCursor<RawBsonDocument> cursor) throws InterruptedException {
        while (true) {
            if (cursor.available() == 0) {
                writer.flush();
                pause();
            }
            RawBsonDocument entry = cursor.tryNext();
            if (entry != null) {
                return entry;
            }
            if (cursor.getServerCursor() == null) {
                throw new EngineException("the engine closed the cursor on its oplog");
            }
        }
    }

    private void append(long chain, RawBsonDocument entry) throws InterruptedException {
        String id = OplogPosition.of(chain, entry).text();
        long millis = entry.getDateTime("wall").getValue();
        ByteBuffer bytes = entry.getByteBuffer().asNIO().slice();
        for (int offset = 0; offset < bytes.limit(); offset += Fragment.MAX_BYTES) {
            int length = Math.min(Fragment.MAX_BYTES, bytes.limit() - offset);
            boolean first = offset == 0;
            writer.add(
                    new Fragment(
                                    first,
                                    offset + length == bytes.limit(),
                                    first ? id : "",
                                    first ? millis : 0,
                                    bytes.slice(offset, length))
                            .compressed(),
                    null);
            while (!writer.isWritable()) {
                pause();
            }
        }
    }

    private void pause() throws InterruptedException {
        boolean unused = wakeUps.tryAcquire(BATCH_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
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
