package io.shareddb.engine.sql;

import io.shareddb.engine.admin.Freshness;
import io.shareddb.engine.metadata.MetadataStore;
import io.shareddb.engine.metadata.MetadataStore.AuditRecords;
import io.shareddb.engine.metadata.MetadataStore.IdempotencyRecords;
import io.shareddb.engine.metadata.MetadataStore.LogoutRecords;
import io.shareddb.engine.metadata.MetadataStore.SecretRecords;
import io.shareddb.engine.metadata.MetadataStore.TokenRecords;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

/** Stores the metadata in tables of the replicated database, which the first write creates. Thread-safe. */
public final class JdbcMetadataStore implements MetadataStore {
    private final ClusterTables tables;
    private final MetadataDialect dialect;

    public JdbcMetadataStore(SqlConnections connections, MetadataDialect dialect) {
        this.dialect = dialect;
        this.tables = new ClusterTables(connections, dialect);
    }

    @Override
    public TokenRecords tokens() {
        return new TokenTable();
    }

    @Override
    public LogoutRecords logouts() {
        return new LogoutTable();
    }

    @Override
    public IdempotencyRecords idempotencyKeys() {
        return new IdempotencyTable();
    }

    @Override
    public SecretRecords secrets() {
        return new SecretTable();
    }

    @Override
    public AuditRecords audit() {
        return new AuditTable();
    }

    @Override
    public void close() {
        tables.close();
    }

    /** The table {@code tokens}. */
    private final class TokenTable implements TokenRecords {
        private final String table = dialect.qualify("tokens");
        private final String select =
                "SELECT id, name, scope, created_by, created_millis, expires_millis, used_millis FROM " + table;

        @Override
        public List<Token> list() {
            return tables.query(TokenTable::mapToken, select + " ORDER BY created_millis DESC");
        }

        @Override
        public Optional<Token> find(String hash, Freshness freshness) {
            String sql = select + " WHERE hash = ?";
            List<Token> found = tables.read(
                    freshness, List.of(), connection -> Jdbc.query(connection, TokenTable::mapToken, sql, hash));
            return found.stream().findFirst();
        }

        private static Token mapToken(ResultSet row) throws SQLException {
            // getLong returns 0 for NULL.
            return new Token(
                    row.getString(1),
                    row.getString(2),
                    row.getString(3),
                    row.getString(4),
                    row.getLong(5),
                    row.getLong(6),
                    row.getLong(7));
        }

        @Override
        public void add(String hash, Token token) {
            tables.update(
                    "INSERT INTO " + table + " (id, name, scope, hash, created_by, created_millis, expires_millis)"
                            + " VALUES (?, ?, ?, ?, ?, ?, NULLIF(?, 0))",
                    token.id(),
                    token.name(),
                    token.scope(),
                    hash,
                    token.createdBy(),
                    token.createdMillis(),
                    token.expiresMillis());
        }

        @Override
        public void recordUse(String hash, long usedMillis) {
            tables.writeAsync(connection -> Jdbc.update(
                    connection, "UPDATE " + table + " SET used_millis = ? WHERE hash = ?", usedMillis, hash));
        }

        @Override
        public boolean delete(String id) {
            return tables.update("DELETE FROM " + table + " WHERE id = ?", id) > 0;
        }
    }

    /** The table {@code logouts}. */
    private final class LogoutTable implements LogoutRecords {
        private final String table = dialect.qualify("logouts");

        @Override
        public void add(String sessionId, long expiresMillis, long nowMillis) {
            tables.writeAsync(connection -> {
                Jdbc.update(connection, "DELETE FROM " + table + " WHERE expires_millis < ?", nowMillis);
                return Jdbc.update(
                        connection,
                        "INSERT INTO " + table + " (id, expires_millis) VALUES (?, ?) " + dialect.keepExistingRow(),
                        sessionId,
                        expiresMillis);
            });
        }

        @Override
        public Map<String, Long> read(Freshness freshness) {
            List<Map.Entry<String, Long>> rows = tables.read(
                    freshness,
                    List.of(),
                    connection -> Jdbc.query(
                            connection,
                            row -> Map.entry(row.getString(1), row.getLong(2)),
                            "SELECT id, expires_millis FROM " + table));
            Map<String, Long> expiryById = new HashMap<>();
            rows.forEach(row -> expiryById.put(row.getKey(), row.getValue()));
            return expiryById;
        }
    }

    /** The table {@code requests}. */
    private final class IdempotencyTable implements IdempotencyRecords {
        private final String table = dialect.qualify("requests");

        @Override
        public boolean putIfAbsent(String id, byte[] ciphertext, long expiresMillis) {
            return tables.write(connection -> {
                try {
                    String sql = "INSERT INTO " + table + " (id, sealed, expires_millis) VALUES (?, ?, ?)";
                    return Jdbc.update(connection, sql, id, ciphertext, expiresMillis) > 0;
                } catch (SQLException e) {
                    if (dialect.classify(e) != MetadataDialect.Failure.DUPLICATE_KEY) {
                        throw e;
                    }
                    connection.rollback();
                    return false;
                }
            });
        }

        @Override
        public Optional<byte[]> find(String id) {
            // A write transaction runs on the leader. This node may not have the row yet.
            List<byte[]> rows = tables.write(connection -> Jdbc.query(
                    connection,
                    row -> row.getBytes(1),
                    "SELECT sealed FROM " + table + " WHERE id = ? FOR UPDATE",
                    id));
            return rows.stream().findFirst();
        }

        @Override
        public void update(String id, byte[] ciphertext) {
            tables.update("UPDATE " + table + " SET sealed = ? WHERE id = ?", ciphertext, id);
        }

        @Override
        public void delete(String id) {
            tables.update("DELETE FROM " + table + " WHERE id = ?", id);
        }

        @Override
        public void deleteExpired(long nowMillis) {
            tables.writeAsync(connection ->
                    Jdbc.update(connection, dialect.deleteSome(table, "expires_millis < ?", 100), nowMillis));
        }
    }

    /** The table {@code secrets}. */
    private final class SecretTable implements SecretRecords {
        private final String table = dialect.qualify("secrets");

        @Override
        public List<Summary> list() {
            String sql = "SELECT name, version, changed_millis, changed_by, read_millis, read_by FROM " + table + " s"
                    + " WHERE version = (SELECT MAX(version) FROM " + table + " o WHERE o.name = s.name)"
                    + " ORDER BY name";
            return tables.query(SecretTable::mapSummary, sql);
        }

        private static Summary mapSummary(ResultSet row) throws SQLException {
            return new Summary(
                    row.getString(1),
                    row.getInt(2),
                    row.getLong(3),
                    row.getString(4),
                    row.getLong(5),
                    row.getString(6));
        }

        @Override
        public List<Version> allVersions() {
            return tables.read(List.of(), connection -> select(connection, ""));
        }

        @Override
        public Optional<Version> find(String name, int version) {
            return tables.read(Optional.empty(), connection -> selectOne(connection, name, version, ""));
        }

        private Optional<Version> selectOne(Connection connection, String name, int version, String lockClause)
                throws SQLException {
            String condition = " WHERE name = ?" + (version == 0 ? "" : " AND version = " + version);
            return select(connection, condition + " ORDER BY version DESC LIMIT 1" + lockClause, name).stream()
                    .findFirst();
        }

        private List<Version> select(Connection connection, String condition, Object... values) throws SQLException {
            String sql = "SELECT name, version, sealed, changed_by, changed_millis, read_millis FROM " + table;
            return Jdbc.query(connection, SecretTable::mapVersion, sql + condition, values);
        }

        private static Version mapVersion(ResultSet row) throws SQLException {
            return new Version(
                    row.getString(1), row.getInt(2), row.getBytes(3), row.getString(4), row.getLong(5), row.getLong(6));
        }

        @Override
        public int add(String name, int keptVersions, IntFunction<Content> content) {
            return tables.write(connection -> {
                dialect.blockInserts(connection, table);
                int version = selectOne(connection, name, 0, " FOR UPDATE")
                                .map(Version::version)
                                .orElse(0)
                        + 1;
                Content added = content.apply(version);
                Jdbc.update(
                        connection,
                        "INSERT INTO " + table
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
            tables.update("UPDATE " + table + " SET sealed = ? WHERE name = ? AND version = ?", sealed, name, version);
        }

        @Override
        public void recordRead(String name, int version, String reader, long readMillis) {
            tables.writeAsync(connection -> Jdbc.update(
                    connection,
                    "UPDATE " + table + " SET read_by = ?, read_millis = ? WHERE name = ? AND version = ?",
                    reader,
                    readMillis,
                    name,
                    version));
        }

        @Override
        public boolean delete(String name) {
            return tables.write(connection -> deleteUpTo(connection, name, Integer.MAX_VALUE)) > 0;
        }

        private int deleteUpTo(Connection connection, String name, int version) throws SQLException {
            return Jdbc.update(connection, "DELETE FROM " + table + " WHERE name = ? AND version <= ?", name, version);
        }
    }

    /** The tables {@code audit} and {@code audit_head}. */
    private final class AuditTable implements AuditRecords {
        private final String table = dialect.qualify("audit");
        private final String headTable = dialect.qualify("audit_head");

        @Override
        public Head head() {
            return tables.read(Head.NONE, connection -> readHead(connection, ""));
        }

        @Override
        public void append(Function<Head, Batch> batch) {
            tables.write(connection -> {
                // The row must exist, because concurrent writers wait for its lock.
                Jdbc.update(
                        connection,
                        "INSERT INTO " + headTable + " (id, number, hash, seal) VALUES (1, 0, ?, '') "
                                + dialect.keepExistingRow(),
                        START_HASH);
                Batch next = batch.apply(readHead(connection, " FOR UPDATE"));
                for (Entry entry : next.entries()) {
                    Jdbc.update(
                            connection,
                            "INSERT INTO " + table + " (number, entry, hash) VALUES (?, ?, ?)",
                            entry.number(),
                            entry.text(),
                            entry.hash());
                }
                return writeHead(connection, next.head());
            });
        }

        @Override
        public void updateHead(UnaryOperator<Head> update) {
            tables.write(connection -> writeHead(connection, update.apply(readHead(connection, " FOR UPDATE"))));
        }

        private Head readHead(Connection connection, String lockClause) throws SQLException {
            List<Head> rows = Jdbc.query(
                    connection,
                    row -> new Head(row.getLong(1), row.getString(2), row.getBytes(3)),
                    "SELECT number, hash, seal FROM " + headTable + " WHERE id = 1" + lockClause);
            return rows.isEmpty() ? Head.NONE : rows.get(0);
        }

        private int writeHead(Connection connection, Head head) throws SQLException {
            return Jdbc.update(
                    connection,
                    "UPDATE " + headTable + " SET number = ?, hash = ?, seal = ? WHERE id = 1",
                    head.number(),
                    head.hash(),
                    head.seal());
        }

        @Override
        public List<Entry> before(long number, int limit) {
            return select("number < " + number + " ORDER BY number DESC LIMIT " + limit);
        }

        @Override
        public List<Entry> after(long number, int limit) {
            return select("number > " + number + " ORDER BY number LIMIT " + limit);
        }

        private List<Entry> select(String condition) {
            return tables.query(
                    row -> new Entry(row.getLong(1), row.getString(2), row.getString(3)),
                    "SELECT number, hash, entry FROM " + table + " WHERE " + condition);
        }
    }
}
