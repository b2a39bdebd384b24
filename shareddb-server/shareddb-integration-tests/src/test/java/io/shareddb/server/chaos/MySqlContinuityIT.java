package io.shareddb.server.chaos;

import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;

@Tag(Tags.MARIADB)
@ExpectedLog(".") // The faults can cause any kind of error.
class MySqlContinuityIT extends ContinuityContract {
    MySqlContinuityIT() {
        super(new MySqlChaos());
    }

    @Override
    void prepare(Statement statement) {}

    @Override
    Connection closeGate() throws SQLException {
        Connection locker = leader.connectEngine(DATABASE);
        Statement statement = locker.createStatement();
        statement.execute("BACKUP STAGE START");
        statement.execute("BACKUP STAGE BLOCK_COMMIT");
        statement.execute("BEGIN");
        statement.execute("SELECT id FROM gate LOCK IN SHARE MODE");
        return locker;
    }

    @Override
    String countWaiting() {
        return "SELECT COUNT(*) FROM information_schema.processlist WHERE db = 'shop'"
                + " AND (state = 'Waiting for backup lock' AND info = 'COMMIT' OR info LIKE 'SELECT id%FOR UPDATE')";
    }

    @Override
    String serverPrepared() {
        return "&useServerPrepStmts=true";
    }
}
