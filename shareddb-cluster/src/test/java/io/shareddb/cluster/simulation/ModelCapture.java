package io.shareddb.cluster.simulation;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.role.CaptureSession;
import io.shareddb.log.NodeId;
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.history.EpochWriter;
import io.shareddb.log.history.Fragment;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.history.OpenEpochRequest;
import io.shareddb.log.position.EnginePosition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated capture that feeds the real {@link EpochWriter}. It reads the engine's binlog as a semi-synchronous
 * replica and splits multi-row transactions into fragments. It occasionally loses its connection and reconnects.
 */
final class ModelCapture implements CaptureSession, EpochWriter.Listener<String> {
    private final ModelEngine engine;
    private final SimulatedProcess process;
    private final Random random;
    private final NodeId localId;
    private final long epoch;
    private final EnginePosition base;
    private final Consumer<Throwable> onLost;
    private final EpochWriter<String> writer;
    private String lastCapturedGtid;
    private long capturedCount;
    private long committedCount;
    private boolean connected;
    private boolean closed;
    private boolean readScheduled;
    private int connectionId;
    private @Nullable ModelTransaction currentTransaction;
    private int sentEvents;

    ModelCapture(
            ModelEngine engine,
            ReplicatedLog log,
            LogHistory history,
            SimulatedProcess process,
            Random random,
            NodeId localId,
            long epoch,
            EnginePosition base,
            Consumer<Throwable> onLost) {
        this.engine = engine;
        this.process = process;
        this.random = random;
        this.localId = localId;
        this.epoch = epoch;
        this.base = base;
        this.onLost = onLost;
        this.lastCapturedGtid = base.text();
        this.writer = new EpochWriter<>(log, history, this);
    }

    /** Returns the time of a clock that differs between leaders, and that steps by days in both directions. */
    private long wallMillis() {
        return Duration.ofDays((epoch + capturedCount / 20) % 3).toMillis() + capturedCount;
    }

    /** Blocks until the engine has registered this capture and requires its acknowledgements. */
    void connect() {
        process.sleep(SimulatedProcess.micros(100 + random.nextInt(5_000)));
        if (!engine.tryConnect()) {
            throw new EngineException("the capture cannot connect");
        }
        attach();
    }

    private void attach() {
        connected = true;
        connectionId++;
        currentTransaction = null;
        engine.attach(this);
        wake();
    }

    /**
     * Handles an engine exit or a broken connection. The capture reconnects and resumes after the last captured
     * transaction.
     */
    void onDisconnected() {
        if (closed || !connected) {
            return;
        }
        connected = false;
        currentTransaction = null;
        engine.detach(this);
        process.schedule(Duration.ofMillis(20 + random.nextInt(100)), this::reconnect);
    }

    private void reconnect() {
        if (closed || connected) {
            return;
        }
        if (engine.isResponsive()) {
            attach();
            acknowledgeStart(lastCapturedGtid, capturedCount, connectionId);
        } else {
            process.schedule(Duration.ofMillis(200), this::reconnect);
        }
    }

    /**
     * Acknowledges the start position of the stream once it is committed. The engine does not resend a commit whose
     * acknowledgement was lost.
     */
    private void acknowledgeStart(String transactionId, long requiredCommits, int expectedConnectionId) {
        if (closed || expectedConnectionId != connectionId) {
            return;
        }
        if (committedCount >= requiredCommits) {
            acknowledge(transactionId, expectedConnectionId);
        } else {
            process.schedule(
                    Duration.ofMillis(2), () -> acknowledgeStart(transactionId, requiredCommits, expectedConnectionId));
        }
    }

    /** Schedules a read, because new data is available. */
    void wake() {
        if (!readScheduled) {
            readScheduled = true;
            process.schedule(SimulatedProcess.micros(20 + random.nextInt(300)), this::read);
        }
    }

    private void read() {
        readScheduled = false;
        if (closed || !connected || !engine.isResponsive()) { // The engine wakes the capture when it resumes.
            return;
        }
        ModelTransaction current = currentTransaction;
        if (current == null) {
            current = engine.nextTransactionAfter(ModelTransaction.number(lastCapturedGtid));
            if (current == null) {
                writer.flush();
                return;
            }
            if (current.number() != ModelTransaction.number(lastCapturedGtid) + 1) {
                fail(new EngineException(current.transactionId() + " follows " + lastCapturedGtid));
                return;
            }
            currentTransaction = current;
            sentEvents = 0;
        }
        send(current);
        readScheduled = true;
        boolean pauses = currentTransaction != null && random.nextInt(3) == 0;
        process.schedule(SimulatedProcess.micros(pauses ? random.nextInt(80_000) : random.nextInt(300)), this::read);
    }

    private void send(ModelTransaction current) {
        List<ByteBuffer> events = current.events();
        int endIndex = Math.min(events.size(), sentEvents + 1 + random.nextInt(3));
        ByteBuffer bytes = ByteBuffer.allocate(events.subList(sentEvents, endIndex).stream()
                .mapToInt(ByteBuffer::remaining)
                .sum());
        events.subList(sentEvents, endIndex).forEach(event -> bytes.put(event.duplicate()));
        boolean first = sentEvents == 0;
        boolean last = endIndex == events.size();
        sentEvents = endIndex;
        if (last) {
            lastCapturedGtid = current.transactionId();
            capturedCount++;
            currentTransaction = null;
        }
        writer.add(
                new Fragment(first, last, first ? current.transactionId() : "", first ? wallMillis() : 0, bytes.flip()),
                last ? current.transactionId() : null);
        if (random.nextInt(3) > 0) {
            writer.flush();
        }
    }

    private void acknowledge(String transactionId, int expectedConnectionId) {
        process.schedule(SimulatedProcess.micros(20 + random.nextInt(random.nextInt(20) == 0 ? 20_000 : 200)), () -> {
            if (!closed && connected && expectedConnectionId == connectionId) {
                engine.acknowledge(this, transactionId);
            }
        });
    }

    @Override
    public CompletionStage<Void> openEpoch() {
        return writer.open(new OpenEpochRequest(
                        epoch, 1_000, engine.family().name(), localId, "11.4.5", base, ByteBuffer.allocate(1)))
                .thenAccept(position -> {});
    }

    @Override
    public void onCommitted(List<String> transactionIds, long appendedNanos) {
        committedCount += transactionIds.size();
        acknowledge(transactionIds.get(transactionIds.size() - 1), connectionId);
    }

    @Override
    public void onWritable() {
        wake();
    }

    @Override
    public void onEnded(Throwable cause) {
        fail(cause);
    }

    private void fail(Throwable cause) {
        if (!closed) {
            close();
            onLost.accept(cause);
        }
    }

    @Override
    public void close() {
        closed = true;
        writer.close();
        engine.detach(this);
    }
}
