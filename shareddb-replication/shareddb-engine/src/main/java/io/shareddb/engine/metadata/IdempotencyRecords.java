package io.shareddb.engine.metadata;

import java.util.Optional;

/** The idempotency keys in a {@link MetadataStore}, each with an encrypted value. */
public interface IdempotencyRecords {
    /** Stores a key with its value. Returns false, and changes nothing, if the key already exists. */
    boolean putIfAbsent(String id, byte[] ciphertext, long expiresMillis);

    /** Returns the latest committed value. Requires a leader. */
    Optional<byte[]> find(String id);

    /** Replaces the value if the key exists. */
    void update(String id, byte[] ciphertext);

    void delete(String id);

    /** Deletes a limited number of keys that expired before {@code nowMillis}, in the background. */
    void deleteExpired(long nowMillis);
}
