package io.shareddb.engine.mysql.flavor.mysql;

import static io.shareddb.engine.mysql.sql.RefusalTableBuilder.REPLICATION_REASON;

import io.shareddb.engine.mysql.sql.RefusalTable;
import io.shareddb.engine.mysql.sql.RefusalTableBuilder;

/** The statements refused on MySQL, as listed in {@code docs/reference/mysql.md}. */
final class RefusedStatements {
    private static final String GTID_REASON =
            "the engine assigns transaction ids, and the cluster identifies transactions by them";
    private static final String INSTANCE_REASON = "it would replace or endanger the data of one node";

    static final RefusalTable TABLE = new RefusalTableBuilder("MySQL")
            .statements(
                    "RESET",
                    "PERSIST",
                    "it would reset variables that the cluster needs; name a variable that you have set")
            .statements("CLONE", "INSTANCE LOCAL", INSTANCE_REASON)
            .statements("ALTER", "INSTANCE", INSTANCE_REASON)
            .statements("IMPORT", "TABLE", "MySQL does not replicate it, so the table would exist on one node only")
            .statements("XA", "PREPARE", "the next leader would not replicate its commit; use XA COMMIT with ONE PHASE")
            .variableExcept("GTID_NEXT", "AUTOMATIC DEFAULT", GTID_REASON)
            .variableExcept(
                    "SESSION_TRACK_GTIDS",
                    "OWN_GTID",
                    "the proxy needs this variable to confirm commits; leave it unchanged")
            .variables("GTID_* ENFORCE_GTID_CONSISTENCY SERVER_ID", GTID_REASON)
            .variables("RPL_* REPLICATION_* GROUP_REPLICATION_*", REPLICATION_REASON)
            .variables("SYNC_SOURCE_INFO SOURCE_VERIFY_CHECKSUM", REPLICATION_REASON)
            .variables("SQL_REPLICA_SKIP_COUNTER INIT_REPLICA", REPLICATION_REASON)
            .variables("PSEUDO_REPLICA_MODE SKIP_REPLICA_START LOG_REPLICA_UPDATES", REPLICATION_REASON)
            .variables("PSEUDO_SLAVE_MODE SKIP_SLAVE_START LOG_SLAVE_UPDATES", REPLICATION_REASON)
            .variables("CLONE_*", INSTANCE_REASON)
            .tables("GTID_EXECUTED SLAVE_MASTER_INFO SLAVE_RELAY_LOG_INFO SLAVE_WORKER_INFO")
            .hints("rpl_ source_ clone instance import prepare")
            .build();

    private RefusedStatements() {}
}
