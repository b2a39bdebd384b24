package io.shareddb.log.segment;

import io.shareddb.log.LogCorruptException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Records which segment file is the newest and its minimum length. Recovery uses this state to detect a missing or
 * shortened file, which means that durable records were lost. Not thread-safe.
 *
 * <p>The state is saved after a segment is created and before one is deleted or truncated. It is kept in an
 * {@link AtomicFile} with this layout:
 *
 * <pre>
 * int&lt;2&gt; version, 1 | int&lt;8&gt; first index of the segment, or 0 if there is none | int&lt;8&gt; bytes
 * </pre>
 */
final class NewestSegment {
    static final String FILE_NAME = "newest";

    private static final short VERSION = 1;
    private static final int BYTES = 18;

    /**
     * The stored state.
     *
     * @param firstIndex the index of the segment's first record, or 0 if there is no segment
     * @param bytes the minimum length of the file
     */
    record State(long firstIndex, long bytes) {
        static final State NONE = new State(0, 0);
    }

    private final AtomicFile file;
    private Optional<State> state;

    private NewestSegment(AtomicFile file, Optional<State> state) {
        this.file = file;
        this.state = state;
    }

    /**
     * Loads the stored state, if there is any.
     *
     * @throws LogCorruptException if the file is corrupt
     */
    static NewestSegment open(Disk disk) throws IOException {
        AtomicFile file = new AtomicFile(disk, FILE_NAME);
        Optional<ByteBuffer> content = file.read();
        if (content.isPresent()
                && (content.get().remaining() != BYTES || content.get().getShort(0) != VERSION)) {
            throw new LogCorruptException(disk.describe() + "/" + FILE_NAME + " has an unsupported format");
        }
        return new NewestSegment(file, content.map(in -> new State(in.getLong(2), in.getLong(10))));
    }

    /** Returns the last saved state, if there is any. */
    Optional<State> state() {
        return state;
    }

    /** Durably saves the state, unless it is unchanged. */
    void save(State updated) throws IOException {
        if (state.filter(updated::equals).isPresent()) {
            return;
        }
        file.write(ByteBuffer.allocate(BYTES)
                .putShort(VERSION)
                .putLong(updated.firstIndex())
                .putLong(updated.bytes())
                .flip());
        state = Optional.of(updated);
    }
}
