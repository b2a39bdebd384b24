package io.shareddb.engine.mysql.check;

/**
 * What one engine holds of one object.
 *
 * @param definition a hash; empty if the object does not exist
 * @param content of its rows
 * @param transactional whether the rows are exactly those of the sequence number; else they were read as they were
 *     found
 * @param error why it could not be read; else empty
 */
public record Fingerprint(String definition, Checksum content, boolean transactional, String error) {
    /**
     * Summarizes rows, in whatever order.
     *
     * @param sum of their hashes, modulo 2^64
     */
    public record Checksum(long rows, long sum) {
        /** Of no rows. */
        public static final Checksum EMPTY = new Checksum(0, 0);

        Checksum plus(Checksum other) {
            return new Checksum(rows + other.rows, sum + other.sum);
        }
    }

    public boolean exists() {
        return !definition.isEmpty();
    }

    /** The same, but equal for all definitions. */
    public Fingerprint withoutDefinition() {
        return exists() ? new Fingerprint("any", content, transactional, error) : this;
    }
}
