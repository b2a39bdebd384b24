package io.shareddb.engine.mysql.flavor.mysql;

import io.shareddb.engine.mysql.sql.RefusalTable;
import io.shareddb.engine.mysql.sql.RefusalTable.Statement;
import io.shareddb.engine.mysql.sql.RefusalTable.Variable;
import java.util.List;
import java.util.Set;

/** The statements refused on MySQL, as listed in {@code docs/reference/limits.md}. Names are in upper case. */
final class RefusedStatements {
    private static final String REPLICATION_REASON = "the cluster manages replication itself";
    private static final String BINLOG_REASON = "the change would be missing on the other nodes; leave it on";
    private static final String READ_ONLY_REASON =
            "the cluster decides which node accepts writes; move the leader with shareddb" + " cluster switchover";
    private static final String PLUGIN_REASON = "it changes one node only; start every node with the plugin instead";
    private static final String SERVER_REASON = "MySQL does not replicate it, so it would exist on one node only";
    private static final String SHUTDOWN_REASON = "it would stop the engine of one node; stop the node instead";
    private static final String DURABILITY_REASON =
            "the cluster sets the durability of commits according to the role of each node";
    private static final String GTID_REASON =
            "the engine assigns transaction ids, and the cluster identifies transactions by them";
    private static final String INSTANCE_REASON = "it would replace or endanger the data of one node";

    private static final Set<String> REPLICA_KEYWORDS = Set.of("SLAVE", "REPLICA", "GROUP_REPLICATION");

    private static final List<Statement> STATEMENTS = List.of(
            new Statement("RESET", Set.of("MASTER", "SLAVE", "REPLICA", "BINARY"), REPLICATION_REASON),
            new Statement(
                    "RESET",
                    Set.of("PERSIST"),
                    "it would reset variables that the cluster needs; name a variable that you have set"),
            new Statement("PURGE", Set.of("BINARY", "MASTER"), REPLICATION_REASON),
            new Statement("CHANGE", Set.of("MASTER", "REPLICATION"), REPLICATION_REASON),
            new Statement("START", REPLICA_KEYWORDS, REPLICATION_REASON),
            new Statement("STOP", REPLICA_KEYWORDS, REPLICATION_REASON),
            RefusalTable.KILL,
            new Statement("BINLOG", Set.of(RefusalTable.STRING_OR_VARIABLE), "it writes rows that bypass the Raft log"),
            new Statement("INSTALL", Set.of("PLUGIN", "COMPONENT"), PLUGIN_REASON),
            new Statement("UNINSTALL", Set.of("PLUGIN", "COMPONENT"), PLUGIN_REASON),
            new Statement("CREATE", Set.of("SERVER"), SERVER_REASON),
            new Statement("ALTER", Set.of("SERVER"), SERVER_REASON),
            new Statement("DROP", Set.of("SERVER"), SERVER_REASON),
            new Statement("CLONE", Set.of("INSTANCE", "LOCAL"), INSTANCE_REASON),
            new Statement("ALTER", Set.of("INSTANCE"), INSTANCE_REASON),
            new Statement(
                    "IMPORT",
                    Set.of("TABLE"),
                    "MySQL does not replicate it, so the table would exist on one node only"),
            new Statement("SHUTDOWN", Set.of(RefusalTable.END_OF_STATEMENT), SHUTDOWN_REASON),
            new Statement("RESTART", Set.of(RefusalTable.END_OF_STATEMENT), SHUTDOWN_REASON));

    private static final Set<String> INNODB = Set.of("INNODB", "DEFAULT");
    private static final String STORAGE_ENGINE_REASON =
            "it is not replicated, so followers would use another storage engine; name the"
                    + " storage engine in CREATE TABLE";
    private static final Set<String> NO_ALLOWED_VALUES = Set.of();

    private static final List<Variable> VARIABLES = List.of(
            new Variable("SQL_LOG_BIN", Set.of("1", "ON", "TRUE", "DEFAULT"), BINLOG_REASON),
            new Variable(
                    "BINLOG_FORMAT",
                    Set.of("ROW", "DEFAULT"),
                    "only row-based logging gives the same result on every node"),
            new Variable("BINLOG_*", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("SYNC_BINLOG", NO_ALLOWED_VALUES, DURABILITY_REASON),
            new Variable("INNODB_FLUSH_LOG_AT_TRX_COMMIT", NO_ALLOWED_VALUES, DURABILITY_REASON),
            new Variable("GTID_NEXT", Set.of("AUTOMATIC", "DEFAULT"), GTID_REASON),
            new Variable("GTID_*", NO_ALLOWED_VALUES, GTID_REASON),
            new Variable("ENFORCE_GTID_CONSISTENCY", NO_ALLOWED_VALUES, GTID_REASON),
            new Variable("SERVER_ID", NO_ALLOWED_VALUES, GTID_REASON),
            new Variable("READ_ONLY", NO_ALLOWED_VALUES, READ_ONLY_REASON),
            new Variable("SUPER_READ_ONLY", NO_ALLOWED_VALUES, READ_ONLY_REASON),
            new Variable("EVENT_SCHEDULER", Set.of("1", "ON"), "the cluster runs scheduled events on the leader only"),
            new Variable("DEFAULT_STORAGE_ENGINE", INNODB, STORAGE_ENGINE_REASON),
            new Variable(
                    "REQUIRE_SECURE_TRANSPORT",
                    Set.of("0", "OFF", "FALSE", "DEFAULT"),
                    "it would lock the nodes out of their engines; set CLIENT_TLS=require instead"),
            new Variable("RPL_SEMI_SYNC_*", NO_ALLOWED_VALUES, "commits must wait for a quorum, or they can be lost"),
            new Variable(
                    "SESSION_TRACK_GTIDS",
                    Set.of("OWN_GTID"),
                    "the proxy needs this variable to confirm commits; leave it unchanged"),
            new Variable("RPL_*", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("SLAVE_*", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("REPLICA_*", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("RELAY_LOG*", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("SYNC_RELAY_LOG*", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("SYNC_MASTER_INFO", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("SYNC_SOURCE_INFO", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("MASTER_VERIFY_CHECKSUM", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("SOURCE_VERIFY_CHECKSUM", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("SQL_SLAVE_SKIP_COUNTER", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("SQL_REPLICA_SKIP_COUNTER", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("INIT_SLAVE", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("INIT_REPLICA", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("PSEUDO_SLAVE_MODE", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("PSEUDO_REPLICA_MODE", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("REPLICATION_*", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("GROUP_REPLICATION_*", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("SKIP_REPLICA_START", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("SKIP_SLAVE_START", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("LOG_REPLICA_UPDATES", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("LOG_SLAVE_UPDATES", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("MAX_BINLOG_*", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("EXPIRE_LOGS_DAYS", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("CLONE_*", NO_ALLOWED_VALUES, INSTANCE_REASON),
            new Variable("OFFLINE_MODE", NO_ALLOWED_VALUES, SHUTDOWN_REASON));

    /** Lower-case keywords for a fast pre-check: SQL text that contains none of them matches no rule above. */
    private static final List<String> KEYWORDS = List.of(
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
            KEYWORDS);

    private RefusedStatements() {}
}
