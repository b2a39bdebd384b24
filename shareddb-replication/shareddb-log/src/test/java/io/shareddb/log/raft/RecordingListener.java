package io.shareddb.log.raft;

import io.shareddb.log.LogEntry;
import io.shareddb.log.LogListener;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Records the entries and events that the log delivers. Thread-safe. */
class RecordingListener implements LogListener {
    private final List<String> entries = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private long lastIndex;
    private long leadingTerm;

    @Override
    public synchronized void onCommitted(LogEntry entry) {
        if (entry.position().index() <= lastIndex) {
            return;
        }
        if (entry.position().index() != lastIndex + 1) {
            events.add("gap before " + entry.position());
        }
        lastIndex = entry.position().index();
        String text = StandardCharsets.UTF_8.decode(entry.payload()).toString();
        if (!text.isEmpty()) {
            entries.add(text);
        }
    }

    @Override
    public synchronized ByteBuffer takeSnapshot() {
        return ByteBuffer.wrap(String.join("\n", entries).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public synchronized void onSnapshot(Position position, ByteBuffer snapshot, long firstIndex) {
        lastIndex = position.index();
        entries.clear();
        String text = StandardCharsets.UTF_8.decode(snapshot).toString();
        if (!text.isEmpty()) {
            entries.addAll(List.of(text.split("\n", -1)));
        }
        events.add("snapshot " + position.index() + " first " + firstIndex);
    }

    @Override
    public synchronized void onLeader(long term) {
        leadingTerm = term;
        events.add("leader " + term);
    }

    @Override
    public synchronized void onNotLeader(long term) {
        leadingTerm = 0;
        events.add("not leader " + term);
    }

    @Override
    public synchronized void onLeaderChanged(Optional<NodeId> leader, long term) {
        events.add("leader is " + leader.map(NodeId::value).orElse("nobody") + " in " + term);
    }

    @Override
    public synchronized void onReseedRequired(long firstAvailable) {
        events.add("reseed " + firstAvailable);
    }

    @Override
    public synchronized void onFatal(Throwable cause) {
        events.add("fatal " + cause);
    }

    /** Returns the term in which the node is the leader, or 0 if it is not the leader. */
    synchronized long leadingTerm() {
        return leadingTerm;
    }

    synchronized List<String> entries() {
        return List.copyOf(entries);
    }

    synchronized List<String> events() {
        return List.copyOf(events);
    }
}
