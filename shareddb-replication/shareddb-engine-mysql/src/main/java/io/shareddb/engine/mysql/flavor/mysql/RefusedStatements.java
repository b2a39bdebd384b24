package io.shareddb.engine.mysql.flavor.mysql;

import io.shareddb.engine.mysql.sql.RefusalTable;
import io.shareddb.engine.mysql.sql.RefusalTable.Statement;
import io.shareddb.engine.mysql.sql.RefusalTable.Variable;
import java.util.List;
import java.util.Set;

/** The statements refused on MySQL, as listed in {@code docs/reference/limits.md}. Names are in upper case. */
final class RefusedStatements {
    private static final String MANAGED = "the cluster manages replication itself";
    private static final String LOG = "the change would be missing on the other nodes; leave it on";
    private static final String WRITES =
            "the cluster decides which node accepts writes; move the leader with shareddb" + " cluster switchover";
    private static final String PLUGINS = "it changes one node only; start every node with the plugin instead";
    private static final String SERVERS = "MySQL does not replicate it, so it would exist on one node only";
    private static final String STOP = "it would stop the engine of one node; stop the node instead";
    private static final String DURABILITY =
            "the cluster sets the durability of commits according to the role of each node";
    private static final String IDS =
            "the engine assigns transaction ids, and the cluster identifies transactions by them";
    private static final String ENGINE = "it would replace or endanger the data of one node";

    private static final Set<String> REPLICA = Set.of("SLAVE", "REPLICA", "GROUP_REPLICATION");

    private static final List<Statement> STATEMENTS = List.of(
            new Statement("RESET", Set.of("MASTER", "SLAVE", "REPLICA", "BINARY"), MANAGED),
            new Statement(
                    "RESET",
                    Set.of("PERSIST"),
                    "it would reset variables that the cluster needs; name a variable that you have set"),
            new Statement("PURGE", Set.of("BINARY", "MASTER"), MANAGED),
            new Statement("CHANGE", Set.of("MASTER", "REPLICATION"), MANAGED),
            new Statement("START", REPLICA, MANAGED),
            new Statement("STOP", REPLICA, MANAGED),
            RefusalTable.KILL,
            new Statement("BINLOG", Set.of(RefusalTable.TEXT), "it writes rows that bypass the Raft log"),
            new Statement("INSTALL", Set.of("PLUGIN", "COMPONENT"), PLUGINS),
            new Statement("UNINSTALL", Set.of("PLUGIN", "COMPONENT"), PLUGINS),
            new Statement("CREATE", Set.of("SERVER"), SERVERS),
            new Statement("ALTER", Set.of("SERVER"), SERVERS),
            new Statement("DROP", Set.of("SERVER"), SERVERS),
            new Statement("CLONE", Set.of("INSTANCE", "LOCAL"), ENGINE),
            new Statement("ALTER", Set.of("INSTANCE"), ENGINE),
            new Statement(
                    "IMPORT",
                    Set.of("TABLE"),
                    "MySQL does not replicate it, so the table would exist on one node only"),
            new Statement("SHUTDOWN", Set.of(RefusalTable.NOTHING), STOP),
            new Statement("RESTART", Set.of(RefusalTable.NOTHING), STOP));

    private static final Set<String> INNODB = Set.of("INNODB", "DEFAULT");
    private static final String NOT_TOLD =
            "it is not replicated, so followers would use another storage engine; name the"
                    + " storage engine in CREATE TABLE";
    private static final Set<String> NONE = Set.of();

    private static final List<Variable> VARIABLES = List.of(
            new Variable("SQL_LOG_BIN", Set.of("1", "ON", "TRUE", "DEFAULT"), LOG),
            new Variable(
                    "BINLOG_FORMAT",
                    Set.of("ROW", "DEFAULT"),
                    "only row-based logging gives the same result on every node"),
            new Variable("BINLOG_*", NONE, MANAGED),
            new Variable("SYNC_BINLOG", NONE, DURABILITY),
            new Variable("INNODB_FLUSH_LOG_AT_TRX_COMMIT", NONE, DURABILITY),
            new Variable("GTID_NEXT", Set.of("AUTOMATIC", "DEFAULT"), IDS),
            new Variable("GTID_*", NONE, IDS),
            new Variable("ENFORCE_GTID_CONSISTENCY", NONE, IDS),
            new Variable("SERVER_ID", NONE, IDS),
            new Variable("READ_ONLY", NONE, WRITES),
            new Variable("SUPER_READ_ONLY", NONE, WRITES),
            new Variable("EVENT_SCHEDULER", Set.of("1", "ON"), "the cluster runs scheduled events on the leader only"),
            new Variable("DEFAULT_STORAGE_ENGINE", INNODB, NOT_TOLD),
            new Variable(
                    "REQUIRE_SECURE_TRANSPORT",
                    Set.of("0", "OFF", "FALSE", "DEFAULT"),
                    "it would lock the nodes out of their engines; set CLIENT_TLS=require instead"),
            new Variable("RPL_SEMI_SYNC_*", NONE, "commits must wait for a quorum, or they can be lost"),
            new Variable(
                    "SESSION_TRACK_GTIDS",
                    Set.of("OWN_GTID"),
                    "the proxy needs this variable to confirm commits; leave it unchanged"),
            new Variable("RPL_*", NONE, MANAGED),
            new Variable("SLAVE_*", NONE, MANAGED),
            new Variable("REPLICA_*", NONE, MANAGED),
            new Variable("RELAY_LOG*", NONE, MANAGED),
            new Variable("SYNC_RELAY_LOG*", NONE, MANAGED),
            new Variable("SYNC_MASTER_INFO", NONE, MANAGED),
            new Variable("SYNC_SOURCE_INFO", NONE, MANAGED),
            new Variable("MASTER_VERIFY_CHECKSUM", NONE, MANAGED),
            new Variable("SOURCE_VERIFY_CHECKSUM", NONE, MANAGED),
            new Variable("SQL_SLAVE_SKIP_COUNTER", NONE, MANAGED),
            new Variable("SQL_REPLICA_SKIP_COUNTER", NONE, MANAGED),
            new Variable("INIT_SLAVE", NONE, MANAGED),
            new Variable("INIT_REPLICA", NONE, MANAGED),
            new Variable("PSEUDO_SLAVE_MODE", NONE, MANAGED),
            new Variable("PSEUDO_REPLICA_MODE", NONE, MANAGED),
            new Variable("REPLICATION_*", NONE, MANAGED),
            new Variable("GROUP_REPLICATION_*", NONE, MANAGED),
            new Variable("SKIP_REPLICA_START", NONE, MANAGED),
            new Variable("SKIP_SLAVE_START", NONE, MANAGED),
            new Variable("LOG_REPLICA_UPDATES", NONE, MANAGED),
            new Variable("LOG_SLAVE_UPDATES", NONE, MANAGED),
            new Variable("MAX_BINLOG_*", NONE, MANAGED),
            new Variable("EXPIRE_LOGS_DAYS", NONE, MANAGED),
            new Variable("CLONE_*", NONE, ENGINE),
            new Variable("OFFLINE_MODE", NONE, STOP));

    /** Lower-case keywords for a fast pre-check: SQL text that contains none of them matches no rule above. */
    private static final List<String> HINTS = List.of(
            "sql_log_",
            "binlog",
            "flush_log_at",
            "gtid",
            "server",
            "read_only",
            "event_scheduler",
            "secure_transport",
            "storage_engine",
            "rpl_",
            "slave",
            "replica",
            "relay_log",
            "master",
            "source_",
            "expire_logs",
            "offline_mode",
            "reset",
            "purge",
            "restart",
            "plugin",
            "component",
            "shutdown",
            "kill",
            "clone",
            "instance",
            "import",
            "mysql",
            "privileges",
            "shareddb_operator",
            "shareddb_variables");

    static final RefusalTable TABLE = new RefusalTable(
            STATEMENTS,
            VARIABLES,
            Set.of(
                    "GTID_EXECUTED",
                    "SLAVE_MASTER_INFO",
                    "SLAVE_RELAY_LOG_INFO",
                    "SLAVE_WORKER_INFO",
                    "SHAREDDB_VARIABLES"),
            "the cluster stores the engine's replication position or its own settings there",
            HINTS);

    private RefusedStatements() {}
}
