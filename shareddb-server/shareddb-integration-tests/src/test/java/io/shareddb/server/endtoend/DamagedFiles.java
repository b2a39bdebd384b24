package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.node.layout.NodeLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** Damages a node's files as a failing disk would. The node must not be running. Stateless. */
public final class DamagedFiles {
    private static final int FIRST_PAYLOAD_OFFSET = 64 + 48; // Skips the segment header and the first record's header.

    private DamagedFiles() {}

    /**
     * Flips one bit in the first record of the newest log segment.
     *
     * @return the damaged segment
     */
    public static Path flipBitInLog(NodeLayout layout) throws IOException {
        List<Path> segments = segments(layout);
        assertThat(segments).isNotEmpty();
        Path newest = segments.get(segments.size() - 1);
        flipBit(newest, FIRST_PAYLOAD_OFFSET);
        return newest;
    }

    /** Returns the log segments, oldest first. */
    public static List<Path> segments(NodeLayout layout) throws IOException {
        try (Stream<Path> files = Files.list(layout.log())) {
            return files.filter(file -> file.toString().endsWith(".segment"))
                    .sorted()
                    .toList();
        }
    }

    private static void flipBit(Path file, long offset) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.allocate(1);
            channel.read(bytes, offset);
            bytes.put(0, (byte) (bytes.get(0) ^ 0x10)).flip();
            channel.write(bytes, offset);
        }
    }

    /** Truncates the engine's system tablespace to half its size. */
    public static void truncateTablespace(NodeLayout layout) throws IOException {
        Path file = layout.data().resolve("ibdata1");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(channel.size() / 2);
        }
    }
}
