package io.shareddb.engine.mysql.flavor.mysql;

import io.shareddb.engine.mysql.admin.ActivityReader;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/**
 * Reads lock waits from the performance schema, or from the InnoDB status output if the performance schema is disabled.
 * Stateless.
 */
final class MySqlLockWaits implements ActivityReader.LockWaits {
    private static final String LOCK_WAITS_QUERY =
            "SELECT REQUESTING_ENGINE_TRANSACTION_ID, BLOCKING_ENGINE_TRANSACTION_ID"
                    + " FROM performance_schema.data_lock_waits";

    @Override
    public List<ActivityReader.Wait> read(Statement statement) throws SQLException {
        List<ActivityReader.Wait> waits = ActivityReader.readWaits(statement, LOCK_WAITS_QUERY);
        if (!waits.isEmpty()) {
            return waits;
        }
        try (ResultSet status = statement.executeQuery("SHOW ENGINE INNODB STATUS")) {
            return status.next() ? InnodbStatus.parseWaits(status.getString(3)) : List.of();
        }
    }
}
