package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.ContentDigest;
import io.shareddb.engine.ContentDigest.Part;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.protocol.auth.Digests;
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
            + EngineAccess.OPERATOR + "') AND NOT " + Content.HEALTH_CHECK;

    /** Queries that each return object names and the text of their definitions. */
    private static final List<String> DEFINITIONS = List.of(
            "SELECT CONCAT('database ', schema_name) AS name, default_collation_name AS text FROM information_schema.schemata"
                    + " WHERE schema_name NOT IN " + Content.SYSTEM,
            "SELECT CONCAT('view ', table_schema, '.', table_name) AS name, CONCAT_WS('|', view_definition, definer) AS text"
                    + " FROM information_schema.views WHERE table_schema NOT IN " + Content.SYSTEM,
            "SELECT CONCAT('trigger ', trigger_schema, '.', trigger_name) AS name, CONCAT_WS('|', event_manipulation,"
                    + " event_object_table, action_timing, action_statement, definer) AS text FROM information_schema.triggers"
                    + " WHERE trigger_schema NOT IN " + Content.SYSTEM,
            "SELECT CONCAT(LOWER(routine_type), ' ', routine_schema, '.', routine_name) AS name, CONCAT_WS('|',"
                    + " routine_definition, definer, dtd_identifier) AS text FROM information_schema.routines"
                    + " WHERE routine_schema NOT IN " + Content.SYSTEM,
            "SELECT CONCAT('event ', event_schema, '.', event_name) AS name, CONCAT_WS('|', event_definition, interval_value,"
                    + " interval_field, execute_at) AS text FROM information_schema.events WHERE event_schema NOT IN "
                    + Content.SYSTEM);

    private DigestReader() {}

    /** A table's key in the digest and its quoted name for SQL. */
    private record Table(String part, String sql) {}

    /**
     * Computes the digest. Blocks for up to {@code limit}, and may slightly exceed it.
     *
     * @param progress receives the partial digest after each table
     * @throws EngineException if the connection to the engine is lost
     */
    public static ContentDigest read(AdminSession session, Duration limit, Consumer<ContentDigest> progress) {
        long end = System.nanoTime() + limit.toNanos();
        Map<String, Part> parts = new HashMap<>();
        for (String sql : DEFINITIONS) {
            session.rows(sql)
                    .forEach(row -> parts.put(
                            AdminSession.text(row, "name"), Part.defined(digest(AdminSession.text(row, "text")))));
        }
        session.rows(ACCOUNTS).forEach(row -> {
            String account = AdminSession.text(row, "name");
            List<String> grants = new ArrayList<>();
            session.rows("SHOW GRANTS FOR " + account)
                    .forEach(grant -> grants.add(grant.values().toString()));
            parts.put("account " + account, Part.defined(digest(String.join("\n", grants))));
        });
        List<Table> tables = tables(session, parts);
        int read = 0;
        for (Table table : tables) {
            long left = (end - System.nanoTime()) / 1_000_000_000L;
            if (left < 1 || !rows(session, table, (int) left, parts)) {
                break;
            }
            read++;
            progress.accept(new ContentDigest(parts, read, tables.size(), false));
        }
        return new ContentDigest(parts, read, tables.size(), true);
    }

    /** Returns the tables, smallest first, and adds their definitions to {@code parts}. */
    private static List<Table> tables(AdminSession session, Map<String, Part> parts) {
        List<Table> tables = new ArrayList<>();
        session.rows(
                        "SELECT table_schema AS ts, table_name AS tn FROM information_schema.tables WHERE table_schema NOT IN "
                                + Content.SYSTEM + " AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED')"
                                + " ORDER BY IFNULL(data_length, 0), table_schema, table_name")
                .forEach(row -> {
                    String schema = AdminSession.text(row, "ts");
                    String name = AdminSession.text(row, "tn");
                    tables.add(
                            new Table("table " + schema + "." + name, Quoting.name(schema) + "." + Quoting.name(name)));
                });
        for (Table table : tables) {
            String definition = session.row("SHOW CREATE TABLE " + table.sql())
                    .map(row -> AdminSession.text(row, "create table"))
                    .orElse("");
            parts.put(table.part(), Part.defined(digest(definition.replaceFirst(AUTO_INCREMENT, ""))));
        }
        return tables;
    }

    /** Adds the row count and checksum of {@code table} to {@code parts}. Returns false if a query timed out. */
    private static boolean rows(AdminSession session, Table table, int seconds, Map<String, Part> parts) {
        try (Statement statement = session.connection().createStatement()) {
            statement.setQueryTimeout(seconds);
            String count = last(statement, "SELECT COUNT(*) FROM " + table.sql());
            String sum = last(statement, "CHECKSUM TABLE " + table.sql());
            parts.computeIfPresent(table.part(), (name, part) -> part.with(Long.parseLong(count), sum));
            return true;
        } catch (SQLTimeoutException e) {
            return false;
        } catch (SQLException e) {
            throw new EngineException("cannot read " + table.sql() + ": " + e.getMessage(), e);
        }
    }

    /** Returns the last column of a single-row query. */
    private static String last(Statement statement, String sql) throws SQLException {
        try (ResultSet rows = statement.executeQuery(sql)) {
            return rows.next()
                    ? String.valueOf(rows.getString(rows.getMetaData().getColumnCount()))
                    : "";
        }
    }

    private static String digest(String text) {
        return Digests.sha256Hex(text).substring(0, 2 * DIGEST_BYTES);
    }
}
