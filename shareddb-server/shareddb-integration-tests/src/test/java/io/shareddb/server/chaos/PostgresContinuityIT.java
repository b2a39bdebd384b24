package io.shareddb.server.chaos;

import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag(Tags.POSTGRESQL)
@ExpectedLog(".") // The faults can cause any kind of error.
class PostgresContinuityIT extends ContinuityContract {
    PostgresContinuityIT() {
        super(new PostgresChaos());
    }

    @Override
    void prepare(Statement statement) throws SQLException {
        statement.execute("CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql"
                + " AS 'BEGIN LOCK gate IN ROW SHARE MODE; RETURN NULL; END'");
        for (String table : List.of("entries", "orders")) {
            statement.execute("CREATE CONSTRAINT TRIGGER pass AFTER INSERT ON " + table
                    + " INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION pass()");
        }
    }

    @Override
    Connection closeGate() throws SQLException {
        Connection locker = leader.connectEngine(DATABASE);
        locker.setAutoCommit(false);
        locker.createStatement().execute("LOCK gate IN EXCLUSIVE MODE");
        return locker;
    }

    @Override
    String countWaiting() {
        return "SELECT count(*) FROM pg_locks WHERE NOT granted";
    }

    @Override
    String serverPrepared() {
        return "&prepareThreshold=1";
    }
}
