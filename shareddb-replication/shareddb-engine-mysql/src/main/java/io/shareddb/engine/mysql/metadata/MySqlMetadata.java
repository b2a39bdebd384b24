package io.shareddb.engine.mysql.metadata;

import io.shareddb.engine.metadata.MetadataStore;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.sql.Jdbc;
import io.shareddb.engine.sql.MetadataDialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.util.List;

/** The metadata tables of MariaDB and MySQL. Stateless. */
public final class MySqlMetadata implements MetadataDialect {
    private static final String UTF8_BINARY = " CHARACTER SET utf8mb4 COLLATE utf8mb4_bin";
    static final List<String> SCHEMA_DDL = List.of(
            "CREATE DATABASE IF NOT EXISTS shareddb",
            "CREATE TABLE IF NOT EXISTS shareddb.tokens (id VARCHAR(20)" + UTF8_BINARY + " NOT NULL PRIMARY KEY,"
                    + " name VARCHAR(100)" + UTF8_BINARY + " NOT NULL, scope VARCHAR(20)" + UTF8_BINARY + " NOT NULL,"
                    + " hash CHAR(64)" + UTF8_BINARY + " NOT NULL UNIQUE, created_by VARCHAR(200)" + UTF8_BINARY
                    + " NOT NULL,"
                    + " created_millis BIGINT NOT NULL, expires_millis BIGINT, used_millis BIGINT) ENGINE=InnoDB",
            "CREATE TABLE IF NOT EXISTS shareddb.secrets (name VARCHAR(200)" + UTF8_BINARY + " NOT NULL,"
                    + " version INT NOT NULL, sealed MEDIUMBLOB NOT NULL, changed_by VARCHAR(200)" + UTF8_BINARY
                    + " NOT NULL,"
                    + " changed_millis BIGINT NOT NULL, read_by VARCHAR(200)" + UTF8_BINARY + ", read_millis BIGINT,"
                    + " PRIMARY KEY (name, version)) ENGINE=InnoDB",
            "CREATE TABLE IF NOT EXISTS shareddb.audit (number BIGINT NOT NULL PRIMARY KEY," + " entry MEDIUMTEXT"
                    + UTF8_BINARY + " NOT NULL, hash CHAR(64)" + UTF8_BINARY + " NOT NULL) ENGINE=InnoDB",
            "CREATE TABLE IF NOT EXISTS shareddb.audit_head (id INT NOT NULL PRIMARY KEY, number BIGINT NOT NULL,"
                    + " hash CHAR(64)" + UTF8_BINARY + " NOT NULL, seal VARBINARY(200) NOT NULL) ENGINE=InnoDB",
            "CREATE TABLE IF NOT EXISTS shareddb.requests (id CHAR(64)" + UTF8_BINARY + " NOT NULL PRIMARY KEY,"
                    + " sealed MEDIUMBLOB NOT NULL, expires_millis BIGINT NOT NULL, KEY (expires_millis))"
                    + " ENGINE=InnoDB",
            "CREATE TABLE IF NOT EXISTS shareddb.logouts (id VARCHAR(40)" + UTF8_BINARY + " NOT NULL PRIMARY KEY,"
                    + " expires_millis BIGINT NOT NULL) ENGINE=InnoDB");

    @Override
    public Failure classify(SQLException error) {
        int code = error.getErrorCode();
        if (EngineErrors.MISSING_TABLE.contains(code)) {
            return Failure.MISSING_TABLE;
        }
        if (EngineErrors.LOCK_CONFLICT.contains(code)) {
            return Failure.CONFLICT;
        }
        if (code == EngineErrors.OPTION_PREVENTS_STATEMENT) {
            return Failure.NO_LEADER;
        }
        return error instanceof SQLIntegrityConstraintViolationException ? Failure.DUPLICATE_KEY : Failure.OTHER;
    }

    @Override
    public void createSchema(Connection connection) throws SQLException {
        for (String ddl : SCHEMA_DDL) {
            Jdbc.execute(connection, ddl);
        }
    }

    @Override
    public String qualify(String table) {
        return MetadataStore.DATABASE + "." + table;
    }

    @Override
    public String keepExistingRow() {
        return "ON DUPLICATE KEY UPDATE id = id";
    }

    @Override
    public String deleteSome(String table, String condition, int limit) {
        return "DELETE FROM " + table + " WHERE " + condition + " LIMIT " + limit;
    }
}
