package io.shareddb.engine.history.search;

import io.shareddb.engine.history.changes.ChangeDecoder;
import io.shareddb.engine.history.changes.TransactionOverview;
import io.shareddb.engine.history.changes.TransactionOverview.TableCounts;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Computes the terms under which transactions are indexed. A term is a 48-bit hash. Terms can collide, so every index
 * hit is verified against the log. The hash function is part of the file format. Stateless.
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

    /**
     * Returns the wildcard term for all keys of {@code table}. It is used for transactions with too many keys to index.
     */
    static long anyKey(String table) {
        return hash("any key", table);
    }

    /** Returns the terms of {@code transaction}, except those for its keys. */
    static Set<Long> of(TransactionOverview transaction) {
        Set<Long> terms = new HashSet<>();
        boolean visibleByDefault = !HistoryFilter.isInternal(transaction);
        for (TableCounts table : transaction.tables()) {
            for (HistoryFilter.Kind kind : HistoryFilter.Kind.values()) {
                if (kind.occursIn(table) || !transaction.complete()) {
                    terms.add(change(table.name(), kind));
                    if (visibleByDefault) {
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

    /** Returns the search terms for {@code filter}. Every matching transaction has at least one of them. */
    static List<Long> forFilter(HistoryFilter filter, ChangeDecoder decoder) {
        String table = filter.table().orElse("");
        List<Long> terms = new ArrayList<>();
        if (filter.key().isPresent()) {
            decoder.keyRepresentations(filter.key().get()).forEach(key -> terms.add(key(table, key)));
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

    /** Computes an FNV-1a hash, folded to 48 bits. */
    private static long hash(String... texts) {
        long hash = FNV_BASIS;
        for (String text : texts) {
            for (int i = 0; i < text.length(); i++) {
                hash = (hash ^ text.charAt(i)) * FNV_PRIME;
            }
            hash *= FNV_PRIME;
        }
        return (hash ^ (hash >>> 48)) & ((1L << 48) - 1);
    }
}
