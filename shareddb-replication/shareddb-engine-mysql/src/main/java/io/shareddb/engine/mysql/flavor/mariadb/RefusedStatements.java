package io.shareddb.engine.mysql.flavor.mariadb;

import io.shareddb.engine.mysql.sql.RefusalTable;
import io.shareddb.engine.mysql.sql.RefusalTable.Statement;
import io.shareddb.engine.mysql.sql.RefusalTable.Variable;
import java.util.List;
import java.util.Set;

/** The statements refused on MariaDB, as listed in {@code docs/reference/limits.md}. Names are in upper case. */
final class RefusedStatements {
    private static final String MANAGED = "the cluster manages replication itself";
    private static final String LOG = "the change would be missing on the other nodes; leave it on";
    private static final String WRITES =
            "the cluster decides which node accepts writes; move the leader with shareddb" + " cluster switchover";
    private static final String PLUGINS = "it changes one node only; start every node with the plugin instead";
    private static final String SERVERS = "MariaDB does not replicate it, so it would exist on one node only";
    private static final String STOP = "it would stop the engine of one node; stop the node instead";

    private static final String NOTHING = RefusalTable.NOTHING;
    private static final String TEXT = RefusalTable.TEXT;

    private static final List<Statement> STATEMENTS = List.of(
            new Statement("RESET", Set.of("MASTER", "SLAVE", "REPLICA", "BINARY"), MANAGED),
            new Statement("PURGE", Set.of("BINARY", "MASTER"), MANAGED),
            new Statement("CHANGE", Set.of("MASTER", "REPLICATION"), MANAGED),
            new Statement("START", Set.of("SLAVE", "REPLICA", "ALL", "GROUP_REPLICATION"), MANAGED),
            new Statement("STOP", Set.of("SLAVE", "REPLICA", "ALL", "GROUP_REPLICATION"), MANAGED),
            RefusalTable.KILL,
            new Statement("BINLOG", Set.of(TEXT), "it writes rows that bypass the Raft log"),
            new Statement("INSTALL", Set.of("PLUGIN", "SONAME", "COMPONENT"), PLUGINS),
            new Statement("UNINSTALL", Set.of("PLUGIN", "SONAME", "COMPONENT"), PLUGINS),
            new Statement("CREATE", Set.of("SERVER"), SERVERS),
            new Statement("ALTER", Set.of("SERVER"), SERVERS),
            new Statement("DROP", Set.of("SERVER"), SERVERS),
            new Statement("SHUTDOWN", Set.of(NOTHING, "WAIT"), STOP),
            new Statement("RESTART", Set.of(NOTHING), STOP));

    private static final Set<String> NONE = Set.of();
    private static final Set<String> INNODB = Set.of("INNODB", "DEFAULT");
    private static final String NOT_TOLD =
            "it is not replicated, so followers would use another storage engine; name the"
                    + " storage engine in CREATE TABLE";
    private static final Set<String> ON = Set.of("1", "ON", "TRUE", "DEFAULT");

    private static final List<Variable> VARIABLES = List.of(
            new Variable("SQL_LOG_BIN", ON, LOG),
            new Variable("SKIP_REPLICATION", Set.of("0", "OFF", "FALSE", "DEFAULT"), LOG),
            new Variable(
                    "BINLOG_FORMAT",
                    Set.of("ROW", "DEFAULT"),
                    "only row-based logging gives the same result on every node"),
            new Variable("BINLOG_*", NONE, MANAGED),
            new Variable(
                    "SYNC_BINLOG",
                    NONE,
                    "the cluster sets the durability of commits according to the role of each node"),
            new Variable(
                    "INNODB_FLUSH_LOG_AT_TRX_COMMIT",
                    NONE,
                    "the cluster sets the durability of commits according to the role of each node"),
            new Variable("GTID_*", NONE, "the cluster assigns transaction ids"),
            new Variable("SERVER_ID", NONE, "the cluster assigns transaction ids"),
            new Variable("READ_ONLY", NONE, WRITES),
            new Variable("SUPER_READ_ONLY", NONE, WRITES),
            new Variable("EVENT_SCHEDULER", Set.of("1", "ON"), "the cluster runs scheduled events on the leader only"),
            new Variable("DEFAULT_STORAGE_ENGINE", INNODB, NOT_TOLD),
            new Variable("STORAGE_ENGINE", INNODB, NOT_TOLD),
            new Variable(
                    "INNODB_FT_USER_STOPWORD_TABLE",
                    Set.of("NULL", "DEFAULT"),
                    "followers would index different words; use SET GLOBAL innodb_ft_server_stopword_table"),
            new Variable(
                    "REQUIRE_SECURE_TRANSPORT",
                    Set.of("0", "OFF", "FALSE", "DEFAULT"),
                    "it would lock the nodes out of their engines; set CLIENT_TLS=require instead"),
            new Variable("RPL_SEMI_SYNC_*", NONE, "commits must wait for a quorum, or they can be lost"),
            new Variable("SLAVE_*", NONE, MANAGED),
            new Variable("REPLICA_*", NONE, MANAGED),
            new Variable("REPLICATE_*", NONE, MANAGED),
            new Variable("RELAY_LOG*", NONE, MANAGED),
            new Variable("SYNC_RELAY_LOG*", NONE, MANAGED),
            new Variable("SYNC_MASTER_INFO", NONE, MANAGED),
            new Variable("MASTER_VERIFY_CHECKSUM", NONE, MANAGED),
            new Variable("SQL_SLAVE_SKIP_COUNTER", NONE, MANAGED),
            new Variable("INIT_SLAVE", NONE, MANAGED),
            new Variable("DEFAULT_MASTER_CONNECTION", NONE, MANAGED),
            new Variable("MAX_BINLOG_*", NONE, MANAGED),
            new Variable("EXPIRE_LOGS_DAYS", NONE, MANAGED),
            new Variable("LOG_BIN_COMPRESS*", NONE, MANAGED),
            new Variable("ENCRYPT_BINLOG", NONE, MANAGED),
            new Variable("OFFLINE_MODE", NONE, STOP));

    /** System tables that replication depends on. */
    private static final Set<String> TABLES = Set.of("GTID_SLAVE_POS", "SHAREDDB_VARIABLES");

    private static final String TABLE_REASON =
            "the cluster stores the engine's replication position or its own settings there";

    /**
     * Lower-case keywords for a fast pre-check: SQL text that contains none of them matches no rule above. A test
     * verifies that every rule contains one.
     */
    private static final List<String> HINTS = List.of(
            "sql_log_",
            "skip_replication",
            "binlog",
            "log_bin",
            "flush_log_at",
            "gtid",
            "server",
            "read_only",
            "event_scheduler",
            "storage_engine",
            "user_stopword",
            "secure_transport",
            "rpl_semi",
            "slave",
            "replica",
            "relay_log",
            "master",
            "expire_logs",
            "offline_mode",
            "reset",
            "purge",
            "restart",
            "plugin",
            "soname",
            "component",
            "shutdown",
            "kill",
            "mysql",
            "privileges",
            "shareddb_operator",
            "shareddb_variables");

    static final RefusalTable TABLE = new RefusalTable(STATEMENTS, VARIABLES, TABLES, TABLE_REASON, HINTS);

    private RefusedStatements() {}
}
