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
    private final Set<String> definitions = new HashSet<>(); // The GTIDs of local DDL statements.
    private int durable;
    private String position = "";
    private boolean empty = true;
    private boolean halfLoaded;
    private boolean torn;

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
        halfLoaded = false;
    }

    boolean halfLoaded() {
        return halfLoaded;
    }

    void beginLoading() {
        load(List.of(), "");
        halfLoaded = true;
    }

    /** Loads the snapshot and syncs it, and only then clears the marker of an incomplete load. */
    void finishLoading(List<ModelTransaction> content, String at) {
        load(content, at);
        sync();
        halfLoaded = false;
    }

    private void load(List<ModelTransaction> content, String at) {
        changes.clear();
        binlog.clear();
        definitions.clear();
        rows.clear();
        position = "";
        durable = 0;
        torn = false;
        content.forEach(transaction -> apply(new Change(transaction, null)));
        apply(new Change(null, at));
    }

    /** Returns a key of {@code transaction} that already exists, or null if there is none. */
    @Nullable
    String conflict(ModelTransaction transaction) {
        return transaction.keys().stream().filter(rows::containsKey).findFirst().orElse(null);
    }

    /** Applies a transaction like an applier. The position is stored in the tables, so both change atomically. */
    void applied(ModelTransaction transaction) {
        apply(new Change(transaction, transaction.gtid()));
    }

    void setPosition(String to) {
        apply(new Change(null, to));
    }

    /** Performs the first phase of a local commit, which writes the binlog. */
    void logged(ModelTransaction transaction) {
        binlog.add(transaction);
    }

    /** Performs the second phase of a local commit, which updates the tables. */
    void committed(ModelTransaction transaction) {
        if (!holds(transaction)) {
            apply(new Change(transaction, null));
        }
    }

    /** Executes a DDL statement. It takes effect immediately and cannot be rolled back. */
    void defined(ModelTransaction transaction) {
        logged(transaction);
        committed(transaction);
        definitions.add(transaction.gtid());
        durable = changes.size(); // Engines sync on each DDL statement, regardless of their commit settings.
    }

    private boolean holds(ModelTransaction transaction) {
        return transaction.keys().stream().anyMatch(key -> transaction.gtid().equals(rows.get(key)));
    }

    private void apply(Change change) {
        changes.add(change);
        ModelTransaction transaction = change.transaction();
        if (transaction != null) {
            transaction.keys().forEach(key -> rows.put(key, transaction.gtid()));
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
        return binlog.isEmpty() ? "" : binlog.get(binlog.size() - 1).gtid();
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
        durable = changes.size();
        torn = false;
    }

    /**
     * Records that a local commit was not synced. A power loss can then leave the tables and the binlog inconsistent.
     */
    void leftUnsynced() {
        torn = true;
    }

    /** Simulates the engine's periodic background sync of its tables. */
    void settle() {
        if (!torn) {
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
            kept = definitions.contains(binlog.get(i).gtid()) ? i + 1 : kept;
        }
        binlog.subList(0, kept).forEach(this::committed);
        binlog.subList(kept, binlog.size()).removeIf(transaction -> !holds(transaction));
    }

    /** Simulates a power loss, which drops either a suffix or an arbitrary subset of the unsynced commits. */
    void losePower(Random random) {
        if (!torn) {
            keep(durable + random.nextInt(changes.size() - durable + 1));
            return;
        }
        List<Change> unsynced = List.copyOf(changes.subList(durable, changes.size()));
        keep(durable);
        unsynced.stream().filter(change -> random.nextBoolean()).forEach(this::apply);
        binlog.subList(random.nextInt(binlog.size() + 1), binlog.size()).clear();
        sync();
    }

    private void keep(int count) {
        List<Change> kept = List.copyOf(changes.subList(0, count));
        changes.clear();
        rows.clear();
        position = "";
        kept.forEach(this::apply);
        sync();
    }
}
