package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.IncompleteSnapshotException;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.client.AdminSession;

/**
 * A marker table that exists while an engine's content is being replaced. An engine with this table contains an
 * incomplete snapshot.
 */
public final class LoadMarker {
    private static final String TABLE = "mysql.shareddb_loading";

    private LoadMarker() {}

    public static void set(AdminSession session) {
        session.execute("CREATE TABLE IF NOT EXISTS " + TABLE + " (started TIMESTAMP NOT NULL) ENGINE=InnoDB");
    }

    /**
     * Drops the marker durably, regardless of the engine's current durability setting. The loaded snapshot is valid
     * from this point on.
     */
    public static void clear(AdminSession session) {
        String durability = session.value("SELECT @@GLOBAL.innodb_flush_log_at_trx_commit");
        session.execute("SET GLOBAL innodb_flush_log_at_trx_commit=1");
        session.execute("DROP TABLE " + TABLE);
        session.execute("SET GLOBAL innodb_flush_log_at_trx_commit=" + durability);
    }

    /** Returns whether a snapshot load was started and not finished. */
    public static boolean exists(AdminSession session) {
        return Catalog.of(session).hasTable("mysql", "shareddb_loading");
    }

    /** Throws an exception if the engine must be reseeded before it may serve. */
    public static void requireAbsent(AdminSession session) {
        if (exists(session)) {
            throw new IncompleteSnapshotException(
                    "a copy into this engine was interrupted: the engine must be reseeded");
        }
    }
}
