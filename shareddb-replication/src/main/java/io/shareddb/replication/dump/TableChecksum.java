package io.shareddb.replication.dump;

/**
 * What shows that two tables have the same rows, in whatever order. It finds accidents, not forgeries.
 *
 * @param checksum the sum of a 64-bit hash of each row, hexadecimal
 */
public record TableChecksum(String database, String name, long rows, String checksum) {
    /** Whether the rows are equal; the names may differ. */
    public boolean matches(TableChecksum other) {
        return rows == other.rows && checksum.equals(other.checksum);
    }
}
