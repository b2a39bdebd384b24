package io.shareddb.engine.mysql.metadata;

import io.shareddb.engine.metadata.TokenRecords;
import io.shareddb.engine.sql.Jdbc;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** The table {@code shareddb.tokens}. */
final class TokenTable implements TokenRecords {
    private final ClusterTables tables;

    TokenTable(ClusterTables tables) {
        this.tables = tables;
    }

    @Override
    public List<Token> list() {
        return select("ORDER BY created_millis DESC");
    }

    @Override
    public Optional<Token> find(String hash) {
        return select("WHERE hash = ?", hash).stream().findFirst();
    }

    private List<Token> select(String condition, Object... values) {
        String sql = "SELECT id, name, scope, created_by, created_millis, expires_millis, used_millis"
                + " FROM shareddb.tokens " + condition;
        return tables.query(TokenTable::mapToken, sql, values);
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
                "INSERT INTO shareddb.tokens (id, name, scope, hash, created_by, created_millis, expires_millis)"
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
        tables.writeAsync(connection ->
                Jdbc.update(connection, "UPDATE shareddb.tokens SET used_millis = ? WHERE hash = ?", usedMillis, hash));
    }

    @Override
    public boolean delete(String id) {
        return tables.update("DELETE FROM shareddb.tokens WHERE id = ?", id) > 0;
    }
}
