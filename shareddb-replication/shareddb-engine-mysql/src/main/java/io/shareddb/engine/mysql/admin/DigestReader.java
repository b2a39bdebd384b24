package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.ContentDigest;
import io.shareddb.engine.ContentDigest.Part;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.catalog.Catalog.TableStatus;
import io.shareddb.engine.mysql.catalog.DefinitionTexts;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.log.io.Sha256;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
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

    private static final String ACCOUNTS = "SELECT CONCAT(QUOTE(user), '@', QUOTE(host)) AS name FROM mysql.user"
            + " WHERE host<>'' AND user NOT IN ('mariadb.sys','mysql.sys','mysql.session','mysql.infoschema','PUBLIC',"
            + EngineAccess.NODE_USERS_SQL + ") AND NOT " + Content.HEALTH_CHECK_ACCOUNTS;

    private DigestReader() {}

    /**
     * Computes the digest. Blocks for up to {@code timeLimit}, and may slightly exceed it.
     *
     * @param progress receives the partial digest after each table
     * @throws EngineException if the connection to the engine is lost
     */
    public static ContentDigest read(AdminSession session, Duration timeLimit, Consumer<ContentDigest> progress) {
        long deadlineNanos = System.nanoTime() + timeLimit.toNanos();
        Map<String, Part> objectDigests = new HashMap<>();
        DefinitionTexts.allExceptTables(session)
                .forEach((name, text) -> objectDigests.put(name, Part.ofDefinition(digest(text))));
        session.rows(ACCOUNTS).forEach(row -> {
            String account = AdminSession.text(row, "name");
            List<String> grants = new ArrayList<>();
            session.rows("SHOW GRANTS FOR " + account)
                    .forEach(grant -> grants.add(
                            DefinitionTexts.withStableQuotes(grant.values().toString())));
            objectDigests.put("account " + account, Part.ofDefinition(digest(String.join("\n", grants))));
        });
        List<TableName> tables = Catalog.of(session).tableStatuses().stream()
                .sorted(Comparator.comparingLong(TableStatus::dataBytes))
                .map(TableStatus::table)
                .filter(TableName::isBaseTable)
                .toList();
        for (TableName table : tables) {
            objectDigests.put(key(table), Part.ofDefinition(digest(DefinitionTexts.ofTable(session, table))));
        }
        int tablesRead = 0;
        for (TableName table : tables) {
            long remainingSeconds = (deadlineNanos - System.nanoTime()) / 1_000_000_000L;
            if (remainingSeconds < 1 || !checksumRows(session, table, (int) remainingSeconds, objectDigests)) {
                break;
            }
            tablesRead++;
            progress.accept(new ContentDigest(objectDigests, tablesRead, tables.size(), false));
        }
        return new ContentDigest(objectDigests, tablesRead, tables.size(), true);
    }

    private static String key(TableName table) {
        return "table " + table.database() + "." + table.name();
    }

    /**
     * Adds the row count and checksum of {@code table} to {@code objectDigests}. Returns false if a query timed out.
     */
    private static boolean checksumRows(
            AdminSession session, TableName table, int timeoutSeconds, Map<String, Part> objectDigests) {
        try (Statement statement = session.connection().createStatement()) {
            statement.setQueryTimeout(timeoutSeconds);
            String count = queryLastColumn(statement, "SELECT COUNT(*) FROM " + table.quoted());
            String checksum = queryLastColumn(statement, "CHECKSUM TABLE " + table.quoted());
            objectDigests.computeIfPresent(key(table), (name, part) -> part.withRows(Long.parseLong(count), checksum));
            return true;
        } catch (SQLTimeoutException e) {
            return false;
        } catch (SQLException e) {
            throw new EngineException("cannot read " + table.quoted() + ": " + e.getMessage(), e);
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
