package io.shareddb.engine.mysql.query;

import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.mysql.sql.SqlTokens;
import io.shareddb.engine.sql.DatabaseList;
import io.shareddb.engine.sql.SqlDialect;
import io.shareddb.engine.sql.TableStructure;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The SQL dialect of MariaDB and MySQL. Stateless. */
public final class MySqlDialect implements SqlDialect {
    /** How long the engine waits for a client that has stopped reading rows. */
    private static final int WRITE_TIMEOUT_SECONDS = 600;

    @Override
    public boolean isSystemDatabase(String name) {
        return BrowserCatalog.SYSTEM_DATABASES.contains(name.toLowerCase(Locale.ROOT));
    }

    @Override
    public DatabaseList readDatabases(Connection connection) throws SQLException {
        return new BrowserCatalog(connection).databases();
    }

    @Override
    public Optional<TableStructure> readTable(Connection connection, String database, String name) throws SQLException {
        return new BrowserCatalog(connection).table(database, name);
    }

    @Override
    public List<TableStructure.ForeignKey> readForeignKeys(Connection connection, TableStructure table)
            throws SQLException {
        return new BrowserCatalog(connection).foreignKeys(table.database(), table.name());
    }

    @Override
    public List<Integer> findColons(String sql) {
        List<Integer> colons = new ArrayList<>();
        SqlTokens tokens = new SqlTokens(sql, true);
        while (tokens.advanceWithComments() != SqlTokens.Kind.END) {
            tokens.skipExecutableComment();
            if (tokens.isSymbol(':')) {
                colons.add(tokens.begin());
            }
        }
        return colons;
    }

    @Override
    public void prepareSession(Connection connection, long maxRows) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET SESSION net_write_timeout = " + WRITE_TIMEOUT_SECONDS
                    + (maxRows == 0 ? "" : ", sql_select_limit = " + maxRows));
        }
    }

    @Override
    public ProblemException toProblem(SQLException error) {
        return SqlProblems.of(error);
    }

    @Override
    public void checkMistyped(String sql, SQLException error) {
        SqlProblems.checkFirstWord(sql, error);
    }
}
