package io.shareddb.log.raft;

import io.shareddb.log.AppendException;
import io.shareddb.log.AppendException.Reason;
import io.shareddb.log.Position;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.raft.internal.EntryKind;
import io.shareddb.log.transport.LogThread;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Queues appends for the log thread. The log thread drains the queue as one batch, which costs one write, one message
 * to each follower and one sync. The total size of the incomplete appends is bounded. Thread-safe.
 */
final class AppendQueue {
    private static final int MAX_PAYLOAD_BYTES = 2 << 20;

    private final LogThread thread;
    private final long maxPendingBytes;
    private final ConcurrentLinkedQueue<PendingAppend> queue = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean drainScheduled = new AtomicBoolean();
    private final AtomicLong pendingBytes = new AtomicLong();

    AppendQueue(LogThread thread, long maxPendingBytes) {
        this.thread = thread;
        this.maxPendingBytes = maxPendingBytes;
    }

    /**
     * Queues an append.
     *
     * @param core the core that performs the append; null if the log is not open
     */
    CompletionStage<Position> add(long term, ByteBuffer payload, @Nullable RaftCore core) {
        int length = payload.remaining();
        if (length < 1 || length > MAX_PAYLOAD_BYTES) {
            throw new IllegalArgumentException(
                    "payload: " + length + " bytes (expected: 1 to " + MAX_PAYLOAD_BYTES + ")");
        }
        PendingAppend append = new PendingAppend(
                term, new EntryData(EntryKind.APPLICATION, payload.asReadOnlyBuffer()), thread.nanoTime());
        if (core == null) {
            append.fail(Reason.CLOSED, "the Raft log is not open");
            return append.future;
        }
        if (pendingBytes.addAndGet(length) > maxPendingBytes) {
            pendingBytes.addAndGet(-length);
            append.fail(Reason.OVERLOADED, "more than " + maxPendingBytes + " bytes are waiting for a quorum");
            return append.future;
        }
        CompletableFuture<Position> result =
                append.future.whenComplete((position, failure) -> pendingBytes.addAndGet(-length));
        queue.add(append);
        if (drainScheduled.compareAndSet(false, true) && !thread.tryExecute(() -> drain(core))) {
            drainScheduled.set(false);
            failAll(new AppendException(Reason.CLOSED, "the Raft log is not open"));
        }
        return result;
    }

    private void drain(RaftCore core) {
        drainScheduled.set(false);
        try {
            for (PendingAppend append = queue.poll(); append != null; append = queue.poll()) {
                append(append, core);
            }
            core.afterTask();
        } catch (RuntimeException | Error e) {
            core.fail(e); // The event loop would only log the failure, and commits would hang.
        }
    }

    private static void append(PendingAppend append, RaftCore core) {
        try {
            core.append(append);
        } catch (RuntimeException | Error e) {
            append.fail(Reason.UNKNOWN, "the Raft log failed: " + FailureText.of(e));
            throw e;
        }
    }

    /** Fails all queued appends. */
    void failAll(AppendException cause) {
        for (PendingAppend append = queue.poll(); append != null; append = queue.poll()) {
            append.future.completeExceptionally(cause);
        }
    }
}
