package io.shareddb.engine.mysql.metadata;

import io.shareddb.engine.metadata.AuditRecords;
import io.shareddb.engine.sql.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The tables {@code shareddb.audit} and {@code shareddb.audit_head}. */
final class AuditTable implements AuditRecords {
    private final ClusterTables tables;

    AuditTable(ClusterTables tables) {
        this.tables = tables;
    }

    @Override
    public Head head() {
        return tables.read(Head.NONE, connection -> readHead(connection, ""));
    }

    @Override
    public void append(Function<Head, Batch> batch) {
        tables.write(connection -> {
            // The row must exist, because concurrent writers wait for its lock.
            Jdbc.update(
                    connection,
                    "INSERT INTO shareddb.audit_head (id, number, hash, seal) VALUES (1, 0, ?, '')"
                            + " ON DUPLICATE KEY UPDATE id = id",
                    START_HASH);
            Batch next = batch.apply(readHead(connection, " FOR UPDATE"));
            for (Entry entry : next.entries()) {
                Jdbc.update(
                        connection,
                        "INSERT INTO shareddb.audit (number, entry, hash) VALUES (?, ?, ?)",
                        entry.number(),
                        entry.text(),
                        entry.hash());
            }
            return writeHead(connection, next.head());
        });
    }

    @Override
    public void updateHead(UnaryOperator<Head> update) {
        tables.write(connection -> writeHead(connection, update.apply(readHead(connection, " FOR UPDATE"))));
    }

    private static Head readHead(Connection connection, String lockClause) throws SQLException {
        List<Head> rows = Jdbc.query(
                connection,
                row -> new Head(row.getLong(1), row.getString(2), row.getBytes(3)),
                "SELECT number, hash, seal FROM shareddb.audit_head WHERE id = 1" + lockClause);
        return rows.isEmpty() ? Head.NONE : rows.get(0);
    }

    private static int writeHead(Connection connection, Head head) throws SQLException {
        return Jdbc.update(
                connection,
                "UPDATE shareddb.audit_head SET number = ?, hash = ?, seal = ? WHERE id = 1",
                head.number(),
                head.hash(),
                head.seal());
    }

    @Override
    public List<Entry> before(long number, int limit) {
        return select("number < " + number + " ORDER BY number DESC LIMIT " + limit);
    }

    @Override
    public List<Entry> after(long number, int limit) {
        return select("number > " + number + " ORDER BY number LIMIT " + limit);
    }

    private List<Entry> select(String condition) {
        return tables.query(
                row -> new Entry(row.getLong(1), row.getString(2), row.getString(3)),
                "SELECT number, hash, entry FROM shareddb.audit WHERE " + condition);
    }
}
