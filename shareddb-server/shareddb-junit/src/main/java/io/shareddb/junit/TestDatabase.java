package io.shareddb.junit;

import com.mysql.cj.jdbc.MysqlDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import javax.sql.DataSource;

/** An empty database for one test, which {@link SharedDbTest} creates and drops. Thread-safe. */
public final class TestDatabase implements AutoCloseable {
    private static final int ER_LOCK_WAIT_TIMEOUT = 1205;
    private static final AtomicInteger databaseCounter = new AtomicInteger();

    private final TestCluster cluster;
    private final String name;

    private TestDatabase(TestCluster cluster, String name) {
        this.cluster = cluster;
        this.name = name;
    }

    static TestDatabase create(TestCluster cluster) throws SQLException {
        TestDatabase database = new TestDatabase(cluster, "test_" + databaseCounter.incrementAndGet());
        cluster.leader().execute("CREATE DATABASE " + database.name);
        return database;
    }

    /** Returns the name, which needs no quotes. */
    public String name() {
        return name;
    }

    /** Returns a URL for MySQL Connector/J that lists every node, so that the driver skips a node that is down. */
    public String jdbcUrl() {
        String hosts = cluster.nodes().stream()
                .map(node -> node.host() + ":" + node.mysqlPort())
                .collect(Collectors.joining(","));
        return "jdbc:mysql://" + hosts + "/" + name + "?failOverReadOnly=false";
    }

    /** Returns an account with all privileges. */
    public String user() {
        return cluster.user();
    }

    /** Returns the password of {@link #user}. */
    public String password() {
        return cluster.password();
    }

    /** Returns an unpooled data source for {@link #jdbcUrl}. */
    public DataSource dataSource() {
        MysqlDataSource source = new MysqlDataSource();
        source.setUrl(jdbcUrl());
        source.setUser(user());
        source.setPassword(password());
        return source;
    }

    /** Opens a connection, which the caller closes. */
    public Connection connect() throws SQLException {
        return dataSource().getConnection();
    }

    /** Kills the sessions that still use the database, and drops it. The extension calls this method. */
    @Override
    public void close() throws SQLException {
        if (cluster.isClosed()) {
            return;
        }
        try (Connection connection = cluster.leader().connect("");
                Statement statement = connection.createStatement()) {
            SharedCluster.killSessions(statement, "db = '" + name + "'");
            statement.execute("SET lock_wait_timeout = 30");
            statement.execute("DROP DATABASE IF EXISTS " + name);
        } catch (SQLException e) {
            if (e.getErrorCode() == ER_LOCK_WAIT_TIMEOUT) {
                throw new SQLException("cannot drop " + name + ": the test left a transaction or a lock open on it", e);
            }
            throw e;
        }
    }
}
