package io.shareddb.server.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.SharedDbTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;

@SharedDbTest
class OrdersIT {
    @Test
    void anOrderSurvivesTheLossOfTheLeader(TestDatabase database, TestCluster cluster) throws SQLException {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE orders (id INT PRIMARY KEY)");
            statement.execute("INSERT INTO orders VALUES (1)");
        }

        cluster.leader().stop();
        cluster.awaitHealthy();

        try (Connection connection = database.connect();
                Statement statement = connection.createStatement();
                ResultSet orders = statement.executeQuery("SELECT id FROM orders")) {
            assertThat(orders.next()).isTrue();
        }
    }
}
