package org.example.sharding;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Stores orders with ordinary JDBC. A statement that names one customer runs on one shard. */
public final class Orders {
    private Orders() {}

    /** Creates the table on all shards. Each shard checks only its own keys, so the key includes the customer. */
    public static void createTable(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE orders (customer_id INT, id INT, PRIMARY KEY (customer_id, id))");
        }
    }

    /** Stores an order. The caller may repeat the call after an error whose outcome is unknown. */
    public static void place(Connection connection, int customerId, int id) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement(
                "INSERT INTO orders (customer_id, id) VALUES (?, ?) ON DUPLICATE KEY UPDATE id = id")) {
            insert.setInt(1, customerId);
            insert.setInt(2, id);
            insert.executeUpdate();
        }
    }

    /** Returns the IDs of a customer's orders in ascending order. */
    public static List<Integer> idsOf(Connection connection, int customerId) throws SQLException {
        try (PreparedStatement select =
                connection.prepareStatement("SELECT id FROM orders WHERE customer_id = ? ORDER BY id")) {
            select.setInt(1, customerId);
            ResultSet rows = select.executeQuery();
            List<Integer> ids = new ArrayList<>();
            while (rows.next()) {
                ids.add(rows.getInt(1));
            }
            return ids;
        }
    }

    /** Counts all orders. ShardingSphere queries every shard, and adds the results. */
    public static int count(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT COUNT(*) FROM orders")) {
            rows.next();
            return rows.getInt(1);
        }
    }
}
