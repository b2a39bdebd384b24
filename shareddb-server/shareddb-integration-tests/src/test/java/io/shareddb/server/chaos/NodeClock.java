package io.shareddb.server.chaos;

import io.shareddb.junit.internal.Processes;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Shifts the wall clock that one node's processes see. It preloads a library built from
 * {@code src/test/native/clock.c}, which adds no cost to reading the time. Monotonic clocks are not affected, just as
 * when an administrator sets the time. Not thread-safe.
 */
final class NodeClock {
    private static final Path SOURCE = Path.of("src", "test", "native", "clock.c");

    private final Path library;
    private final Path offsetFile;

    private NodeClock(Path library, Path offsetFile) {
        this.library = library;
        this.offsetFile = offsetFile;
    }

    /**
     * Creates a clock with an offset of zero.
     *
     * @param offsetFile the file to create for this clock's offset
     * @return the clock, or empty if no C compiler is available
     */
    static Optional<NodeClock> of(Path offsetFile) throws IOException {
        Path library = Path.of("target", "clock.so").toAbsolutePath();
        if (!Files.exists(library)
                && !Processes.tryRun(
                        "cc", "-O2", "-shared", "-fPIC", "-o", library.toString(), SOURCE.toString(), "-ldl")) {
            return Optional.empty();
        }
        NodeClock clock = new NodeClock(library, offsetFile);
        clock.setOffset(0);
        return Optional.of(clock);
    }

    /** Returns the environment variables that make a process and its children use this clock. */
    Map<String, String> environment() {
        // Engines inherit the variables with the prefix LD_.
        return Map.of("LD_PRELOAD", library.toString(), "LD_WRONG_CLOCK_FILE", offsetFile.toString());
    }

    /**
     * Sets the offset from the real time.
     *
     * @param seconds the offset; a negative value sets the clock back
     */
    void setOffset(long seconds) {
        try (RandomAccessFile file = new RandomAccessFile(offsetFile.toFile(), "rw")) {
            file.write(ByteBuffer.allocate(Long.BYTES)
                    .order(ByteOrder.nativeOrder())
                    .putLong(seconds)
                    .array());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
