package io.shareddb.cluster.simulation;

import io.shareddb.log.history.LogHistory;
import io.shareddb.log.history.PositionResolution;
import io.shareddb.log.history.TransactionCursor;
import io.shareddb.log.history.TransactionRecord;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Iterator;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** A simulated relay and applier that read from the real history. */
final class ModelRelay {
    private static final int MAX_RESOLVE_RETRIES = 10;

    private final ModelEngine engine;
    private final LogHistory history;
    private final SimulatedProcess process;
    private final Random random;

    ModelRelay(ModelEngine engine, LogHistory history, SimulatedProcess process, Random random) {
        this.engine = engine;
        this.history = history;
        this.process = process;
        this.random = random;
    }

    /** Starts to feed the engine after it was set to follow. */
    void serve() {
        int applierGeneration = engine.runningApplierGeneration();
        process.schedule(
                Duration.ofMillis(random.nextInt(20)), () -> openCursor(applierGeneration, MAX_RESOLVE_RETRIES));
    }

    private boolean isApplierStopped(int applierGeneration) {
        return engine.runningApplierGeneration() != applierGeneration || applierGeneration == 0;
    }

    private void openCursor(int applierGeneration, int retriesLeft) {
        if (isApplierStopped(applierGeneration)) {
            return;
        }
        TransactionCursor cursor;
        try {
            PositionResolution resolution =
                    history.resolve(engine.family().parsePosition(engine.disk().position()));
            if (resolution.diverged()
                    && retriesLeft > 0) { // The engine might merely be ahead of this node's commit point.
                process.schedule(Duration.ofMillis(100), () -> openCursor(applierGeneration, retriesLeft - 1));
                return;
            }
            if (resolution.diverged() || resolution.dropped()) {
                engine.failApplier("error 1236: the history does not contain "
                        + engine.disk().position());
                return;
            }
            cursor = history.read(resolution.nextSeq());
        } catch (IllegalStateException e) { // Retention has just dropped the transaction.
            process.schedule(Duration.ofMillis(200), () -> openCursor(applierGeneration, retriesLeft));
            return;
        }
        feed(applierGeneration, cursor);
    }

    private void feed(int applierGeneration, TransactionCursor cursor) {
        if (isApplierStopped(applierGeneration)) {
            cursor.close();
            return;
        }
        if (!engine.isResponsive()) {
            process.schedule(Duration.ofMillis(20), () -> feed(applierGeneration, cursor));
            return;
        }
        @Nullable TransactionRecord record;
        try {
            record = cursor.next(Duration.ZERO);
        } catch (IllegalStateException | UncheckedIOException e) { // Retention has just dropped the transaction.
            process.schedule(Duration.ofMillis(200), () -> openCursor(applierGeneration, MAX_RESOLVE_RETRIES));
            return;
        } catch (InterruptedException e) {
            throw new IllegalStateException("unexpected interrupt", e);
        }
        if (record != null && !engine.apply(read(record))) {
            cursor.close();
            return;
        }
        int maxDelayMicros = record == null ? 4_000 : random.nextInt(50) == 0 ? 200_000 : 500;
        process.schedule(
                SimulatedProcess.micros(100 + random.nextInt(maxDelayMicros)), () -> feed(applierGeneration, cursor));
    }

    static ModelTransaction read(TransactionRecord record) {
        StringBuilder events = new StringBuilder();
        for (Iterator<ByteBuffer> pieces = record.events(); pieces.hasNext(); ) {
            events.append(StandardCharsets.US_ASCII.decode(pieces.next().duplicate()));
        }
        return ModelTransaction.read(record.transactionId().text(), events.toString());
    }
}
