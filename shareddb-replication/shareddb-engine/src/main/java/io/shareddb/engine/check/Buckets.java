package io.shareddb.engine.check;

import java.util.Set;

/**
 * A subset of a table: the rows whose key hash starts with one of the given prefixes. In a table without a primary key,
 * the entire row is the key.
 *
 * @param bits the length of each prefix, 0 to 64
 */
public record Buckets(int bits, Set<Long> prefixes) {
    /** The whole table. */
    public static final Buckets ALL = new Buckets(0, Set.of(0L));

    public Buckets {
        prefixes = Set.copyOf(prefixes);
    }

    /** Returns the first {@code bits} bits of {@code hash}. */
    public static long prefix(long hash, int bits) {
        return bits == 0 ? 0 : hash >>> (Long.SIZE - bits);
    }

    public boolean contains(long hash) {
        return prefixes.contains(prefix(hash, bits));
    }
}
