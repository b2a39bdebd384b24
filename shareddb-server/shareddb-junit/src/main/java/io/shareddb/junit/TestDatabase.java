package io.shareddb.junit;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;

/** An empty database for one test, which {@link SharedDbTest} creates and drops. Thread-safe. */
public final class TestDatabase implements AutoCloseable {
    private static final AtomicInteger databaseCounter = new AtomicInteger();

    private final TestCluster cluster;
    private final String name;

    private TestDatabase(TestCluster cluster, String name) {
        this.cluster = cluster;
        this.name = name;
    }

    static TestDatabase create(TestCluster cluster) throws SQLException {
        TestDatabase database = new TestDatabase(cluster, "test_" + databaseCounter.incrementAndGet());
        cluster.family().createDatabase(cluster.leader(), database.name);
        cluster.awaitApplied(); // A login to a node fails until its engine has the database.
        return database;
    }

    /** Returns the name, which needs no quotes. */
    public String name() {
        return name;
    }

    /** Returns a JDBC URL that lists every node, so that the driver skips a node that is down. */
    public String jdbcUrl() {
        return cluster.family().clusterUrl(cluster.clientAddresses(), name);
    }

    /** Returns {@link TestCluster#connectionString} with this database as the default. */
    public String connectionString() {
        return cluster.family().connectionString(cluster.clientAddresses(), name, user(), password());
    }

    /** Returns the account {@code DB_USER}, which has all privileges on the database. */
    public String user() {
        return cluster.user();
    }

    /** Returns the password of {@link #user}. */
    public String password() {
        return cluster.password();
    }

    /** Returns an unpooled data source for {@link #jdbcUrl}. */
    public DataSource dataSource() {
        return cluster.family().dataSource(jdbcUrl(), user(), password());
    }

    /** Opens a connection, which the caller closes. */
    public Connection connect() throws SQLException {
        return dataSource().getConnection();
    }

    /** Kills the sessions that still use the database, and drops it. The extension calls this method. */
    @Override
    public void close() throws SQLException {
        if (!cluster.isClosed()) {
            cluster.family().dropDatabase(cluster.leader(), name);
        }
    }
}
