package io.shareddb.engine.mysql.metadata;

import io.shareddb.engine.metadata.SecretRecords;
import io.shareddb.engine.sql.Jdbc;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/** The table {@code shareddb.secrets}. */
final class SecretTable implements SecretRecords {
    private final ClusterTables tables;

    SecretTable(ClusterTables tables) {
        this.tables = tables;
    }

    @Override
    public List<Summary> list() {
        String sql = "SELECT name, version, changed_millis, changed_by, read_millis, read_by FROM shareddb.secrets s"
                + " WHERE version = (SELECT MAX(version) FROM shareddb.secrets o WHERE o.name = s.name)"
                + " ORDER BY name";
        return tables.query(SecretTable::mapSummary, sql);
    }

    private static Summary mapSummary(ResultSet row) throws SQLException {
        return new Summary(
                row.getString(1), row.getInt(2), row.getLong(3), row.getString(4), row.getLong(5), row.getString(6));
    }

    @Override
    public List<Version> allVersions() {
        return tables.read(List.of(), connection -> select(connection, ""));
    }

    @Override
    public Optional<Version> find(String name, int version) {
        return tables.read(Optional.empty(), connection -> selectOne(connection, name, version, ""));
    }

    private static Optional<Version> selectOne(Connection connection, String name, int version, String lockClause)
            throws SQLException {
        String condition = " WHERE name = ?" + (version == 0 ? "" : " AND version = " + version);
        return select(connection, condition + " ORDER BY version DESC LIMIT 1" + lockClause, name).stream()
                .findFirst();
    }

    private static List<Version> select(Connection connection, String condition, Object... values) throws SQLException {
        String sql = "SELECT name, version, sealed, changed_by, changed_millis, read_millis FROM shareddb.secrets";
        return Jdbc.query(connection, SecretTable::mapVersion, sql + condition, values);
    }

    private static Version mapVersion(ResultSet row) throws SQLException {
        return new Version(
                row.getString(1), row.getInt(2), row.getBytes(3), row.getString(4), row.getLong(5), row.getLong(6));
    }

    @Override
    public int add(String name, int keptVersions, IntFunction<Content> content) {
        return tables.write(connection -> {
            int version = selectOne(connection, name, 0, " FOR UPDATE")
                            .map(Version::version)
                            .orElse(0)
                    + 1;
            Content added = content.apply(version);
            Jdbc.update(
                    connection,
                    "INSERT INTO shareddb.secrets"
                            + " (name, version, sealed, changed_by, changed_millis) VALUES (?, ?, ?, ?, ?)",
                    name,
                    version,
                    added.sealed(),
                    added.changedBy(),
                    added.changedMillis());
            deleteUpTo(connection, name, version - keptVersions);
            return version;
        });
    }

    @Override
    public void replaceCiphertext(String name, int version, byte[] sealed) {
        tables.update("UPDATE shareddb.secrets SET sealed = ? WHERE name = ? AND version = ?", sealed, name, version);
    }

    @Override
    public void recordRead(String name, int version, String reader, long readMillis) {
        tables.writeAsync(connection -> Jdbc.update(
                connection,
                "UPDATE shareddb.secrets SET read_by = ?, read_millis = ? WHERE name = ? AND version = ?",
                reader,
                readMillis,
                name,
                version));
    }

    @Override
    public boolean delete(String name) {
        return tables.write(connection -> deleteUpTo(connection, name, Integer.MAX_VALUE)) > 0;
    }

    private static int deleteUpTo(Connection connection, String name, int version) throws SQLException {
        return Jdbc.update(connection, "DELETE FROM shareddb.secrets WHERE name = ? AND version <= ?", name, version);
    }
}
