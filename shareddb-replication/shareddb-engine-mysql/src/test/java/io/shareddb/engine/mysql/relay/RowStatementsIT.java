package io.shareddb.engine.mysql.relay;

import static io.shareddb.engine.mysql.TestEngine.await;
import static io.shareddb.engine.mysql.relay.ReplicationFixture.checksums;
import static io.shareddb.engine.mysql.relay.ReplicationFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.TestEngine;
import io.shareddb.engine.mysql.flavor.EngineBug;
import io.shareddb.testing.Tags;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limits of the workaround for {@link EngineBug#WRONG_ROW}. */
@Tag(Tags.MARIADB)
class RowStatementsIT {
    @ParameterizedTest
    @ValueSource(strings = {"b = REPEAT('x', 5 << 20)", "ts = NOW()"})
    void changeThatSqlCannotRepeatHaltsAnAffectedFollower(String change, @TempDir Path directory) throws Exception {
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine leader = fixture.leader();
            TestEngine follower = fixture.follower();
            leader.execute("SET GLOBAL time_zone = '+03:00'");
            follower.execute("SET GLOBAL time_zone = '+03:00'");
            run(
                    leader,
                    "CREATE DATABASE shop",
                    "CREATE TABLE shop.t (u INT UNIQUE, b LONGBLOB, ts TIMESTAMP NULL, h INT AS (HOUR(ts)) STORED,"
                            + " KEY (ts))",
                    "INSERT INTO shop.t (u) VALUES (1), (2)",
                    "UPDATE shop.t SET b = REPEAT('x', 3 << 20) WHERE u = 1");
            fixture.awaitApplied(follower);
            Map<String, String> before = checksums(follower);
            String position = follower.administration().state().applied().text();

            run(leader, "UPDATE shop.t SET " + change + " WHERE u = 2");
            if (EngineBug.WRONG_ROW.affects(follower.queryValue("SELECT VERSION()"))) {
                await(
                        "the halt",
                        () -> follower.administration().state().followError().isPresent());
                assertThat(checksums(follower)).isEqualTo(before);
                assertThat(follower.administration().state().applied().text()).isEqualTo(position);
            } else {
                fixture.awaitApplied(follower);
                String rows = "SELECT u, MD5(b), h FROM shop.t ORDER BY u";
                assertThat(follower.query(rows)).isEqualTo(leader.query(rows));
            }
        }
    }
}
