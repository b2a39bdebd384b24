package io.shareddb.engine.mysql.metadata;

import io.shareddb.engine.metadata.TokenRecords;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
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
        return tables.read(List.of(), connection -> ClusterTables.query(connection, TokenTable::mapToken, sql, values));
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
        tables.write(connection -> {
            try (PreparedStatement insert = connection.prepareStatement("INSERT INTO shareddb.tokens"
                    + " (id, name, scope, hash, created_by, created_millis, expires_millis)"
                    + " VALUES (?, ?, ?, ?, ?, ?, ?)")) {
                insert.setString(1, token.id());
                insert.setString(2, token.name());
                insert.setString(3, token.scope());
                insert.setString(4, hash);
                insert.setString(5, token.createdBy());
                insert.setLong(6, token.createdMillis());
                if (token.expiresMillis() == 0) {
                    insert.setNull(7, Types.BIGINT);
                } else {
                    insert.setLong(7, token.expiresMillis());
                }
                return insert.executeUpdate();
            }
        });
    }

    @Override
    public void recordUse(String hash, long usedMillis) {
        tables.writeAsync(connection -> ClusterTables.update(
                connection, "UPDATE shareddb.tokens SET used_millis = ? WHERE hash = ?", usedMillis, hash));
    }

    @Override
    public boolean delete(String id) {
        return tables.write(
                        connection -> ClusterTables.update(connection, "DELETE FROM shareddb.tokens WHERE id = ?", id))
                > 0;
    }
}
