package io.shareddb.server.restart;

import io.shareddb.junit.NodeMode;
import io.shareddb.junit.SharedDbTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.testing.Tags;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the restart of the only PostgreSQL engine. */
@Tag(Tags.POSTGRESQL)
@Tag(Tags.NIGHTLY)
@SharedDbTest(
        nodes = 1,
        mode = NodeMode.PROCESS,
        settings = {"ENGINE_FAMILY=postgresql", "INIT_DB_NAME=shop"})
class PostgresSingleRestartIT {
    @Test
    void poolsWithoutRetriesSeeNoError(TestCluster cluster) throws Exception {
        SqlPools.restart(cluster, "SELECT pg_sleep(0.1)", "&options=-c%20default_transaction_read_only=on");
    }
}
