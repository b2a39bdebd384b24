package io.shareddb.engine.postgresql.managed;

import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.engine.postgresql.wal.Timeline;
import io.shareddb.engine.sql.Jdbc;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * The table in which the leader records its logical slots. Each follower reads the row that belongs to its replay
 * position. The rows of another database system, as after {@code pg_upgrade}, are ignored. Stateless.
 */
final class SlotTable {
    private static final String CREATE = """
            CREATE TABLE IF NOT EXISTS public.slots (name text PRIMARY KEY, id text NOT NULL, state bytea NOT NULL,
                snapshot bytea NOT NULL, confirmed_lsn bigint NOT NULL, timeline text NOT NULL,
                system_id bigint NOT NULL)
            WITH (vacuum_truncate = false, toast.vacuum_truncate = false)""";
    private static final String SYSTEM_ID = "(SELECT system_identifier FROM pg_control_system())";

    private SlotTable() {}

    static List<SlotImage> read(Connection connection) throws SQLException {
        if (Sql.value(connection, "SELECT to_regclass('public.slots')").isEmpty()) {
            return List.of();
        }
        return Jdbc.query(
                connection,
                row -> new SlotImage(
                        row.getString(1),
                        row.getString(2),
                        ByteBuffer.wrap(row.getBytes(3)),
                        ByteBuffer.wrap(row.getBytes(4)),
                        row.getLong(5),
                        Timeline.parse(row.getString(6))),
                "SELECT * FROM public.slots WHERE system_id = " + SYSTEM_ID + " ORDER BY name");
    }

    /** Replaces all rows in one transaction, and blocks until a quorum has it. */
    static void write(Connection connection, List<SlotImage> slots) throws SQLException {
        connection.setAutoCommit(false);
        Sql.execute(connection, CREATE, "DELETE FROM public.slots");
        for (SlotImage slot : slots) {
            Sql.column(
                    connection,
                    "INSERT INTO public.slots VALUES (?, ?, ?, ?, ?, ?, " + SYSTEM_ID + ") RETURNING name",
                    slot.name(),
                    slot.id(),
                    slot.state().array(),
                    slot.snapshot().array(),
                    slot.confirmedLsn(),
                    slot.timeline().toString());
        }
        connection.commit();
    }
}
