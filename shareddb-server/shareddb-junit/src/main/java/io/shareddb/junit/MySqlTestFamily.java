package io.shareddb.junit;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.shareddb.engine.mysql.managed.EngineBinaries;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.MySqlContent;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;

/** Connects test clusters to MariaDB and MySQL. */
final class MySqlTestFamily implements TestFamily {
    private static final int ER_NO_SUCH_THREAD = 1094;
    private static final int ER_LOCK_WAIT_TIMEOUT = 1205;

    @Override
    public String defaultUser() {
        return "root";
    }

    @Override
    public Optional<String> installedEngine() {
        return Optional.of(System.getProperty("shareddb.engine", ""))
                .filter(name -> !name.isEmpty())
                .map(name -> EngineBinaries.find(name).server().toString());
    }

    @Override
    public String nodeUrl(String address, String database) {
        return "jdbc:mysql://" + address + "/" + database
                + "?sslMode=DISABLED&allowPublicKeyRetrieval=true&connectTimeout=30000&socketTimeout=30000";
    }

    @Override
    public String clusterUrl(String addresses, String database) {
        return "jdbc:mysql://" + addresses + "/" + database
                + "?failOverReadOnly=false&sessionVariables=shareddb_consistency=strong";
    }

    @Override
    public DataSource dataSource(String url, String user, String password) {
        MysqlDataSource source = new MysqlDataSource();
        source.setUrl(url);
        source.setUser(user);
        source.setPassword(password);
        return source;
    }

    @Override
    public Connection connectSuperuser(TestNode node, String database) throws SQLException {
        return node.connectEngine(database);
    }

    @Override
    public Map<String, String> content(TestNode node) throws SQLException {
        try (Connection connection = node.connectEngine()) {
            return MySqlContent.read(connection);
        }
    }

    @Override
    public void dropDatabase(TestNode leader, String name) throws SQLException {
        try (Connection connection = leader.connect("");
                Statement statement = connection.createStatement()) {
            killSessions(statement, "db = '" + name + "'");
            statement.execute("SET lock_wait_timeout = 30");
            statement.execute("DROP DATABASE IF EXISTS " + name);
        } catch (SQLException e) {
            if (e.getErrorCode() == ER_LOCK_WAIT_TIMEOUT) {
                throw new SQLException("cannot drop " + name + ": the test left a transaction or a lock open on it", e);
            }
            throw e;
        }
    }

    @Override
    public List<String> dropStatements(TestNode leader) throws SQLException {
        try (Connection connection = leader.connect("");
                Statement statement = connection.createStatement()) {
            List<String> drops = new ArrayList<>();
            for (String database : Engines.column(statement, "SHOW DATABASES")) {
                if (!database.equals("shareddb")) { // The cluster creates its own database on first use.
                    drops.add("DROP DATABASE `" + database.replace("`", "``") + "`");
                }
            }
            MySqlContent.accounts(statement).forEach(account -> drops.add("DROP USER " + account));
            // MariaDB's roles have no host. MySQL's roles are accounts, which are covered above.
            drops.addAll(Engines.column(
                    statement,
                    "SELECT CONCAT('DROP ROLE ', QUOTE(User)) FROM mysql.user WHERE Host = '' AND User <> 'PUBLIC'"));
            return drops;
        }
    }

    @Override
    public void drop(TestNode leader, List<String> statements) throws SQLException {
        try (Connection connection = leader.connect("");
                Statement statement = connection.createStatement()) {
            statement.execute("SET foreign_key_checks = 0"); // Foreign keys may refer to other databases.
            killSessions(statement, "user = '" + leader.user() + "' OR db <> 'shareddb'");
            for (String drop : statements) {
                statement.execute(drop);
            }
        }
    }

    /** Kills the sessions that match {@code condition}, because a transaction left open would block a DROP. */
    private static void killSessions(Statement statement, String condition) throws SQLException {
        for (String id : Engines.column(
                statement,
                "SELECT id FROM information_schema.processlist WHERE id <> CONNECTION_ID() AND (" + condition + ")")) {
            try {
                statement.execute("KILL " + id);
            } catch (SQLException e) {
                if (e.getErrorCode() != ER_NO_SUCH_THREAD) {
                    throw e;
                }
            }
        }
    }
}
