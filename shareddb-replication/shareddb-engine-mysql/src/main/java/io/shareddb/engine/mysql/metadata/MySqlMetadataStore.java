package io.shareddb.engine.mysql.metadata;

import io.shareddb.engine.metadata.AuditRecords;
import io.shareddb.engine.metadata.IdempotencyRecords;
import io.shareddb.engine.metadata.LogoutRecords;
import io.shareddb.engine.metadata.MetadataStore;
import io.shareddb.engine.metadata.SecretRecords;
import io.shareddb.engine.metadata.TokenRecords;
import io.shareddb.engine.sql.SqlConnections;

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
