package io.shareddb.cluster.simulation;

import io.shareddb.log.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Records the outcomes reported to clients and the history observed on each node. Any contradiction fails the schedule.
 */
final class Ledger {
    /** One transaction of the history and its epoch. */
    private record Entry(long epoch, ModelTransaction transaction) {}

    private final DeterministicScheduler scheduler;
    private final List<Entry> entries = new ArrayList<>();
    private final Map<String, Long> seqByKey = new HashMap<>(); // Maps row keys to sequence numbers.
    private final Map<Long, NodeId> leaderByTerm = new HashMap<>();
    private final Map<Long, NodeId> writerByEpoch = new HashMap<>();
    private final Map<String, String> acknowledged = new HashMap<>(); // Maps row keys to GTIDs.
    private final Set<String> rolledBack = new HashSet<>();
    private int unknownOutcomes;

    Ledger(DeterministicScheduler scheduler) {
        this.scheduler = scheduler;
    }

    void check(boolean condition, Supplier<String> message) {
        if (!condition) {
            AssertionError violation = new AssertionError(message.get());
            scheduler.fail(violation);
            throw violation;
        }
    }

    void recordLeader(long term, NodeId leader) {
        NodeId existing = leaderByTerm.putIfAbsent(term, leader);
        check(
                existing == null || existing.equals(leader),
                () -> "two leaders in term " + term + ": " + existing + " and " + leader);
    }

    /** Records a transaction that {@code node} has read from its history. */
    void recordCommitted(NodeId node, long seq, long epoch, ModelTransaction transaction) {
        Entry entry = new Entry(epoch, transaction);
        if (seq <= entries.size()) {
            Entry existing = entries.get((int) seq - 1);
            check(existing.equals(entry), () -> "seq " + seq + " is " + existing + ", but on " + node + " " + entry);
            return;
        }
        check(
                seq == entries.size() + 1,
                () -> node + " has seq " + seq + " after " + entries.size() + ": the sequence has a gap");
        entries.add(entry);
        for (String key : transaction.keys()) {
            Long previousSeq = seqByKey.putIfAbsent(key, seq);
            check(previousSeq == null, () -> key + " is in seq " + previousSeq + " and " + seq);
            check(
                    !rolledBack.contains(key),
                    () -> key + " was reported as rolled back, but was committed as seq " + seq);
        }
    }

    void recordAcknowledged(NodeId node, long epoch, String transactionId, List<String> keys) {
        NodeId existing = writerByEpoch.putIfAbsent(epoch, node);
        check(
                existing == null || existing.equals(node),
                () -> "two nodes acknowledged in epoch " + epoch + ": " + existing + " and " + node);
        keys.forEach(key -> acknowledged.put(key, transactionId));
    }

    void recordRolledBack(List<String> keys) {
        for (String key : keys) {
            check(
                    !seqByKey.containsKey(key),
                    () -> key + " was committed as seq " + seqByKey.get(key) + ", but was reported as rolled back");
            rolledBack.add(key);
        }
    }

    void recordUnknownOutcome() {
        unknownOutcomes++;
    }

    long lastSeq() {
        return entries.size();
    }

    /** Checks that every acknowledged row is in the history. */
    void checkAcknowledged() {
        acknowledged.forEach((key, transactionId) -> {
            Long seq = seqByKey.get(key);
            check(seq != null, () -> key + " was acknowledged as " + transactionId + ", but is lost");
        });
    }

    private Map<String, String> expectedRows() {
        Map<String, String> expected = new HashMap<>();
        entries.forEach(entry -> entry.transaction()
                .keys()
                .forEach(key -> expected.put(key, entry.transaction().transactionId())));
        return expected;
    }

    /** Returns whether {@code disk} holds exactly the rows of the history. */
    boolean matches(ModelDisk disk) {
        return disk.rows().equals(expectedRows());
    }

    /** Checks that the engine of {@code node} holds exactly the rows of the history. */
    void checkContent(NodeId node, ModelDisk disk) {
        Map<String, String> expected = expectedRows();
        Map<String, String> found = disk.rows();
        check(found.equals(expected), () -> {
            Set<String> missing = new TreeSet<>(Comparator.comparingLong(ModelTransaction::number));
            expected.forEach((key, transactionId) -> {
                if (!found.containsKey(key)) {
                    missing.add(transactionId);
                }
            });
            Set<String> extra = new HashSet<>(found.keySet());
            extra.removeAll(expected.keySet());
            return "the engine of " + node + " differs from the history of " + entries.size() + " transactions: lacks "
                    + missing + ", has extra " + extra;
        });
    }

    int acknowledgedCount() {
        return acknowledged.size();
    }

    String describe() {
        return entries.size() + " transactions, " + acknowledged.size() + " rows acknowledged, " + rolledBack.size()
                + " rolled back, " + unknownOutcomes + " transactions unknown";
    }
}
