package io.shareddb.engine.postgresql.metadata;

import io.shareddb.engine.sql.Jdbc;
import io.shareddb.engine.sql.MetadataDialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * The metadata tables of PostgreSQL. They have no sequences or foreign keys, so that a restore can carry them over with
 * {@code COPY}. Stateless.
 */
public final class PostgresMetadata implements MetadataDialect {
    /** The names of the tables, which are in the schema {@code public}. */
    public static final List<String> TABLES =
            List.of("tokens", "secrets", "audit", "audit_head", "requests", "logouts");

    static final String SCHEMA_DDL = """
            DO $$ BEGIN
            PERFORM pg_advisory_xact_lock(0); -- IF NOT EXISTS does not see a table that is still being created.
            CREATE TABLE IF NOT EXISTS public.tokens (id text PRIMARY KEY, name text NOT NULL, scope text NOT NULL,
                hash text NOT NULL UNIQUE, created_by text NOT NULL, created_millis bigint NOT NULL,
                expires_millis bigint, used_millis bigint);
            CREATE TABLE IF NOT EXISTS public.secrets (name text COLLATE "C", version integer, sealed bytea NOT NULL,
                changed_by text NOT NULL, changed_millis bigint NOT NULL, read_by text, read_millis bigint,
                PRIMARY KEY (name, version));
            CREATE TABLE IF NOT EXISTS public.audit (number bigint PRIMARY KEY, entry text NOT NULL,
                hash text NOT NULL);
            CREATE TABLE IF NOT EXISTS public.audit_head (id integer PRIMARY KEY, number bigint NOT NULL,
                hash text NOT NULL, seal bytea NOT NULL);
            CREATE TABLE IF NOT EXISTS public.requests (id text PRIMARY KEY, sealed bytea NOT NULL,
                expires_millis bigint NOT NULL);
            CREATE INDEX IF NOT EXISTS requests_expiry ON public.requests (expires_millis);
            CREATE TABLE IF NOT EXISTS public.logouts (id text PRIMARY KEY, expires_millis bigint NOT NULL);
            END $$""";

    /** Creates the missing tables atomically. The connection's current role becomes their owner. */
    public static void createTables(Connection connection) throws SQLException {
        Jdbc.execute(connection, SCHEMA_DDL);
    }

    @Override
    public void createSchema(Connection connection) throws SQLException {
        createTables(connection);
    }

    @Override
    public Failure classify(SQLException error) {
        return switch (String.valueOf(error.getSQLState())) {
            case "42P01" -> Failure.MISSING_TABLE;
            case "23505" -> Failure.DUPLICATE_KEY;
            case "40001", "40P01" -> Failure.CONFLICT;
            case "57P03" -> Failure.NO_LEADER;
            default -> Failure.OTHER;
        };
    }

    @Override
    public String qualify(String table) {
        return "public." + table;
    }

    @Override
    public String keepExistingRow() {
        return "ON CONFLICT DO NOTHING";
    }

    @Override
    public String deleteSome(String table, String condition, int limit) {
        return "DELETE FROM %s WHERE id IN (SELECT id FROM %s WHERE %s LIMIT %s)"
                .formatted(table, table, condition, limit);
    }

    @Override
    public void blockInserts(Connection connection, String table) throws SQLException {
        Jdbc.execute(connection, "LOCK TABLE " + table + " IN SHARE ROW EXCLUSIVE MODE");
    }
}
