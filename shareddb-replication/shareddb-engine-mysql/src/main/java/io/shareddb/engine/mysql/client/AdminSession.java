package io.shareddb.engine.mysql.client;

import io.shareddb.engine.EngineException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * One administrative connection to the engine. The pool that supplies it does not necessarily reset session state. Not
 * thread-safe.
 */
public final class AdminSession implements AutoCloseable {
    private static final int MAX_SQL_CHARACTERS_IN_MESSAGE = 200;

    private final Connection connection;
    private boolean discard;
    private @Nullable EngineException sizeFailure;

    private AdminSession(Connection connection) {
        this.connection = connection;
    }

    public static AdminSession open(DataSource administration) {
        try {
            return new AdminSession(administration.getConnection());
        } catch (SQLException e) {
            throw new EngineException("cannot connect to the engine: " + e.getMessage(), e);
        }
    }

    /**
     * Opens a session with a read timeout, for short statements.
     *
     * @param readTimeout the time without a response after which a statement fails and the connection is abandoned
     */
    public static AdminSession open(DataSource administration, Duration readTimeout) {
        AdminSession session = open(administration);
        try {
            session.connection.setNetworkTimeout(Runnable::run, Math.toIntExact(readTimeout.toMillis()));
            return session;
        } catch (SQLException e) {
            session.close();
            throw new EngineException("cannot connect to the engine: " + e.getMessage(), e);
        }
    }

    public void execute(String sql) {
        try {
            executeRaw(sql);
        } catch (SQLException e) {
            throw toEngineException(sql, e);
        }
    }

    /** Executes a statement without wrapping the exception, for callers that check error codes. */
    public void executeRaw(String sql) throws SQLException {
        try (Statement statement = createStatement()) {
            statement.execute(sql);
        }
    }

    /**
     * Returns the rows of a query. Each row maps the lower-case column names, in column order, to text values. SQL NULL
     * becomes null.
     */
    public List<Map<String, @Nullable String>> rows(String sql) {
        try (Statement statement = createStatement();
                ResultSet result = statement.executeQuery(sql)) {
            ResultSetMetaData columns = result.getMetaData();
            String[] names = new String[columns.getColumnCount()];
            for (int i = 0; i < names.length; i++) {
                names[i] = columns.getColumnLabel(i + 1).toLowerCase(Locale.ROOT);
            }
            List<Map<String, @Nullable String>> rows = new ArrayList<>();
            while (result.next()) {
                Map<String, @Nullable String> row = new LinkedHashMap<>();
                for (int i = 0; i < names.length; i++) {
                    row.put(names[i], result.getString(i + 1));
                }
                rows.add(row);
            }
            return rows;
        } catch (SQLException e) {
            throw toEngineException(sql, e);
        }
    }

    /** Returns the rows of a query as lists of text values. SQL NULL becomes null. */
    public List<List<@Nullable String>> values(String sql) {
        try (Statement statement = createStatement();
                ResultSet result = statement.executeQuery(sql)) {
            return values(result);
        } catch (SQLException e) {
            throw toEngineException(sql, e);
        }
    }

    /** Reads the remaining rows of {@code result} as lists of text values. */
    public static List<List<@Nullable String>> values(ResultSet result) throws SQLException {
        int columns = result.getMetaData().getColumnCount();
        List<List<@Nullable String>> rows = new ArrayList<>();
        while (result.next()) {
            List<@Nullable String> row = new ArrayList<>(columns);
            for (int i = 1; i <= columns; i++) {
                row.add(result.getString(i));
            }
            rows.add(row);
        }
        return rows;
    }

    public Optional<Map<String, @Nullable String>> row(String sql) {
        List<Map<String, @Nullable String>> rows = rows(sql);
        return rows.isEmpty() ? Optional.empty() : Optional.of(rows.get(0));
    }

    /** Returns the first column of a single-row query. */
    public String value(String sql) {
        return row(sql).map(row -> row.values().iterator().next())
                .orElseThrow(() -> new EngineException("the query returned no row: " + sql));
    }

    /** Creates a statement that is sent unchanged. The driver would otherwise rewrite braces, even within names. */
    public Statement createStatement() throws SQLException {
        Statement statement = connection.createStatement();
        statement.setEscapeProcessing(false);
        return statement;
    }

    public Connection connection() {
        return connection;
    }

    /**
     * Keeps the pool from reusing this connection. Call this method after a lasting change to the session's settings.
     */
    public void discardOnClose() {
        discard = true;
    }

    public static String text(Map<String, @Nullable String> row, String column) {
        String value = row.get(column);
        return value == null ? "" : value;
    }

    /** Wraps {@code e} in an exception whose message contains the statement with its passwords redacted. */
    private EngineException toEngineException(String sql, SQLException e) {
        String redactedSql = sql.replaceAll("(?i)(password\\s*=\\s*)'(?:[^'\\\\]|\\\\.|'')*'", "$1'…'");
        // This Connector/J exception has no error code.
        if (e.getClass().getSimpleName().equals("PacketTooBigException")) {
            sizeFailure = new EngineException(
                    "the statement or its result is too large for the operator's heap (see -Xmx in operator.jvm): "
                            + redactedSql.substring(0, Math.min(redactedSql.length(), MAX_SQL_CHARACTERS_IN_MESSAGE)),
                    e);
            return sizeFailure;
        }
        // The driver closes the socket after a large result. A statement that cleans up must not hide that cause.
        if (sizeFailure != null && e.getErrorCode() == 0) {
            return new EngineException(String.valueOf(sizeFailure.getMessage()), e);
        }
        return new EngineException(
                "engine refused: " + redactedSql + ": error " + e.getErrorCode() + " (" + e.getSQLState() + ") "
                        + e.getMessage(),
                e);
    }

    @Override
    public void close() {
        try {
            if (discard) {
                connection.abort(Runnable::run);
            }
            connection.close();
        } catch (SQLException e) {
            throw new EngineException("cannot close a connection to the engine: " + e.getMessage(), e);
        }
    }
}
