package io.shareddb.server.endtoend;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** The client of {@link SwitchoverContract} for both SQL families. It owns its connection. */
public record JdbcSwitchoverClient(Connection connection) implements SwitchoverContract.Client {
    @Override
    public void create(String table) throws SQLException {
        execute("CREATE TABLE " + table + " (id INTEGER PRIMARY KEY)");
    }

    @Override
    public void drop(String table) throws SQLException {
        execute("DROP TABLE " + table);
    }

    @Override
    public void begin() throws SQLException {
        execute("BEGIN");
    }

    @Override
    public void commit() throws SQLException {
        execute("COMMIT");
    }

    @Override
    public void insert(String table, int id) throws SQLException {
        execute("INSERT INTO " + table + " VALUES (" + id + ")");
    }

    @Override
    public long count(String table) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT COUNT(*) FROM " + table)) {
            rows.next();
            return rows.getLong(1);
        }
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
