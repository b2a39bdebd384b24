package io.shareddb.engine.metadata;

/**
 * The replicated storage for the cluster's own data. Callers hash or encrypt sensitive values before they store them.
 *
 * <p>All parts are thread-safe. Unless documented otherwise, a method blocks, and throws a
 * {@link io.shareddb.engine.admin.ProblemException} if the store is unavailable. A write is atomic and returns once a
 * quorum has stored it. A read falls back to this node's data if there is no leader. A <em>background</em> write
 * neither blocks nor throws, and may be lost. Times are milliseconds since the Unix epoch.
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
