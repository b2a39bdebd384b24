package io.shareddb.engine.mysql.flavor.mariadb;

import io.shareddb.engine.mysql.sql.RefusalTable;
import io.shareddb.engine.mysql.sql.RefusalTable.Statement;
import io.shareddb.engine.mysql.sql.RefusalTable.Variable;
import java.util.List;
import java.util.Set;

/** The statements refused on MariaDB, as listed in {@code docs/reference/limits.md}. Names are in upper case. */
final class RefusedStatements {
    private static final String REPLICATION_REASON = "the cluster manages replication itself";
    private static final String BINLOG_REASON = "the change would be missing on the other nodes; leave it on";
    private static final String READ_ONLY_REASON =
            "the cluster decides which node accepts writes; move the leader with shareddb" + " cluster switchover";
    private static final String PLUGIN_REASON = "it changes one node only; start every node with the plugin instead";
    private static final String SERVER_REASON = "MariaDB does not replicate it, so it would exist on one node only";
    private static final String SHUTDOWN_REASON = "it would stop the engine of one node; stop the node instead";

    private static final String NOTHING = RefusalTable.END_OF_STATEMENT;
    private static final String TEXT = RefusalTable.STRING_OR_VARIABLE;

    private static final List<Statement> STATEMENTS = List.of(
            new Statement("RESET", Set.of("MASTER", "SLAVE", "REPLICA", "BINARY"), REPLICATION_REASON),
            new Statement("PURGE", Set.of("BINARY", "MASTER"), REPLICATION_REASON),
            new Statement("CHANGE", Set.of("MASTER", "REPLICATION"), REPLICATION_REASON),
            new Statement("START", Set.of("SLAVE", "REPLICA", "ALL", "GROUP_REPLICATION"), REPLICATION_REASON),
            new Statement("STOP", Set.of("SLAVE", "REPLICA", "ALL", "GROUP_REPLICATION"), REPLICATION_REASON),
            RefusalTable.KILL,
            new Statement("BINLOG", Set.of(TEXT), "it writes rows that bypass the Raft log"),
            new Statement("INSTALL", Set.of("PLUGIN", "SONAME", "COMPONENT"), PLUGIN_REASON),
            new Statement("UNINSTALL", Set.of("PLUGIN", "SONAME", "COMPONENT"), PLUGIN_REASON),
            new Statement("CREATE", Set.of("SERVER"), SERVER_REASON),
            new Statement("ALTER", Set.of("SERVER"), SERVER_REASON),
            new Statement("DROP", Set.of("SERVER"), SERVER_REASON),
            new Statement("SHUTDOWN", Set.of(NOTHING, "WAIT"), SHUTDOWN_REASON),
            new Statement("RESTART", Set.of(NOTHING), SHUTDOWN_REASON));

    private static final Set<String> NO_ALLOWED_VALUES = Set.of();
    private static final Set<String> INNODB = Set.of("INNODB", "DEFAULT");
    private static final String STORAGE_ENGINE_REASON =
            "it is not replicated, so followers would use another storage engine; name the"
                    + " storage engine in CREATE TABLE";
    private static final Set<String> ON = Set.of("1", "ON", "TRUE", "DEFAULT");

    private static final List<Variable> VARIABLES = List.of(
            new Variable("SQL_LOG_BIN", ON, BINLOG_REASON),
            new Variable("SKIP_REPLICATION", Set.of("0", "OFF", "FALSE", "DEFAULT"), BINLOG_REASON),
            new Variable(
                    "BINLOG_FORMAT",
                    Set.of("ROW", "DEFAULT"),
                    "only row-based logging gives the same result on every node"),
            new Variable("BINLOG_*", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable(
                    "SYNC_BINLOG",
                    NO_ALLOWED_VALUES,
                    "the cluster sets the durability of commits according to the role of each node"),
            new Variable(
                    "INNODB_FLUSH_LOG_AT_TRX_COMMIT",
                    NO_ALLOWED_VALUES,
                    "the cluster sets the durability of commits according to the role of each node"),
            new Variable("GTID_*", NO_ALLOWED_VALUES, "the cluster assigns transaction ids"),
            new Variable("SERVER_ID", NO_ALLOWED_VALUES, "the cluster assigns transaction ids"),
            new Variable("READ_ONLY", NO_ALLOWED_VALUES, READ_ONLY_REASON),
            new Variable("SUPER_READ_ONLY", NO_ALLOWED_VALUES, READ_ONLY_REASON),
            new Variable("EVENT_SCHEDULER", Set.of("1", "ON"), "the cluster runs scheduled events on the leader only"),
            new Variable("DEFAULT_STORAGE_ENGINE", INNODB, STORAGE_ENGINE_REASON),
            new Variable("STORAGE_ENGINE", INNODB, STORAGE_ENGINE_REASON),
            new Variable(
                    "INNODB_FT_USER_STOPWORD_TABLE",
                    Set.of("NULL", "DEFAULT"),
                    "followers would index different words; use SET GLOBAL innodb_ft_server_stopword_table"),
            new Variable(
                    "REQUIRE_SECURE_TRANSPORT",
                    Set.of("0", "OFF", "FALSE", "DEFAULT"),
                    "it would lock the nodes out of their engines; set CLIENT_TLS=require instead"),
            new Variable("RPL_SEMI_SYNC_*", NO_ALLOWED_VALUES, "commits must wait for a quorum, or they can be lost"),
            new Variable("SLAVE_*", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("REPLICA_*", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("REPLICATE_*", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("RELAY_LOG*", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("SYNC_RELAY_LOG*", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("SYNC_MASTER_INFO", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("MASTER_VERIFY_CHECKSUM", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("SQL_SLAVE_SKIP_COUNTER", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("INIT_SLAVE", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("DEFAULT_MASTER_CONNECTION", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("MAX_BINLOG_*", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("EXPIRE_LOGS_DAYS", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("LOG_BIN_COMPRESS*", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("ENCRYPT_BINLOG", NO_ALLOWED_VALUES, REPLICATION_REASON),
            new Variable("OFFLINE_MODE", NO_ALLOWED_VALUES, SHUTDOWN_REASON));

    /** System tables that replication depends on. */
    private static final Set<String> PROTECTED_TABLES = Set.of("GTID_SLAVE_POS", "SHAREDDB_VARIABLES");

    private static final String TABLE_REASON =
            "the cluster stores the engine's replication position or its own settings there";

    /**
     * Lower-case keywords for a fast pre-check: SQL text that contains none of them matches no rule above. A test
     * verifies that every rule contains one.
     */
    private static final List<String> KEYWORDS = List.of(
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

    static final RefusalTable TABLE = new RefusalTable(STATEMENTS, VARIABLES, PROTECTED_TABLES, TABLE_REASON, KEYWORDS);

    private RefusedStatements() {}
}
