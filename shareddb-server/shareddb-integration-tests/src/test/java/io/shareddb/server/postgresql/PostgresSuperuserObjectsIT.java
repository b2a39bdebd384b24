package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.SharedDbTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.testing.Tags;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** Runs every operation of the API on hostile objects while the administrator is a superuser. */
@Tag(Tags.POSTGRESQL)
@SharedDbTest(
        mode = NodeMode.PROCESS,
        settings = {"ENGINE_FAMILY=postgresql", "SUPERUSER_ACCESS=true"})
class PostgresSuperuserObjectsIT extends PostgresHostileObjectsIT {
    PostgresSuperuserObjectsIT(TestCluster cluster) {
        super(cluster);
    }

    @Override
    protected List<String> plant(Statement intruder) throws SQLException {
        try (Connection administrator = cluster.follower().connect("")) {
            assertThat(Sql.value(administrator, "SHOW is_superuser")).isEqualTo("on");
        }
        return super.plant(intruder);
    }
}
