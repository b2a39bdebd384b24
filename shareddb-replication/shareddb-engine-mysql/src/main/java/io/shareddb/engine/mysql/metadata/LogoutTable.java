package io.shareddb.engine.mysql.metadata;

import io.shareddb.engine.metadata.LogoutRecords;
import io.shareddb.engine.sql.Jdbc;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The table {@code shareddb.logouts}. */
final class LogoutTable implements LogoutRecords {
    private final ClusterTables tables;

    LogoutTable(ClusterTables tables) {
        this.tables = tables;
    }

    @Override
    public void add(String sessionId, long expiresMillis, long nowMillis) {
        tables.writeAsync(connection -> {
            Jdbc.update(connection, "DELETE FROM shareddb.logouts WHERE expires_millis < ?", nowMillis);
            return Jdbc.update(
                    connection,
                    "INSERT IGNORE INTO shareddb.logouts (id, expires_millis) VALUES (?, ?)",
                    sessionId,
                    expiresMillis);
        });
    }

    @Override
    public Map<String, Long> readLocally() {
        List<Map.Entry<String, Long>> rows = tables.readLocally(
                List.of(),
                connection -> Jdbc.query(
                        connection,
                        row -> Map.entry(row.getString(1), row.getLong(2)),
                        "SELECT id, expires_millis FROM shareddb.logouts"));
        Map<String, Long> expiryById = new HashMap<>();
        rows.forEach(row -> expiryById.put(row.getKey(), row.getValue()));
        return expiryById;
    }
}
