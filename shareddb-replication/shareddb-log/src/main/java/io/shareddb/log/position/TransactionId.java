package io.shareddb.log.position;

/**
 * The identifier of a transaction, in the format of its engine family. Immutable. Two identifiers are equal if their
 * texts are equal.
 */
public interface TransactionId {
    /**
     * Returns the text form, for example {@code 0-1-12} (MariaDB) or {@code 44db9d9b-e6ce-11f1-aaeb-02fc00000001:5}
     * (MySQL).
     */
    String text();
}
