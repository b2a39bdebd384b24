package io.shareddb.engine.backup;

import org.jspecify.annotations.Nullable;

/**
 * An order-independent checksum of the rows of a table. It detects accidental differences, not deliberate tampering.
 *
 * @param checksum the sum of a 64-bit hash of each row, in hexadecimal
 * @param engine the engine's own digest, which only backup manifests contain; null elsewhere and in manifests of older
 *     versions
 */
public record TableChecksum(
        String database,
        String name,
        long rows,
        String checksum,
        @Nullable EngineDigest engine) {
    /**
     * A digest that the engine computes itself, independently of the rows that were read from it.
     *
     * @param sum the sum of the CRC-32 of each row, in decimal
     */
    public record EngineDigest(long rows, String sum) {}

    public TableChecksum withEngineDigest(EngineDigest digest) {
        return new TableChecksum(database, name, rows, checksum, digest);
    }

    /** Returns whether {@code loaded} describes the same table with the same rows. */
    public boolean isConfirmedBy(TableChecksum loaded) {
        return database.equals(loaded.database)
                && name.equals(loaded.name)
                && matches(loaded)
                && (engine == null || engine.equals(loaded.engine));
    }

    /** Returns whether the rows are equal, regardless of the table names. */
    public boolean matches(TableChecksum other) {
        return rows == other.rows && checksum.equals(other.checksum);
    }
}
