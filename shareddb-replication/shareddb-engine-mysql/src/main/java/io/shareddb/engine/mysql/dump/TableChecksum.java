package io.shareddb.engine.mysql.dump;

import org.jspecify.annotations.Nullable;

/**
 * What shows that two tables have the same rows, in whatever order. It finds accidents, not forgeries.
 *
 * @param checksum the sum of a 64-bit hash of each row, hexadecimal
 * @param engine null outside manifests, and in those of older versions
 */
public record TableChecksum(
        String database,
        String name,
        long rows,
        String checksum,
        @Nullable EngineDigest engine) {
    /**
     * The engine's own account of a table, which does not depend on the rows that were read from it.
     *
     * @param sum of the CRC-32 of each row, decimal
     */
    public record EngineDigest(long rows, String sum) {}

    public TableChecksum with(EngineDigest digest) {
        return new TableChecksum(database, name, rows, checksum, digest);
    }

    /** Tells whether {@code loaded} is this table with the same rows. */
    public boolean isConfirmedBy(TableChecksum loaded) {
        return database.equals(loaded.database)
                && name.equals(loaded.name)
                && matches(loaded)
                && (engine == null || engine.equals(loaded.engine));
    }

    /** Whether the rows are equal; the names may differ. */
    public boolean matches(TableChecksum other) {
        return rows == other.rows && checksum.equals(other.checksum);
    }
}
