package io.shareddb.api.admin.metadata.mysql;

import io.shareddb.api.admin.metadata.AuditRecords;
import io.shareddb.api.admin.metadata.IdempotencyRecords;
import io.shareddb.api.admin.metadata.LogoutRecords;
import io.shareddb.api.admin.metadata.MetadataStore;
import io.shareddb.api.admin.metadata.SecretRecords;
import io.shareddb.api.admin.metadata.TokenRecords;
import io.shareddb.api.admin.query.SqlConnections;

/** Stores the metadata in tables of the replicated database, which the first write creates. Thread-safe. */
public final class MySqlMetadataStore implements MetadataStore {
    private final ClusterTables tables;

    public MySqlMetadataStore(SqlConnections connections) {
        this.tables = new ClusterTables(connections);
    }

    @Override
    public TokenRecords tokens() {
        return new TokenTable(tables);
    }

    @Override
    public LogoutRecords logouts() {
        return new LogoutTable(tables);
    }

    @Override
    public IdempotencyRecords idempotencyKeys() {
        return new IdempotencyTable(tables);
    }

    @Override
    public SecretRecords secrets() {
        return new SecretTable(tables);
    }

    @Override
    public AuditRecords audit() {
        return new AuditTable(tables);
    }

    @Override
    public void close() {
        tables.close();
    }
}
