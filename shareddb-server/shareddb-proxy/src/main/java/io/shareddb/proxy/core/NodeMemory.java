package io.shareddb.proxy.core;

import io.shareddb.log.transport.Multiplexer;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory budgets that all sessions of a proxy share. Thread-safe.
 *
 * <p>A command waits until its budget has room. In contrast, exceeding the limit on retained state, such as prepared
 * statements, is an error, because waiting would not free anything. {@code docs/reference/files.md} lists the budgets.
 */
public final class NodeMemory {

    /**
     * The maximum output that is buffered for one slow client: the channel's high-water mark and one read, plus either
     * another read from the engine or the window of the stream from the leader.
     */
    static final int STALLED_RESPONSE_BYTES = (64 << 10) + Multiplexer.WINDOW_BYTES;

    private final ByteBudget commands;
    private final ByteBudget longStatements;
    private final long maxRetainedBytes;
    private final AtomicLong retainedBytes = new AtomicLong();
    private final Semaphore stalledResponses;
    private final Semaphore decompressionKilobytes;

    /** Derives all budgets from {@code heapBytes}, which is also the JVM's default limit of direct memory. */
    public NodeMemory(long heapBytes) {
        this.commands = new ByteBudget(heapBytes / 8);
        this.longStatements = new ByteBudget(heapBytes / 3);
        this.maxRetainedBytes = heapBytes / 4;
        this.stalledResponses = permits(heapBytes / 4 / STALLED_RESPONSE_BYTES);
        this.decompressionKilobytes = permits(heapBytes / 2 / 1024);
    }

    private static Semaphore permits(long count) {
        return new Semaphore((int) Math.min(count, Integer.MAX_VALUE));
    }

    /** Returns the budget that a command occupies from its arrival until its response. */
    public ByteBudget commands() {
        return commands;
    }

    /**
     * Returns the budget of long statements. A statement releases its reservation once it is sent, so it never holds
     * one while it waits for a lock in the engine.
     */
    public ByteBudget longStatements() {
        return longStatements;
    }

    /** Returns a semaphore with one permit for each response that may wait for a slow client. */
    public Semaphore stalledResponses() {
        return stalledResponses;
    }

    /** Returns a semaphore with one permit for each KB that incomplete compressed packets may hold. */
    public Semaphore decompressionKilobytes() {
        return decompressionKilobytes;
    }

    public long maxRetainedBytes() {
        return maxRetainedBytes;
    }

    public boolean canRetain(long bytes) {
        return retainedBytes.get() + bytes <= maxRetainedBytes;
    }

    /** Adds {@code bytes} to the total of retained state; {@code bytes} is negative for state that was freed. */
    public void retain(long bytes) {
        retainedBytes.addAndGet(bytes);
    }
}
