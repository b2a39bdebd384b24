package io.shareddb.server.restart;

import io.shareddb.junit.NodeMode;
import io.shareddb.junit.SharedDbTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.testing.Tags;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the rolling restart of MariaDB and MySQL. */
@Tag(Tags.NIGHTLY)
@SharedDbTest(mode = NodeMode.PROCESS, settings = "INIT_DB_NAME=shop")
class MySqlRestartIT {
    @Test
    void poolsWithoutRetriesSeeNoError(TestCluster cluster) throws Exception {
        SqlPools.restart(cluster, "SELECT SLEEP(0.1)", "");
    }
}
