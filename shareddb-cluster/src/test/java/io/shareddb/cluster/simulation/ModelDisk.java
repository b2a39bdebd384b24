package io.shareddb.cluster.simulation;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The persistent state of a simulated engine: its tables, which include the applied position, and its binlog. All of it
 * survives a process exit.
 */
final class ModelDisk {
    /** A change to the tables: a transaction, or an explicit update of the position. */
    private record Change(
            @Nullable ModelTransaction transaction,
            @Nullable String position) {}

    private final List<Change> changes = new ArrayList<>();
    private final List<ModelTransaction> binlog = new ArrayList<>();
    private final Map<String, String> rows = new LinkedHashMap<>();
    private final Set<String> ddlGtids = new HashSet<>(); // The GTIDs of local DDL statements.
    private int durableChanges;
    private String position = "";
    private boolean empty = true;
    private boolean partlyLoaded;
    private boolean hasUnsyncedCommits;

    /** Returns whether the data directory is empty. The first start initializes it. */
    boolean isEmpty() {
        return empty;
    }

    void initialize() {
        empty = false;
    }

    void wipe() {
        load(List.of(), "");
        empty = true;
        partlyLoaded = false;
    }

    boolean partlyLoaded() {
        return partlyLoaded;
    }

    void beginLoading() {
        load(List.of(), "");
        partlyLoaded = true;
    }

    /** Loads the snapshot and syncs it, and only then clears the marker of an incomplete load. */
    void finishLoading(List<ModelTransaction> content, String snapshotPosition) {
        load(content, snapshotPosition);
        sync();
        partlyLoaded = false;
    }

    private void load(List<ModelTransaction> content, String snapshotPosition) {
        changes.clear();
        binlog.clear();
        ddlGtids.clear();
        rows.clear();
        position = "";
        durableChanges = 0;
        hasUnsyncedCommits = false;
        content.forEach(transaction -> apply(new Change(transaction, null)));
        apply(new Change(null, snapshotPosition));
    }

    /** Returns a key of {@code transaction} that already exists, or null if there is none. */
    @Nullable
    String findConflictingKey(ModelTransaction transaction) {
        return transaction.keys().stream().filter(rows::containsKey).findFirst().orElse(null);
    }

    /** Applies a transaction like an applier. The position is stored in the tables, so both change atomically. */
    void applyReplicated(ModelTransaction transaction) {
        apply(new Change(transaction, transaction.transactionId()));
    }

    void setPosition(String newPosition) {
        apply(new Change(null, newPosition));
    }

    /** Performs the first phase of a local commit, which writes the binlog. */
    void appendToBinlog(ModelTransaction transaction) {
        binlog.add(transaction);
    }

    /** Performs the second phase of a local commit, which updates the tables. */
    void commit(ModelTransaction transaction) {
        if (!contains(transaction)) {
            apply(new Change(transaction, null));
        }
    }

    /** Executes a DDL statement. It takes effect immediately and cannot be rolled back. */
    void executeDdl(ModelTransaction transaction) {
        appendToBinlog(transaction);
        commit(transaction);
        ddlGtids.add(transaction.transactionId());
        durableChanges = changes.size(); // Engines sync on each DDL statement, regardless of their commit settings.
    }

    private boolean contains(ModelTransaction transaction) {
        return transaction.keys().stream()
                .anyMatch(key -> transaction.transactionId().equals(rows.get(key)));
    }

    private void apply(Change change) {
        changes.add(change);
        ModelTransaction transaction = change.transaction();
        if (transaction != null) {
            transaction.keys().forEach(key -> rows.put(key, transaction.transactionId()));
        }
        if (change.position() != null) {
            position = change.position();
        }
    }

    /** Returns the position that the engine has applied as a follower. */
    String position() {
        return position;
    }

    /** Returns the local transactions, whether committed or not. */
    List<ModelTransaction> binlog() {
        return binlog;
    }

    String lastLogged() {
        return binlog.isEmpty() ? "" : binlog.get(binlog.size() - 1).transactionId();
    }

    /** Returns the GTID of each row by its key. */
    Map<String, String> rows() {
        return rows;
    }

    /** Returns the transactions in local commit order. */
    List<ModelTransaction> transactions() {
        List<ModelTransaction> all = new ArrayList<>();
        for (Change change : changes) {
            if (change.transaction() != null) {
                all.add(change.transaction());
            }
        }
        return all;
    }

    /** Returns the number that follows the last applied or local transaction. */
    long nextNumber() {
        return 1 + Math.max(ModelTransaction.number(position), ModelTransaction.number(lastLogged()));
    }

    void sync() {
        durableChanges = changes.size();
        hasUnsyncedCommits = false;
    }

    /**
     * Records that a local commit was not synced. A power loss can then leave the tables and the binlog inconsistent.
     */
    void markUnsynced() {
        hasUnsyncedCommits = true;
    }

    /** Simulates the engine's periodic background sync of its tables. */
    void backgroundSync() {
        if (!hasUnsyncedCommits) {
            sync();
        }
    }

    /**
     * Simulates crash recovery. Logged transactions up to the last DDL statement are committed. Later uncommitted
     * transactions are removed from the binlog.
     */
    void recover() {
        int kept = 0;
        for (int i = 0; i < binlog.size(); i++) {
            kept = ddlGtids.contains(binlog.get(i).transactionId()) ? i + 1 : kept;
        }
        binlog.subList(0, kept).forEach(this::commit);
        binlog.subList(kept, binlog.size()).removeIf(transaction -> !contains(transaction));
    }

    /** Simulates a power loss, which drops either a suffix or an arbitrary subset of the unsynced commits. */
    void losePower(Random random) {
        if (!hasUnsyncedCommits) {
            truncateChanges(durableChanges + random.nextInt(changes.size() - durableChanges + 1));
            return;
        }
        List<Change> unsynced = List.copyOf(changes.subList(durableChanges, changes.size()));
        truncateChanges(durableChanges);
        unsynced.stream().filter(change -> random.nextBoolean()).forEach(this::apply);
        binlog.subList(random.nextInt(binlog.size() + 1), binlog.size()).clear();
        sync();
    }

    private void truncateChanges(int count) {
        List<Change> kept = List.copyOf(changes.subList(0, count));
        changes.clear();
        rows.clear();
        position = "";
        kept.forEach(this::apply);
        sync();
    }
}
