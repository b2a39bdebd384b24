package org.example.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.shareddb.junit.SharedDbTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.proxy.mysql.MySqlProxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;

/** Uses the MariaDB of a test node as the existing server. */
@SharedDbTest(nodes = 1)
class GuardProxyTest {
    @Test
    void listenerRewritesAndRefuses(TestCluster cluster, TestDatabase database) throws Exception {
        TestNode node = cluster.leader();
        try (MySqlProxy proxy = GuardProxy.start(node.host(), node.enginePort(), database.user(), database.password());
                Connection connection = DriverManager.getConnection(
                        "jdbc:mysql://127.0.0.1:" + proxy.port() + "/" + database.name(),
                        database.user(),
                        database.password());
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE orders (id INT PRIMARY KEY)");
            statement.execute("INSERT INTO legacy_orders VALUES (1)");

            SQLException refusal = assertThrows(SQLException.class, () -> statement.execute("TRUNCATE orders"));

            assertEquals("TRUNCATE is not allowed here", refusal.getMessage());
            assertTrue(statement.executeQuery("SELECT id FROM orders").next());
        }
    }
}
