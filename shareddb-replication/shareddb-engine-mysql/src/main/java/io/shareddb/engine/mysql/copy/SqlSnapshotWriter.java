package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.mysql.admin.Columns;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.catalog.ShowCreateReader;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.snapshot.ProgressMeter;
import io.shareddb.engine.snapshot.SnapshotFrame;
import io.shareddb.engine.snapshot.SnapshotFrame.Statement.Kind;
import io.shareddb.engine.snapshot.SnapshotProgress;
import io.shareddb.engine.snapshot.SnapshotWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the parts of a snapshot that are the same for all flavors. Confined to one thread, except that other threads
 * may read the rows of tables.
 */
public final class SqlSnapshotWriter implements SnapshotSink {
    private final SnapshotWriter writer;
    private final Consumer<SnapshotProgress> progress;
    private final ProgressMeter meter = new ProgressMeter();
    private final AtomicInteger tableCount = new AtomicInteger();

    public SqlSnapshotWriter(SnapshotWriter writer, Consumer<SnapshotProgress> progress) {
        this.writer = writer;
        this.progress = progress;
    }

    @Override
    public void begin(SnapshotFrame.Header header) throws IOException {
        meter.begin(header.bytesEstimated());
        writer.write(header);
    }

    @Override
    public void write(List<SnapshotFrame> frames) throws IOException {
        for (SnapshotFrame frame : frames) {
            writer.write(frame);
        }
    }

    @Override
    public void restart(String reason) throws IOException {
        tableCount.set(0);
        writer.write(new SnapshotFrame.Restart(reason));
    }

    @Override
    public void end() throws IOException {
        writer.write(new SnapshotFrame.End(meter.rows()));
        writer.flush();
        report("done");
    }

    @Override
    public void copyRows(BulkConnection connection, TableCopy tableCopy) throws IOException {
        Columns columns = tableCopy.columns();
        if (!tableCopy.hasValues()) {
            return;
        }
        TableName table = tableCopy.table();
        String name = table.database() + "." + table.name();
        int id = tableCount.incrementAndGet();
        writer.write(new SnapshotFrame.Table(
                id, table.database(), table.name(), tableCopy.size(), columns.names(), columns.loadExpressions()));
        meter.beginTable(id, tableCopy.size());
        RowChunkWriter chunkWriter = new RowChunkWriter(writer, id, meter, () -> report(name));
        connection.read(tableCopy.query(), chunkWriter);
        chunkWriter.finish();
    }

    private synchronized void report(String phase) {
        progress.accept(new SnapshotProgress(phase, meter.percent(), meter.rows(), writer.uncompressedBytes()));
    }

    /** Returns a frame for a statement that does not depend on session settings. */
    public static SnapshotFrame plainFrame(Kind kind, String name, String database, String sql) {
        return new SnapshotFrame.Statement(kind, name, database, "", "", "", sql);
    }

    /** Returns the {@code CREATE DATABASE} frame of a database. */
    public static SnapshotFrame databaseFrame(AdminSession session, String database) {
        Map<String, @Nullable String> row = queryRow(session, "SHOW CREATE DATABASE " + Quoting.identifier(database));
        return plainFrame(Kind.DATABASE, Quoting.identifier(database), "", AdminSession.text(row, "create database"));
    }

    /** Returns the {@code CREATE TABLE} frame of a table. */
    public static SnapshotFrame tableFrame(AdminSession session, TableName table) {

        return plainFrame(
                Kind.TABLE,
                table.quoted(),
                table.database(),
                ShowCreateReader.definitionOf(session, "TABLE " + table.quoted()));
    }

    /** Returns the {@code CREATE VIEW} frame of a view. */
    public static SnapshotFrame viewFrame(AdminSession session, TableName view) {
        Map<String, @Nullable String> row = queryRow(session, "SHOW CREATE VIEW " + view.quoted());
        return new SnapshotFrame.Statement(
                Kind.VIEW,
                view.quoted(),
                view.database(),
                "",
                AdminSession.text(row, "character_set_client"),
                AdminSession.text(row, "collation_connection"),
                ShowCreateReader.definitionOf(session, "VIEW " + view.quoted()));
    }

    /** Returns a {@code CREATE TRIGGER} frame for each trigger, in firing order. */
    public static List<SnapshotFrame> triggerFrames(AdminSession session) {
        List<SnapshotFrame> frames = new ArrayList<>();
        for (Map<String, @Nullable String> row : session.rows(
                "SELECT trigger_schema AS ts, trigger_name AS tn FROM information_schema.triggers WHERE trigger_schema"
                        + " NOT IN " + Catalog.SYSTEM_DATABASES + " ORDER BY event_object_schema, event_object_table,"
                        + " action_timing, event_manipulation, action_order")) {
            String database = AdminSession.text(row, "ts");
            String name = Quoting.identifier(database) + "." + Quoting.identifier(AdminSession.text(row, "tn"));
            Map<String, @Nullable String> trigger =
                    ShowCreateReader.row(session, "TRIGGER " + name).orElse(Map.of());
            frames.add(frameWithSettings(Kind.TRIGGER, name, database, trigger, "sql original statement"));
        }
        return frames;
    }

    /**
     * Returns a frame for an object that retains the settings of the session that created it.
     *
     * @param column the column of {@code showCreateRow} that contains the statement
     */
    public static SnapshotFrame frameWithSettings(
            Kind kind, String name, String database, Map<String, @Nullable String> showCreateRow, String column) {
        return new SnapshotFrame.Statement(
                kind,
                name,
                database,
                AdminSession.text(showCreateRow, "sql_mode"),
                AdminSession.text(showCreateRow, "character_set_client"),
                AdminSession.text(showCreateRow, "collation_connection"),
                AdminSession.text(showCreateRow, column));
    }

    private static Map<String, @Nullable String> queryRow(AdminSession session, String sql) {
        return session.row(sql).orElse(Map.of());
    }
}
