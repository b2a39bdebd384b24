package io.shareddb.proxy.mysql.reads;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Tells the followers which tables the leader's sessions have locked for writing. The notes travel in the log, so a
 * follower knows of a lock before it applies a change that was made under it. Thread-safe.
 */
public final class TableLocks {
    /** The note is repeated for nodes that restart, because they do not read the log before their snapshot. */
    private static final Duration REPEAT_INTERVAL = Duration.ofMillis(500);

    private final Function<ByteBuffer, CompletionStage<?>> appendNote;
    private final BooleanSupplier isLeader;
    private final Map<Channel, TableSet> byConnection = new ConcurrentHashMap<>();
    private final ChannelFutureListener onClosed = closed -> release(closed.channel());
    private boolean repetitionScheduled; // Guarded by this, which also keeps the notes in order.

    TableLocks(Function<ByteBuffer, CompletionStage<?>> appendNote, BooleanSupplier isLeader) {
        this.appendNote = appendNote;
        this.isLeader = isLeader;
    }

    /**
     * Announces that an engine connection is about to lock {@code tables}, until {@link #release} or its end.
     *
     * @return a stage that completes on any thread when the note is committed
     */
    public CompletionStage<?> acquire(Channel connection, TableSet tables) {
        // The statement releases the connection's former locks first, and changes nothing under them.
        if (byConnection.put(connection, tables) == null) {
            connection.closeFuture().addListener(onClosed);
        }
        return announce(connection.eventLoop());
    }

    /** Announces that an engine connection holds no locks. Cheap if it had none. */
    public void release(Channel connection) {
        if (byConnection.remove(connection) != null) {
            connection.closeFuture().removeListener(onClosed);
            announce(connection.eventLoop());
        }
    }

    private synchronized CompletionStage<?> announce(EventLoop loop) {
        TableSet locked = byConnection.values().stream().reduce(TableSet.NONE, TableSet::plus);
        CompletionStage<?> committed = appendNote.apply(LockNote.write(locked));
        committed.whenComplete((done, failure) -> {
            if (failure != null || !byConnection.isEmpty()) {
                scheduleRepetition(loop);
            }
        });
        return committed;
    }

    private synchronized void scheduleRepetition(EventLoop loop) {
        if (!repetitionScheduled && isLeader.getAsBoolean()) {
            repetitionScheduled = true;
            var _ = loop.schedule(() -> repeat(loop), REPEAT_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private synchronized void repeat(EventLoop loop) {
        repetitionScheduled = false;
        announce(loop);
    }
}
