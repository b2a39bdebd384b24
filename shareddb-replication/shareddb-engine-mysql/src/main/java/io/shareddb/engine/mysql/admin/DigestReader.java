package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.ContentDigest;
import io.shareddb.engine.ContentDigest.Part;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.log.io.Sha256;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Computes a compact digest of all client data in an engine. Rows are read with {@code CHECKSUM TABLE}, which does not
 * block writers on InnoDB. Small tables are read first, and the tables that remain at the time limit stay unread.
 * Stateless.
 */
public final class DigestReader {
    private static final int DIGEST_BYTES = 12;
    private static final String AUTO_INCREMENT = " AUTO_INCREMENT=\\d+";

    private static final String ACCOUNTS = "SELECT CONCAT(QUOTE(user), '@', QUOTE(host)) AS name FROM mysql.user"
            + " WHERE host<>'' AND user NOT IN ('mariadb.sys','mysql.sys','mysql.session','mysql.infoschema','PUBLIC','"
            + EngineAccess.OPERATOR + "') AND NOT " + Content.HEALTH_CHECK_ACCOUNTS;

    /** Queries that each return object names and the text of their definitions. */
    private static final List<String> DEFINITION_QUERIES = List.of(
            "SELECT CONCAT('database ', schema_name) AS name, default_collation_name AS text FROM"
                    + " information_schema.schemata" + " WHERE schema_name NOT IN " + Content.SYSTEM_DATABASES,
            "SELECT CONCAT('view ', table_schema, '.', table_name) AS name, CONCAT_WS('|', view_definition,"
                    + " definer) AS text" + " FROM information_schema.views WHERE table_schema NOT IN "
                    + Content.SYSTEM_DATABASES,
            "SELECT CONCAT('trigger ', trigger_schema, '.', trigger_name) AS name, CONCAT_WS('|', event_manipulation,"
                    + " event_object_table, action_timing, action_statement, definer) AS text FROM"
                    + " information_schema.triggers"
                    + " WHERE trigger_schema NOT IN " + Content.SYSTEM_DATABASES,
            "SELECT CONCAT(LOWER(routine_type), ' ', routine_schema, '.', routine_name) AS name, CONCAT_WS('|',"
                    + " routine_definition, definer, dtd_identifier) AS text FROM information_schema.routines"
                    + " WHERE routine_schema NOT IN " + Content.SYSTEM_DATABASES,
            "SELECT CONCAT('event ', event_schema, '.', event_name) AS name, CONCAT_WS('|', event_definition,"
                    + " interval_value,"
                    + " interval_field, execute_at) AS text FROM information_schema.events WHERE event_schema NOT IN "
                    + Content.SYSTEM_DATABASES);

    private DigestReader() {}

    /** A table's key in the digest and its quoted name for SQL. */
    private record Table(String key, String quotedName) {}

    /**
     * Computes the digest. Blocks for up to {@code timeLimit}, and may slightly exceed it.
     *
     * @param progress receives the partial digest after each table
     * @throws EngineException if the connection to the engine is lost
     */
    public static ContentDigest read(AdminSession session, Duration timeLimit, Consumer<ContentDigest> progress) {
        long deadlineNanos = System.nanoTime() + timeLimit.toNanos();
        Map<String, Part> parts = new HashMap<>();
        for (String sql : DEFINITION_QUERIES) {
            session.rows(sql)
                    .forEach(row -> parts.put(
                            AdminSession.text(row, "name"), Part.ofDefinition(digest(AdminSession.text(row, "text")))));
        }
        session.rows(ACCOUNTS).forEach(row -> {
            String account = AdminSession.text(row, "name");
            List<String> grants = new ArrayList<>();
            session.rows("SHOW GRANTS FOR " + account)
                    .forEach(grant -> grants.add(grant.values().toString()));
            parts.put("account " + account, Part.ofDefinition(digest(String.join("\n", grants))));
        });
        List<Table> tables = readTables(session, parts);
        int tablesRead = 0;
        for (Table table : tables) {
            long remainingSeconds = (deadlineNanos - System.nanoTime()) / 1_000_000_000L;
            if (remainingSeconds < 1 || !checksumRows(session, table, (int) remainingSeconds, parts)) {
                break;
            }
            tablesRead++;
            progress.accept(new ContentDigest(parts, tablesRead, tables.size(), false));
        }
        return new ContentDigest(parts, tablesRead, tables.size(), true);
    }

    /** Returns the tables, smallest first, and adds their definitions to {@code parts}. */
    private static List<Table> readTables(AdminSession session, Map<String, Part> parts) {
        List<Table> tables = new ArrayList<>();
        session.rows("SELECT table_schema AS ts, table_name AS tn FROM information_schema.tables WHERE"
                        + " table_schema NOT IN "
                        + Content.SYSTEM_DATABASES + " AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED')"
                        + " ORDER BY IFNULL(data_length, 0), table_schema, table_name")
                .forEach(row -> {
                    String schema = AdminSession.text(row, "ts");
                    String name = AdminSession.text(row, "tn");
                    tables.add(new Table(
                            "table " + schema + "." + name,
                            Quoting.identifier(schema) + "." + Quoting.identifier(name)));
                });
        for (Table table : tables) {
            String definition = session.row("SHOW CREATE TABLE " + table.quotedName())
                    .map(row -> AdminSession.text(row, "create table"))
                    .orElse("");
            parts.put(table.key(), Part.ofDefinition(digest(definition.replaceFirst(AUTO_INCREMENT, ""))));
        }
        return tables;
    }

    /** Adds the row count and checksum of {@code table} to {@code parts}. Returns false if a query timed out. */
    private static boolean checksumRows(
            AdminSession session, Table table, int timeoutSeconds, Map<String, Part> parts) {
        try (Statement statement = session.connection().createStatement()) {
            statement.setQueryTimeout(timeoutSeconds);
            String count = queryLastColumn(statement, "SELECT COUNT(*) FROM " + table.quotedName());
            String checksum = queryLastColumn(statement, "CHECKSUM TABLE " + table.quotedName());
            parts.computeIfPresent(table.key(), (name, part) -> part.withRows(Long.parseLong(count), checksum));
            return true;
        } catch (SQLTimeoutException e) {
            return false;
        } catch (SQLException e) {
            throw new EngineException("cannot read " + table.quotedName() + ": " + e.getMessage(), e);
        }
    }

    /** Returns the last column of a single-row query. */
    private static String queryLastColumn(Statement statement, String sql) throws SQLException {
        try (ResultSet rows = statement.executeQuery(sql)) {
            return rows.next()
                    ? String.valueOf(rows.getString(rows.getMetaData().getColumnCount()))
                    : "";
        }
    }

    private static String digest(String text) {
        return Sha256.hex(text).substring(0, 2 * DIGEST_BYTES);
    }
}
