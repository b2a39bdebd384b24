package org.example.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

class PropertyServerTest {
    @Test
    void driverLogsInAndReadsAProperty() throws Exception {
        try (PropertyServer server = new PropertyServer()) {
            String url = "jdbc:mariadb://127.0.0.1:" + server.listen(0) + "/?sslMode=disable";
            try (Connection connection = DriverManager.getConnection(url, "reader", "secret");
                    ResultSet row = connection.createStatement().executeQuery("SELECT property('java.version')")) {
                assertTrue(row.next());
                assertEquals(System.getProperty("java.version"), row.getString("value"));
            }
            assertThrows(SQLException.class, () -> DriverManager.getConnection(url, "reader", "wrong"));
        }
    }
}
