package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.sql.Jdbc;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.testing.Tags;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that reads on followers give way to the applier. */
@Tag(Tags.BOTH_PRODUCTS)
@OnFeatureCluster
class BlockingReadsIT {
    @Test
    void statementThatLocksRowsGivesWayToAnUpdate(TestCluster cluster, TestDatabase database) throws Exception {
        LongReads.createTables(cluster, database.name());
        try (Connection client = cluster.follower().connect(database.name())) {
            FutureTask<Boolean> read = new FutureTask<>(
                    () -> client.createStatement().execute("DO 1 + (SELECT SLEEP(seconds) FROM t LIMIT 1)"));
            new Thread(read, "locking-read").start();
            LongReads.awaitSleeping(cluster.follower(), 1);
            cluster.leader().execute("UPDATE " + database.name() + ".t SET seconds = 0");
            cluster.awaitApplied();
            assertThat(read.get()).isFalse();
        }
    }

    @Test
    void readsMoveToTheLeaderOrFailClearly(TestCluster cluster, TestDatabase database) throws Exception {
        String name = database.name();
        LongReads.createTables(cluster, name);
        TestNode follower = cluster.follower();
        try (Connection text = follower.connect(name);
                Connection prepared = follower.connect(name, "&useServerPrepStmts=true");
                Connection abandoned = follower.connect(name);
                Connection streaming = follower.connect(name);
                Statement stream = streaming.createStatement()) {
            Jdbc.execute(text, "SET time_zone = '+05:00'");
            List<Future<String>> repeated = List.of(LongReads.start(text), LongReads.start(prepared));
            var _ = LongReads.start(abandoned);
            stream.setFetchSize(Integer.MIN_VALUE);
            ResultSet rows = stream.executeQuery("SELECT REPEAT('x', 100000), SLEEP(IF(id = 2, seconds, 0)) FROM t");
            LongReads.awaitSleeping(follower, 4);
            abandoned.abort(Runnable::run);

            LongReads.alter(cluster, name);
            cluster.awaitApplied();

            for (Future<String> read : repeated) {
                assertThat(read.get()).isEqualTo("0 0,0 0");
            }
            assertThat(Engines.column(text.createStatement(), "SELECT @@time_zone FROM t WHERE added IS NULL"))
                    .containsExactly("+05:00", "+05:00");
            assertThatThrownBy(() -> {
                        while (rows.next()) {
                            assertThat(rows.getInt(2)).isZero();
                        }
                    })
                    .isInstanceOf(SQLException.class);
        }
    }
}
