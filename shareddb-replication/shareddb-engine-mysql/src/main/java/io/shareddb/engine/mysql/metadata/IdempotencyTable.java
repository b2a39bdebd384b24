package io.shareddb.engine.mysql.metadata;

import io.shareddb.engine.metadata.IdempotencyRecords;
import io.shareddb.engine.sql.Jdbc;
import java.sql.SQLIntegrityConstraintViolationException;
import java.util.List;
import java.util.Optional;

/** The table {@code shareddb.requests}. */
final class IdempotencyTable implements IdempotencyRecords {
    private final ClusterTables tables;

    IdempotencyTable(ClusterTables tables) {
        this.tables = tables;
    }

    @Override
    public boolean putIfAbsent(String id, byte[] ciphertext, long expiresMillis) {
        return tables.write(connection -> {
            try {
                String sql = "INSERT INTO shareddb.requests (id, sealed, expires_millis) VALUES (?, ?, ?)";
                return Jdbc.update(connection, sql, id, ciphertext, expiresMillis) > 0;
            } catch (SQLIntegrityConstraintViolationException e) {
                return false;
            }
        });
    }

    @Override
    public Optional<byte[]> find(String id) {
        // A write transaction runs on the leader. This node may not have the row yet.
        List<byte[]> rows = tables.write(connection -> Jdbc.query(
                connection,
                row -> row.getBytes(1),
                "SELECT sealed FROM shareddb.requests WHERE id = ? FOR UPDATE",
                id));
        return rows.stream().findFirst();
    }

    @Override
    public void update(String id, byte[] ciphertext) {
        tables.update("UPDATE shareddb.requests SET sealed = ? WHERE id = ?", ciphertext, id);
    }

    @Override
    public void delete(String id) {
        tables.update("DELETE FROM shareddb.requests WHERE id = ?", id);
    }

    @Override
    public void deleteExpired(long nowMillis) {
        tables.writeAsync(connection ->
                Jdbc.update(connection, "DELETE FROM shareddb.requests WHERE expires_millis < ? LIMIT 100", nowMillis));
    }
}
