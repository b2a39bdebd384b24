package io.shareddb.api.admin.query;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Helpers for the SQL statements that the API generates. Stateless. */
final class Sql {
    /** Converts the current row of a result. */
    @FunctionalInterface
    interface RowMapper<T> {
        T map(ResultSet row) throws SQLException;
    }

    private Sql() {}

    /** Quotes an arbitrary identifier with backticks. */
    static String quoteIdentifier(String name) {
        return "`" + name.replace("`", "``") + "`";
    }

    /** Executes a query and returns all mapped rows. */
    static <T> List<T> query(Connection connection, RowMapper<T> mapper, String sql, String... parameters)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setString(i + 1, parameters[i]);
            }
            List<T> all = new ArrayList<>();
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    all.add(mapper.map(rows));
                }
            }
            return all;
        }
    }
}
