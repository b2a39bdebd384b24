package io.shareddb.proxy.continuity;

import io.shareddb.proxy.core.SessionMemory;
import io.shareddb.proxy.stats.Obstacle;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a session's open transaction, with a digest of each answer. A journal uses at most {@link
 * #MAX_BYTES} of the session's memory. Event loop only.
 *
 * @param <T> the family's type of request
 */
public final class Journal<T> {
    public static final int MAX_BYTES = 1 << 20;

    private static final int ENTRY_BYTES = 200;

    private final SessionMemory memory;
    private List<Entry<T>> entries = new ArrayList<>();
    private long bytes;
    private @Nullable Obstacle obstacle = Obstacle.NOT_REPEATABLE;

    /** A request, and the result of {@link AnswerDigest#finish} for the answer that the client has received. */
    public record Entry<T>(T request, ByteBuffer digest) {}

    public Journal(SessionMemory memory) {
        this.memory = memory;
    }

    /** Starts the journal of another transaction, which is recorded only if {@code reason} is null. */
    public void restart(@Nullable Obstacle reason) {
        if (bytes > 0) {
            memory.retain(-bytes);
            bytes = 0;
            entries = new ArrayList<>();
        }
        obstacle = reason;
    }

    /** Frees the entries, because the transaction cannot be replayed. The first reason is kept. */
    public void abandon(Obstacle reason) {
        if (isComplete()) {
            restart(reason);
        }
    }

    /** Adds a request that occupies {@code requestBytes} on the heap. Has no effect on an incomplete journal. */
    public void add(T request, long requestBytes, AnswerDigest answer) {
        long growth = ENTRY_BYTES + requestBytes;
        if (bytes + growth > MAX_BYTES || !memory.canRetain(growth)) {
            abandon(Obstacle.JOURNAL_FULL);
        } else if (isComplete()) {
            memory.retain(growth);
            bytes += growth;
            entries.add(new Entry<>(request, answer.finish()));
        }
    }

    /** Returns whether the journal has every request of the transaction so far. */
    public boolean isComplete() {
        return obstacle == null;
    }

    /** Returns the reason why the journal is incomplete, or null. */
    public @Nullable Obstacle obstacle() {
        return obstacle;
    }

    public List<Entry<T>> entries() {
        return List.copyOf(entries);
    }

    public long retainedBytes() {
        return bytes;
    }
}
