package io.shareddb.proxy.mysql.client;

import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.core.ByteBudget;
import io.shareddb.proxy.core.NodeMemory;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** One session's share of the {@link NodeMemory}. Event loop only. */
public final class SessionMemory {
    /** The bytes that each session may use without a reservation, so that large commands cannot block small ones. */
    private static final int UNRESERVED_BYTES = 16 << 10;

    private final NodeMemory node;
    private final Runnable onGranted;
    private ByteBudget.@Nullable Reservation reservation;
    private OptionalLong admittedNanos = OptionalLong.empty();
    private long retainedBytes;
    private boolean stalled; // The session holds a permit for a stalled response.

    /** Creates an empty share. {@code onGranted} runs on any thread when a command that had to wait may be read. */
    SessionMemory(NodeMemory node, Runnable onGranted) {
        this.node = node;
        this.onGranted = onGranted;
    }

    /**
     * Returns whether the next command may be buffered. If not, the session waits in the node's queue.
     *
     * @param mayHoldLocks whether this session may hold locks that block other commands in the engine
     */
    public boolean admitCommand(int bytes, boolean mayHoldLocks) {
        if (bytes <= UNRESERVED_BYTES) {
            return true;
        }
        if (reservation == null) {
            reservation = node.commands().reserve(bytes, mayHoldLocks, onGranted);
        }
        if (admittedNanos.isEmpty() && reservation.isGranted()) {
            admittedNanos = OptionalLong.of(System.nanoTime());
        }
        return admittedNanos.isPresent();
    }

    /**
     * Returns whether other commands are waiting while this session has held a reservation for longer than
     * {@code limit}.
     */
    public boolean blocksOthersLongerThan(Duration limit, long nowNanos) {
        return reservation != null
                && admittedNanos.isPresent()
                && nowNanos - admittedNanos.getAsLong() > limit.toNanos()
                && reservation.isContended();
    }

    /**
     * Returns an error if retaining {@code bytes} more would exceed the limit. One session may use half of the budget.
     */
    public Optional<ErrPacket> checkRetainLimit(long bytes) {
        long total = retainedBytes + bytes;
        long limit = node.maxRetainedBytes() / 2;
        return bytes == 0 || total <= UNRESERVED_BYTES || (total <= limit && node.canRetain(bytes))
                ? Optional.empty()
                : Optional.of(ProxyErrors.sessionMemoryFull(limit, node.maxRetainedBytes()));
    }

    /** Releases the reservation of the last command, and records how many bytes the session now retains. */
    public void commandEnded(long retainedNow) {
        if (reservation != null) {
            reservation.release();
            reservation = null;
            admittedNanos = OptionalLong.empty();
        }
        if (retainedNow != retainedBytes) {
            node.retain(retainedNow - retainedBytes);
            retainedBytes = retainedNow;
        }
    }

    /** Counts a response that waits for a slow client. Returns false if the node's budget is exhausted. */
    public boolean responseStalled() {
        stalled = stalled || node.stalledResponses().tryAcquire();
        return stalled;
    }

    /** Releases the permit for a stalled response that the client has read or will never read. */
    public void responseDrained() {
        if (stalled) {
            stalled = false;
            node.stalledResponses().release();
        }
    }
}
