package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Reads the notes through every node with the weakest consistency, and collects all that any read returned. */
final class NoteReaders implements AutoCloseable {
    private static final int PAUSE_MILLIS = 50;

    private final Set<String> seen = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService executor;

    NoteReaders(Notes notes) {
        List<TestNode> nodes = notes.cluster().nodes();
        executor = Executors.newScheduledThreadPool(nodes.size());
        for (TestNode node : nodes) {
            var _ = executor.scheduleWithFixedDelay(() -> read(notes, node), 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void read(Notes notes, TestNode node) {
        try {
            seen.addAll(notes.read(node, "eventual"));
        } catch (SQLException e) {
            // A node may refuse to serve while it is down or under repair.
        }
    }

    /** Waits until the readers have seen all of {@code expected}, and asserts that they saw no other note. */
    void assertSawOnly(String... expected) {
        Poll.until(
                () -> "the readers see all notes: " + seen, Notes.TIMEOUT, () -> seen.containsAll(List.of(expected)));
        assertThat(seen).containsOnly(expected);
    }

    @Override
    public void close() {
        executor.shutdown();
        Poll.until("the readers have stopped", Notes.TIMEOUT, executor::isTerminated);
    }
}
