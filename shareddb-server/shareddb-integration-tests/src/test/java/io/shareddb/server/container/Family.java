package io.shareddb.server.container;

import io.shareddb.junit.internal.Poll;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** An engine family, with an SQL client on the Docker host. */
enum Family {
    MYSQL("mysql", "root", "connectTimeout=5000&socketTimeout=15000"),
    POSTGRESQL("postgresql", "postgres", "connectTimeout=5&socketTimeout=15");

    private final String id;
    private final String user;
    private final String urlOptions;

    Family(String id, String user, String urlOptions) {
        this.id = id;
        this.user = user;
        this.urlOptions = urlOptions;
    }

    /** Returns the value of {@code ENGINE_FAMILY}. */
    String id() {
        return id;
    }

    private Connection connect(int port, String password) throws SQLException {
        return DriverManager.getConnection("jdbc:" + id + "://127.0.0.1:" + port + "/?" + urlOptions, user, password);
    }

    /** Runs {@code sql} as the initial account, and returns the first column of its result. */
    List<String> execute(int port, String password, String sql) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Connection connection = connect(port, password);
                Statement statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                try (ResultSet rows = statement.getResultSet()) {
                    while (rows.next()) {
                        values.add(rows.getString(1));
                    }
                }
            }
        }
        return values;
    }

    /** Waits until {@code sql} returns the single value {@code expected}. */
    void awaitValue(int port, String password, String sql, String expected) {
        Poll.until(
                sql + " returns " + expected + " on port " + port,
                Host.TIMEOUT,
                () -> execute(port, password, sql).equals(List.of(expected)));
    }
}
