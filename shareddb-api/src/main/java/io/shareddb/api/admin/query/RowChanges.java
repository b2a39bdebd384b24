package io.shareddb.api.admin.query;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.cluster.member.ClusterJson;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Changes of single rows, each a transaction of its own. One thread. */
public final class RowChanges {
    private static final String FOR_UPDATE = " FOR UPDATE";

    /** No request holds a value so long, so that the rest need not be read to see that it differs. */
    private static final int COMPARED_LENGTH = 1 << 20;

    private final SqlSession session;
    private final TableStructure table;
    private final boolean dryRun;

    /**
     * @param dryRun checks columns, key and expected values, and executes no change: triggers and tables without
     *     transactions would keep some of it
     */
    public RowChanges(SqlSession session, TableStructure table, boolean dryRun) {
        this.dryRun = dryRun;
        this.session = session;
        this.table = table;
    }

    /**
     * What was inserted.
     *
     * @param id the value that the engine gave to the {@code AUTO_INCREMENT} column; null if there was none to give
     */
    public record Inserted(String seq, @Nullable String id) implements Result {}

    /** What was changed. */
    record Changed(String seq) implements Result {}

    /** A dry run that found no obstacle. {@code effect} is a sentence. */
    public record DryRun(String effect) implements Result {}

    /** A change that was not applied, because the row has the {@code current} values instead of the expected ones. */
    public record Conflict(Problem problem, ObjectNode current) implements Result {}

    /** The outcome of a change. */
    public sealed interface Result {}

    private List<TableStructure.Field> columns(JsonNode values) {
        List<TableStructure.Field> columns = new ArrayList<>();
        values.fieldNames().forEachRemaining(name -> columns.add(table.column(name)));
        return columns;
    }

    private static int bind(PreparedStatement statement, List<TableStructure.Field> columns, JsonNode values)
            throws SQLException {
        int index = 1;
        for (TableStructure.Field column : columns) {
            Values.bind(statement, index++, column.name(), column.form(), values.get(column.name()));
        }
        return index;
    }

    public Result insert(JsonNode values) throws SQLException {
        List<TableStructure.Field> columns = columns(values);
        if (dryRun) {
            return preview("inserted");
        }
        String sql = "INSERT INTO " + table.sqlName() + " ("
                + columns.stream().map(column -> Sql.name(column.name())).collect(Collectors.joining(", "))
                + ") VALUES ("
                + columns.stream().map(column -> "?").collect(Collectors.joining(", ")) + ")";
        String id = null;
        try (PreparedStatement statement =
                session.connection().prepareStatement(sql, Statement.RETURN_GENERATED_KEYS)) {
            bind(statement, columns, values);
            statement.executeUpdate();
            try (ResultSet generated = statement.getGeneratedKeys()) {
                if (generated.next()) {
                    id = generated.getString(1);
                }
            }
        }
        return new Inserted(session.origin().seq(), id);
    }

    private Result preview(String effect) {
        return new DryRun(
                "One row of " + table.sqlName() + " will be " + effect + ", if privileges and constraints allow it.");
    }

    /**
     * Changes a row.
     *
     * @param expected values that it must still have; an empty object for none
     * @return a conflict with the present values if it has others
     */
    public Result update(RowKey key, JsonNode values, JsonNode expected) throws SQLException, IOException {
        List<TableStructure.Field> columns = columns(values);
        if (columns.isEmpty()) {
            throw new ProblemException(Problem.badRequest("values: empty (expected: {\"column\": value})"));
        }
        String sets =
                columns.stream().map(column -> Sql.name(column.name()) + " = ?").collect(Collectors.joining(", "));
        return change("changed", key, expected, connection -> {
            try (PreparedStatement statement = connection.prepareStatement(
                    "UPDATE " + table.sqlName() + " SET " + sets + " WHERE " + key.condition())) {
                key.bind(statement, bind(statement, columns, values));
                statement.executeUpdate();
            }
        });
    }

    /** Removes a row. */
    public Result delete(RowKey key) throws SQLException, IOException {
        return change("deleted", key, ClusterJson.mapper().createObjectNode(), connection -> {
            try (PreparedStatement statement =
                    connection.prepareStatement("DELETE FROM " + table.sqlName() + " WHERE " + key.condition())) {
                key.bind(statement, 1);
                statement.executeUpdate();
            }
        });
    }

    private interface Change {
        void execute(Connection connection) throws SQLException;
    }

    /** The row stays locked between the look and the change. */
    private Result change(String effect, RowKey key, JsonNode expected, Change change)
            throws SQLException, IOException {
        Connection connection = session.connection();
        connection.setAutoCommit(false);
        key.requireExact(connection, table);
        ObjectNode current = lock(key, columns(expected));
        List<String> others = new ArrayList<>();
        expected.fieldNames().forEachRemaining(name -> {
            if (!isSame(current.get(name), expected.get(name))) {
                others.add(name);
            }
        });
        if (!others.isEmpty()) {
            connection.rollback();
            return conflict(others, current);
        }
        if (dryRun) {
            connection.rollback();
            return preview(effect);
        }
        change.execute(connection);
        connection.commit();
        return new Changed(session.origin().seq());
    }

    private ObjectNode lock(RowKey key, List<TableStructure.Field> columns) throws SQLException, IOException {
        String selected = columns.isEmpty()
                ? "1"
                : columns.stream().map(RowChanges::compared).collect(Collectors.joining(", "));
        try (PreparedStatement statement = session.connection()
                .prepareStatement(
                        "SELECT " + selected + " FROM " + table.sqlName() + " WHERE " + key.condition() + FOR_UPDATE)) {
            key.bind(statement, 1);
            try (ResultSet row = statement.executeQuery()) {
                if (!row.next()) {
                    throw new ProblemException(new Problem(
                            404,
                            "no-such-row",
                            "The row no longer exists",
                            String.join(",", key.values()) + ": the row was deleted, or its key has changed"));
                }
                ObjectNode current = ClusterJson.mapper().createObjectNode();
                for (int i = 0; i < columns.size(); i++) {
                    current.set(
                            columns.get(i).name(), Values.json(columns.get(i).form(), row.getBytes(i + 1)));
                }
                if (row.next()) {
                    throw new ProblemException(Problem.conflict(
                            String.join(",", key.values()) + ": several rows match this key; change them with SQL"));
                }
                return current;
            }
        }
    }

    private static String compared(TableStructure.Field column) {
        String name = Sql.name(column.name());
        return column.holdsLongValues() ? "LEFT(" + name + ", " + COMPARED_LENGTH + ")" : name;
    }

    /** Numbers may come as strings, and the other way round. */
    private static boolean isSame(JsonNode current, JsonNode expected) {
        if (current.isNull() || expected.isNull() || current.isObject() || expected.isObject()) {
            return current.equals(expected);
        }
        return current.asText().equals(expected.asText())
                || (current.isNumber()
                        && expected.isNumber()
                        && current.decimalValue().compareTo(expected.decimalValue()) == 0);
    }

    private static Result conflict(List<String> columns, ObjectNode current) {
        Problem problem = new Problem(
                409,
                "row-changed",
                "Another client has changed this row",
                String.join(", ", columns) + (columns.size() == 1 ? " has" : " have") + " a different value now",
                "Review the row's values in \"current\", then retry.");
        return new Conflict(problem, current);
    }
}
