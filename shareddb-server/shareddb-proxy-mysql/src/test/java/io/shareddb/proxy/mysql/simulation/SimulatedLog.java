package io.shareddb.proxy.mysql.simulation;

import io.shareddb.log.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The entries that a quorum has committed. Each node learns of them at its own pace. */
final class SimulatedLog {
    private final List<Entry> entries = new ArrayList<>();
    private final List<Consumer<Entry>> listeners = new ArrayList<>();
    private @Nullable Epoch epoch;

    /** An event that all nodes see in the same order. */
    sealed interface Entry permits Election, Epoch, Transaction {}

    /** The start of a period without a known leader. */
    record Election() implements Entry {}

    /**
     * The start of an epoch.
     *
     * @param reign the first of the consecutive epochs that {@code leader} has opened
     */
    record Epoch(long number, NodeId leader, long reign) implements Entry {}

    /**
     * A transaction that an engine has committed.
     *
     * @param values the rows that it has inserted
     * @param savepoint the statement that wrote its marker, or an empty string
     */
    record Transaction(String gtid, List<Integer> values, String savepoint) implements Entry {}

    void addListener(Consumer<Entry> listener) {
        listeners.add(listener);
    }

    void beginElection() {
        append(new Election());
    }

    void openEpoch(NodeId leader) {
        long number = epoch == null ? 1 : epoch.number() + 1;
        epoch = new Epoch(number, leader, epoch != null && epoch.leader().equals(leader) ? epoch.reign() : number);
        append(epoch);
    }

    Epoch epoch() {
        return Objects.requireNonNull(epoch);
    }

    /** Appends a transaction, unless another node has led since its engine committed it in {@code reign}. */
    void offer(Transaction transaction, long reign) {
        if (reign == epoch().reign()) {
            append(transaction);
        }
    }

    private void append(Entry entry) {
        entries.add(entry);
        listeners.forEach(listener -> listener.accept(entry));
    }

    List<Transaction> transactions() {
        return entries.stream()
                .filter(Transaction.class::isInstance)
                .map(Transaction.class::cast)
                .toList();
    }

    /** Returns the inserted rows of all transactions, in order. */
    List<Integer> values() {
        return transactions().stream()
                .flatMap(transaction -> transaction.values().stream())
                .toList();
    }
}
