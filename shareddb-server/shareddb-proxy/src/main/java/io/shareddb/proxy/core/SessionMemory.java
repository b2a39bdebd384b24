package io.shareddb.proxy.core;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** One session's share of the {@link NodeMemory}. Event loop only. */
public final class SessionMemory {
    /** The bytes that each session may use without a reservation, so that large commands cannot block small ones. */
    public static final int UNRESERVED_BYTES = 16 << 10;

    private final NodeMemory node;
    private final Runnable onGranted;
    private ByteBudget.@Nullable Reservation reservation;
    private OptionalLong admittedNanos = OptionalLong.empty();
    private long retainedBytes;
    private boolean stalled; // The session holds a permit for a stalled response.

    /** Creates an empty share. {@code onGranted} runs on any thread when a command that had to wait may be read. */
    public SessionMemory(NodeMemory node, Runnable onGranted) {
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

    /** Returns whether the session may retain {@code bytes} more. One session may use half of the budget. */
    public boolean canRetain(long bytes) {
        long total = retainedBytes + bytes;
        return bytes == 0 || total <= UNRESERVED_BYTES || (total <= maxRetainedBytes() && node.canRetain(bytes));
    }

    /**
     * Returns an error unless {@link #canRetain} holds.
     *
     * @param error creates the error from the session's limit and the node's limit, both in bytes
     */
    public <E> Optional<E> checkRetainLimit(long bytes, BiFunction<Long, Long, E> error) {
        return canRetain(bytes)
                ? Optional.empty()
                : Optional.of(error.apply(maxRetainedBytes(), node.maxRetainedBytes()));
    }

    private long maxRetainedBytes() {
        return node.maxRetainedBytes() / 2;
    }

    /** Adds {@code bytes} to the state that the session retains; {@code bytes} is negative for freed state. */
    public void retain(long bytes) {
        if (bytes != 0) {
            node.retain(bytes);
            retainedBytes += bytes;
        }
    }

    /** Releases the reservation of the last command, and records how many bytes the session now retains. */
    public void commandEnded(long retainedNow) {
        releaseCommand();
        retain(retainedNow - retainedBytes);
    }

    /** Releases the reservation of the last command, if it has one. */
    public void releaseCommand() {
        if (reservation != null) {
            reservation.release();
            reservation = null;
            admittedNanos = OptionalLong.empty();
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
