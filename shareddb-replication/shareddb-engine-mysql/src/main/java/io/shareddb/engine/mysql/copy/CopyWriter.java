package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.mysql.admin.AdminSession;
import io.shareddb.engine.mysql.admin.Columns;
import io.shareddb.engine.mysql.admin.Content;
import io.shareddb.engine.mysql.admin.Quoting;
import io.shareddb.engine.mysql.admin.ShownDefinition;
import io.shareddb.engine.mysql.admin.TableName;
import io.shareddb.engine.mysql.client.BulkConnection;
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
public final class CopyWriter implements CopyTarget {
    private final SnapshotWriter writer;
    private final Consumer<SnapshotProgress> progress;
    private final ProgressMeter meter = new ProgressMeter();
    private final AtomicInteger tables = new AtomicInteger();

    public CopyWriter(SnapshotWriter writer, Consumer<SnapshotProgress> progress) {
        this.writer = writer;
        this.progress = progress;
    }

    @Override
    public void header(SnapshotFrame.Header header) throws IOException {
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
        tables.set(0);
        writer.write(new SnapshotFrame.Restart(reason));
    }

    @Override
    public void end() throws IOException {
        writer.write(new SnapshotFrame.End(meter.rows()));
        writer.flush();
        report("done");
    }

    @Override
    public void rows(BulkConnection by, TableCopy copied) throws IOException {
        Columns columns = copied.columns();
        if (!copied.hasValues()) {
            return;
        }
        TableName table = copied.table();
        String name = table.database() + "." + table.name();
        int id = tables.incrementAndGet();
        writer.write(new SnapshotFrame.Table(
                id, table.database(), table.name(), copied.size(), columns.names(), columns.loads()));
        meter.table(id, copied.size());
        RowPieces pieces = new RowPieces(writer, id, meter, () -> report(name));
        by.read(copied.query(), pieces);
        pieces.end();
    }

    private synchronized void report(String phase) {
        progress.accept(new SnapshotProgress(phase, meter.percent(), meter.rows(), writer.plainBytes()));
    }

    /** Returns a frame for a statement that does not depend on session settings. */
    public static SnapshotFrame plain(Kind kind, String name, String database, String sql) {
        return new SnapshotFrame.Statement(kind, name, database, "", "", "", sql);
    }

    /** Returns the {@code CREATE DATABASE} frame of a database. */
    public static SnapshotFrame database(AdminSession session, String database) {
        Map<String, @Nullable String> row = one(session, "SHOW CREATE DATABASE " + Quoting.name(database));
        return plain(Kind.DATABASE, Quoting.name(database), "", AdminSession.text(row, "create database"));
    }

    /** Returns the {@code CREATE TABLE} frame of a table. */
    public static SnapshotFrame table(AdminSession session, TableName table) {

        return plain(
                Kind.TABLE, table.quoted(), table.database(), ShownDefinition.of(session, "TABLE " + table.quoted()));
    }

    /** Returns the {@code CREATE VIEW} frame of a view. */
    public static SnapshotFrame view(AdminSession session, TableName view) {
        Map<String, @Nullable String> row = one(session, "SHOW CREATE VIEW " + view.quoted());
        return new SnapshotFrame.Statement(
                Kind.VIEW,
                view.quoted(),
                view.database(),
                "",
                AdminSession.text(row, "character_set_client"),
                AdminSession.text(row, "collation_connection"),
                ShownDefinition.of(session, "VIEW " + view.quoted()));
    }

    /** Returns a {@code CREATE TRIGGER} frame for each trigger, in firing order. */
    public static List<SnapshotFrame> triggers(AdminSession session) {
        List<SnapshotFrame> all = new ArrayList<>();
        for (Map<String, @Nullable String> row : session.rows(
                "SELECT trigger_schema AS ts, trigger_name AS tn FROM information_schema.triggers WHERE trigger_schema"
                        + " NOT IN " + Content.SYSTEM + " ORDER BY event_object_schema, event_object_table,"
                        + " action_timing, event_manipulation, action_order")) {
            String database = AdminSession.text(row, "ts");
            String name = Quoting.name(database) + "." + Quoting.name(AdminSession.text(row, "tn"));
            Map<String, @Nullable String> trigger =
                    ShownDefinition.row(session, "TRIGGER " + name).orElse(Map.of());
            all.add(inContext(Kind.TRIGGER, name, database, trigger, "sql original statement"));
        }
        return all;
    }

    /**
     * Returns a frame for an object that retains the settings of the session that created it.
     *
     * @param column the column of {@code shown} that contains the statement
     */
    public static SnapshotFrame inContext(
            Kind kind, String name, String database, Map<String, @Nullable String> shown, String column) {
        return new SnapshotFrame.Statement(
                kind,
                name,
                database,
                AdminSession.text(shown, "sql_mode"),
                AdminSession.text(shown, "character_set_client"),
                AdminSession.text(shown, "collation_connection"),
                AdminSession.text(shown, column));
    }

    private static Map<String, @Nullable String> one(AdminSession session, String sql) {
        return session.row(sql).orElse(Map.of());
    }
}
