package io.shareddb.api.admin.metadata;

/**
 * The replicated storage for the cluster's own data. Callers hash or encrypt sensitive values before they store them.
 *
 * <p>All parts are thread-safe. Unless a method says otherwise, it blocks, and it throws a
 * {@link io.shareddb.api.admin.ProblemException} if the store is unavailable. A write is atomic and returns when a
 * majority has it. A read returns this node's copy if there is no leader. A <em>background</em> write neither blocks
 * nor throws, and may be lost. Times are milliseconds since the epoch.
 */
public interface MetadataStore extends AutoCloseable {
    /** The database that is reserved for the metadata. */
    String DATABASE = "shareddb";

    TokenRecords tokens();

    LogoutRecords logouts();

    IdempotencyRecords idempotencyKeys();

    SecretRecords secrets();

    AuditRecords audit();

    /** Discards pending background writes. */
    @Override
    void close();
}
