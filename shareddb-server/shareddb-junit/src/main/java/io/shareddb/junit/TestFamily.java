package io.shareddb.junit;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;

/** The parts of a test cluster that depend on the engine family. Implementations are stateless. */
interface TestFamily {
    /** Returns the family's default for {@code DB_USER}. */
    String defaultUser();

    /** Returns the path of the installed engine that a system property selects instead of the packaged one. */
    Optional<String> installedEngine();

    /** Returns the JDBC URL of one {@code host:port}, with timeouts and without TLS. The URL ends with an option. */
    String nodeUrl(String address, String database);

    /** Returns a JDBC URL with which the driver tries each of the comma-separated {@code addresses}. */
    String clusterUrl(String addresses, String database);

    DataSource dataSource(String url, String user, String password);

    /** Returns the URI for the drivers of a family without JDBC. The URI ends with an option. */
    default String connectionString(String addresses, String database, String user, String password) {
        throw new UnsupportedOperationException("only MongoDB has a connection string; use JDBC");
    }

    /** Returns a number that grows as the engine applies writes, or 0 if the sequence numbers cover every write. */
    default long enginePosition(TestNode node) {
        return 0;
    }

    /** Opens a direct connection to the node's engine with all privileges. */
    Connection connectSuperuser(TestNode node, String database) throws SQLException;

    /** Returns the table checksums, privileges and schema objects of the node's engine, by descriptive keys. */
    Map<String, String> content(TestNode node) throws SQLException;

    default void createDatabase(TestNode leader, String name) throws SQLException {
        leader.execute("CREATE DATABASE " + name);
    }

    /** Ends the sessions that use the database, and drops it. */
    void dropDatabase(TestNode leader, String name) throws SQLException;

    /** Returns the statements that would drop every database and account, in the order in which they must run. */
    List<String> dropStatements(TestNode leader) throws SQLException;

    /** Ends the clients' sessions, and executes some of the {@link #dropStatements}. */
    void drop(TestNode leader, List<String> statements) throws SQLException;
}
