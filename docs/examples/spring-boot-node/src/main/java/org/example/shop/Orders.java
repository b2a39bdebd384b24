package org.example.shop;

import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Repository;

/** Stores orders with ordinary JDBC. */
@Repository
public class Orders {
    private final JdbcTemplate jdbc;

    Orders(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
        // The lock serializes instances that start at the same time.
        jdbc.execute("""
                DO $$ BEGIN
                    PERFORM pg_advisory_xact_lock(1);
                    CREATE TABLE IF NOT EXISTS orders (id INT PRIMARY KEY, item TEXT NOT NULL);
                END $$""");
    }

    /** Stores an order. The caller may repeat the call after an error whose outcome is unknown. */
    public void place(int id, String item) {
        jdbc.update("INSERT INTO orders VALUES (?, ?) ON CONFLICT DO NOTHING", id, item);
    }

    public List<String> items() {
        return jdbc.queryForList("SELECT item FROM orders ORDER BY id", String.class);
    }
}
