package io.shareddb.engine.mysql.history;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What the index knows transactions by: hashes of 48 bits. Two terms may collide, so whatever the index finds is
 * checked against the log. The hash is part of the files' format. Stateless.
 */
final class IndexTerms {
    private static final long FNV_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;
    private static final long STATEMENT = hash("statement");
    private static final long NO_ROWS = hash("no rows");

    private IndexTerms() {}

    static long key(String table, String key) {
        return hash("key", table, key);
    }

    /** Stands for all keys of {@code table}, where a transaction has too many. */
    static long anyKey(String table) {
        return hash("any key", table);
    }

    static long marker(CommitMarker marker) {
        return hash("marker", marker.id());
    }

    /** The terms of {@code transaction}, but for keys and marker. */
    static Set<Long> of(TransactionOverview transaction) {
        Set<Long> terms = new HashSet<>();
        boolean listed = !HistoryFilter.isOwn(transaction);
        for (TableCounts table : transaction.tables()) {
            for (HistoryFilter.Kind kind : HistoryFilter.Kind.values()) {
                if (kind.isIn(table) || !transaction.complete()) {
                    terms.add(change(table.name(), kind));
                    if (listed) {
                        terms.add(change("", kind));
                    }
                }
            }
        }
        if (!transaction.statements().isEmpty()) {
            terms.add(STATEMENT);
        } else if (transaction.rows() == 0) {
            terms.add(NO_ROWS);
        }
        return terms;
    }

    /** Every transaction that matches {@code filter} has one of these. */
    static List<Long> anyOf(HistoryFilter filter) {
        String table = filter.table().orElse("");
        List<Long> terms = new ArrayList<>();
        if (filter.key().isPresent()) {
            RowKeys.spellings(filter.key().get()).forEach(key -> terms.add(key(table, key)));
            terms.add(anyKey(table));
            return terms;
        }
        for (HistoryFilter.Kind kind : HistoryFilter.Kind.values()) {
            if (filter.kind().orElse(kind) == kind) {
                terms.add(kind == HistoryFilter.Kind.SCHEMA ? STATEMENT : change(table, kind));
            }
        }
        if (filter.kind().isEmpty()) {
            terms.add(NO_ROWS);
        }
        return terms;
    }

    private static long change(String table, HistoryFilter.Kind kind) {
        return hash(kind.name(), table);
    }

    /** FNV-1a, folded. */
    private static long hash(String... parts) {
        long hash = FNV_BASIS;
        for (String part : parts) {
            for (int i = 0; i < part.length(); i++) {
                hash = (hash ^ part.charAt(i)) * FNV_PRIME;
            }
            hash *= FNV_PRIME;
        }
        return (hash ^ (hash >>> 48)) & ((1L << 48) - 1);
    }
}
