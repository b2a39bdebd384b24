package io.shareddb.engine.postgresql.query;

import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.postgresql.catalog.PostgresCatalog;
import io.shareddb.engine.postgresql.catalog.PostgresColumn;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.sql.ColumnFormat;
import io.shareddb.engine.sql.SqlConnections;
import io.shareddb.engine.sql.SqlDialect;
import io.shareddb.engine.sql.SqlSession;
import io.shareddb.engine.sql.TablePath;
import io.shareddb.engine.sql.TableStructure;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.Query;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/** The SQL dialect of PostgreSQL. Stateless. */
public final class PostgresDialect implements SqlDialect {
    /**
     * The first tokens of statements that can return many rows. The driver streams rows only within a transaction,
     * whereas statements such as {@code VACUUM} must run outside of one.
     */
    private static final Set<String> ROW_SOURCES =
            Set.of("select", "with", "table", "values", "(", "insert", "update", "delete", "merge");

    private static final String NO_SUCH_DATABASE = "3D000";

    @Override
    public boolean isSystemDatabase(String name) {
        return name.equals(PostgresServer.METADATA_DATABASE);
    }

    @Override
    public boolean isolatesDatabases() {
        return true;
    }

    @Override
    public DatabaseList readDatabases(SqlConnections connections, Caller caller) throws SQLException {
        List<String> names;
        try (SqlSession session = connections.open(caller, SqlConnections.Options.readOnly(""))) {
            names = new PostgresCatalog(session.connection()).databases();
        }
        List<DatabaseList.Database> databases = new ArrayList<>();
        for (String name : names) {
            if (isSystemDatabase(name)) {
                continue;
            }
            try (SqlSession session = connections.open(caller, SqlConnections.Options.readOnly(name))) {
                databases.add(new DatabaseList.Database(name, new PostgresCatalog(session.connection()).tables()));
            } catch (SQLException e) {
                if (!NO_SUCH_DATABASE.equals(e.getSQLState())) { // Otherwise it was dropped after the first query.
                    throw e;
                }
            }
        }
        return new DatabaseList(databases);
    }

    @Override
    public Optional<TableStructure> readTable(Connection connection, TablePath path) throws SQLException {
        return new PostgresCatalog(connection).table(path.schema().isEmpty() ? "public" : path.schema(), path.name());
    }

    @Override
    public List<TableStructure.ForeignKey> readForeignKeys(Connection connection, TableStructure table)
            throws SQLException {
        return new PostgresCatalog(connection).foreignKeys(table);
    }

    @Override
    public List<Integer> findColons(String sql) {
        return DriverTokens.find(sql, ':');
    }

    @Override
    public String escapeQuestionMarks(String sql) {
        StringBuilder escaped = new StringBuilder();
        int copied = 0;
        for (int index : DriverTokens.find(sql, '?')) {
            escaped.append(sql, copied, index).append('?');
            copied = index;
        }
        return escaped.append(sql, copied, sql.length()).toString();
    }

    @Override
    public ColumnFormat formatOf(String type) {
        return PostgresColumn.formatOf(type);
    }

    @Override
    public PreparedStatement prepareQuery(Connection connection, String sql, long maxRows) throws SQLException {
        // A second statement could follow a COMMIT, and so escape a read-only transaction.
        Query[] parts = connection
                .unwrap(BaseConnection.class)
                .createQuery(sql, true, true)
                .query
                .getSubqueries();
        if (parts != null
                && Stream.of(parts).skip(1).anyMatch(part -> !DriverTokens.first(part.getNativeSql())
                        .isEmpty())) {
            throw new ProblemException(Problem.badRequest("sql: several statements (expected: one)"));
        }
        if (ROW_SOURCES.contains(DriverTokens.first(sql))) {
            connection.setAutoCommit(false);
        }
        return connection.prepareStatement(sql);
    }

    @Override
    public PreparedStatement prepareInsert(Connection connection, String sql, TableStructure table)
            throws SQLException {
        String[] generated = table.columns().stream()
                .filter(column -> PostgresCatalog.AUTO_INCREMENT.equals(column.extra()))
                .map(TableStructure.Field::name)
                .toArray(String[]::new);
        return connection.prepareStatement(sql, generated);
    }

    @Override
    public ProblemException toProblem(SQLException error) {
        return ProblemException.findIn(error).orElseGet(() -> new ProblemException(describe(error)));
    }

    private static Problem describe(SQLException error) {
        String state = Optional.ofNullable(error.getSQLState())
                .filter(code -> code.length() == 5)
                .orElse("XX000");
        // The second state rejects a statement such as VACUUM in the transaction of a read-only session.
        if (state.equals("25006") || state.equals("25001")) {
            return Problem.readOnly();
        }
        ServerErrorMessage fields = error instanceof PSQLException reported ? reported.getServerErrorMessage() : null;
        Problem problem = new Problem(
                status(state),
                "ERROR " + state,
                String.valueOf(fields == null ? error.getMessage() : fields.getMessage()),
                Objects.requireNonNullElse(fields == null ? null : fields.getDetail(), "the engine returned an error"),
                fields == null ? null : fields.getHint());
        if (state.startsWith("08")) {
            return problem.withRemedy("If the statement was a write, check whether it was committed before you retry.");
        }
        return state.startsWith("40") ? problem.withRemedy("Nothing was changed. Try again.") : problem;
    }

    private static int status(String state) {
        return switch (state.substring(0, 2)) {
            case "28" -> 401;
            case "42" -> state.equals("42501") ? 403 : 400;
            case "3D" -> 404;
            case "23" -> 409;
            case "08", "40", "53" -> 503;
            default -> state.startsWith("57P") ? 503 : 400;
        };
    }
}
