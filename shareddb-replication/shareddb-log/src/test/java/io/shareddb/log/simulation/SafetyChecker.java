package io.shareddb.log.simulation;

import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Records the facts about the log that any node has observed, and fails if a later observation contradicts them. */
final class SafetyChecker {
    private record Committed(long term, String text) {}

    /** Element i - 1 is the entry with index i. */
    private final List<Committed> entries = new ArrayList<>();

    /** Element i is a hash of the entries up to index i. */
    private final List<Long> hashes = new ArrayList<>(List.of(17L));

    private final Map<Long, NodeId> leaders = new HashMap<>();
    private final Map<String, Long> indexes = new HashMap<>();
    private final Map<String, Position> acknowledged = new HashMap<>();
    private final Set<String> rejected = new HashSet<>();
    private final Map<Long, Members> members = new HashMap<>();
    private long lastAcknowledgedIndex;

    void recordLeader(long term, NodeId leader) {
        NodeId previous = leaders.putIfAbsent(term, leader);
        check(
                previous == null || previous.equals(leader),
                () -> "two leaders in term " + term + ": " + previous + " and " + leader);
    }

    /** Records that a node delivered this entry at this position. */
    void recordCommitted(NodeId node, Position position, String text) {
        Committed entry = new Committed(position.term(), text);
        int offset = (int) position.index() - 1;
        check(
                offset <= entries.size(),
                () -> node + " delivers entry " + position.index() + ", but no node has delivered the previous entry");
        if (offset < entries.size()) {
            check(
                    entries.get(offset).equals(entry),
                    () -> "entry " + position.index() + " was " + entries.get(offset) + ", but is " + entry + " on "
                            + node);
            return;
        }
        check(
                !rejected.contains(text),
                () -> text + " was rejected as not appended, but was committed as entry " + position.index());
        check(
                offset == 0 || entries.get(offset - 1).term() <= position.term(),
                () -> "the term decreases at entry " + position.index());
        entries.add(entry);
        hashes.add(hashes.get(offset) * 31 + entry.hashCode());
        if (!text.isEmpty()) {
            Long previous = indexes.putIfAbsent(text, position.index());
            check(
                    previous == null,
                    () -> text + " was committed twice, as entries " + previous + " and " + position.index());
        }
    }

    /** Records a membership that a node regards as committed. */
    void recordMembers(NodeId node, Members observed) {
        Members previous = members.putIfAbsent(observed.index(), observed);
        check(
                observed.index() == 0 || previous == null || previous.equals(observed),
                () -> "members of entry " + observed.index() + " were " + previous + ", but are " + observed + " on "
                        + node);
    }

    /** Returns the number of membership changes that were observed as committed. The initial membership has index 0. */
    long memberChanges() {
        return members.keySet().stream().filter(index -> index > 0).count();
    }

    void recordAcknowledged(String text, Position position) {
        check(
                position.index() <= entries.size()
                        && entries.get((int) position.index() - 1).equals(new Committed(position.term(), text)),
                () -> text + " was acknowledged at " + position + " before it was delivered there");
        acknowledged.put(text, position);
        lastAcknowledgedIndex = Math.max(lastAcknowledgedIndex, position.index());
    }

    void recordRejected(String text) {
        check(!indexes.containsKey(text), () -> text + " is committed, but was rejected as not appended");
        rejected.add(text);
    }

    long lastAcknowledgedIndex() {
        return lastAcknowledgedIndex;
    }

    long lastIndex() {
        return entries.size();
    }

    long termOf(long index) {
        return entries.get((int) index - 1).term();
    }

    long hash(long index) {
        return hashes.get((int) index);
    }

    boolean isCommitted(String text) {
        return indexes.containsKey(text);
    }

    int acknowledgedCount() {
        return acknowledged.size();
    }

    static void check(boolean condition, Supplier<String> message) {
        if (!condition) {
            throw new AssertionError(message.get());
        }
    }
}
