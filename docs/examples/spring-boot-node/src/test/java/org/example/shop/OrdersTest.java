package org.example.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.SharedDbTest;
import io.shareddb.junit.TestDatabase;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests the SQL without Spring's context. The extension uses the only family on the class path. */
@SharedDbTest(nodes = 1)
class OrdersTest {
    @Test
    void repeatedOrderIsStoredOnce(TestDatabase database) {
        Orders orders = new Orders(new JdbcTemplate(database.dataSource()));

        orders.place(1, "lamp");
        orders.place(1, "lamp");

        assertThat(orders.items()).containsExactly("lamp");
    }
}
