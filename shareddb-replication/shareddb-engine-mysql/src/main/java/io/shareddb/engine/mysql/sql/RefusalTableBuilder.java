package io.shareddb.engine.mysql.sql;

import io.shareddb.engine.mysql.sql.RefusalTable.Statement;
import io.shareddb.engine.mysql.sql.RefusalTable.Variable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Builds a {@link RefusalTable} from the rules that apply to all flavors and the rules that a flavor adds. If several
 * rules match, the one that was added first applies. Not thread-safe.
 *
 * <p>Lists of words are separated by spaces. Keywords and names are in upper case.
 */
public final class RefusalTableBuilder {
    public static final String REPLICATION_REASON = "the cluster manages replication itself";
    public static final String BINLOG_REASON = "the change would be missing on the other nodes; leave it on";
    public static final String PLUGIN_REASON = "it changes one node only; start every node with the plugin instead";
    public static final String SHUTDOWN_REASON = "it would stop the engine of one node; stop the node instead";

    private final List<Statement> statements = new ArrayList<>();
    private final List<Variable> variables = new ArrayList<>();
    private final List<Variable> globalVariables = new ArrayList<>();
    private final Set<String> tables = new HashSet<>();
    private final List<String> hints = new ArrayList<>();

    /**
     * Creates a builder that contains the rules for all flavors.
     *
     * @param product the engine's name, for messages
     */
    public RefusalTableBuilder(String product) {
        addCommonStatements(product);
        addCommonVariables();
        addCommonGlobalVariables();
        tables("SHAREDDB_VARIABLES");
        hints("sql_log_ binlog flush_log_at gtid server read_only event_scheduler secure_transport");
        hints("slave replica relay_log master expire_logs offline_mode reset purge restart plugin component shutdown");
        hints("kill mysql privileges shareddb_operator shareddb_api_ shareddb_variables");
    }

    private void addCommonStatements(String product) {
        statements("RESET", "MASTER SLAVE REPLICA BINARY", REPLICATION_REASON);
        statements("PURGE", "BINARY MASTER", REPLICATION_REASON);
        statements("CHANGE", "MASTER REPLICATION", REPLICATION_REASON);
        statements("START STOP", "SLAVE REPLICA GROUP_REPLICATION", REPLICATION_REASON);
        statements(
                "KILL",
                RefusalTable.ANYTHING,
                "the cluster assigns session ids, and an engine's own KILL can abort a commit that"
                        + " waits for a quorum; send KILL [QUERY] with an id as a separate statement");
        statements("BINLOG", RefusalTable.STRING_OR_VARIABLE, "it writes rows that bypass the Raft log");
        statements("INSTALL UNINSTALL", "PLUGIN COMPONENT", PLUGIN_REASON);
        statements(
                "CREATE ALTER DROP", "SERVER", product + " does not replicate it, so it would exist on one node only");
        statements("SHUTDOWN RESTART", RefusalTable.END_OF_STATEMENT, SHUTDOWN_REASON);
    }

    private void addCommonVariables() {
        variableExcept("SQL_LOG_BIN", "1 ON TRUE DEFAULT", BINLOG_REASON);
        variableExcept("BINLOG_FORMAT", "ROW DEFAULT", "only row-based logging gives the same result on every node");
        variableExcept("BINLOG_ROW_IMAGE", "FULL", REPLICATION_REASON);
        variableExcept("BINLOG_ROW_METADATA", "FULL", REPLICATION_REASON);
        variableExcept("EVENT_SCHEDULER", "1 ON TRUE", "the cluster runs scheduled events on the leader only");
        variableExcept(
                "REQUIRE_SECURE_TRANSPORT",
                "0 OFF FALSE DEFAULT",
                "it would lock the nodes out of their engines; set CLIENT_TLS=require instead");
        variables(
                "SYNC_BINLOG INNODB_FLUSH_LOG_AT_TRX_COMMIT",
                "the cluster sets the durability of commits according to the role of each node");
        variables(
                "READ_ONLY SUPER_READ_ONLY",
                "the cluster decides which node accepts writes; move the leader with shareddb cluster switchover");
        variables("RPL_SEMI_SYNC_*", "commits must wait for a quorum, or they can be lost");
        variables("BINLOG_* MAX_BINLOG_* EXPIRE_LOGS_DAYS RELAY_LOG* SYNC_RELAY_LOG*", REPLICATION_REASON);
        variables("SLAVE_* REPLICA_* INIT_SLAVE SQL_SLAVE_SKIP_COUNTER", REPLICATION_REASON);
        variables("SYNC_MASTER_INFO MASTER_VERIFY_CHECKSUM", REPLICATION_REASON);
        variables("OFFLINE_MODE", SHUTDOWN_REASON);
    }

    private void addCommonGlobalVariables() {
        globalVariables(
                "*_PWD *_TOKEN *_FILEKEY *_SECRET *_SECRET_KEY *_ACCESS_KEY *_SECRET_ID REPORT_PASSWORD WSREP_SST_AUTH",
                RefusalTable.SECRET_REASON);
        globalVariables(
                "*_FILE *_FILENAME *_DIR *_DIRS *_DIRECTORY *_DIRECTORIES *TMPDIR *_PATH KEYRING_*",
                "it would give access to the files of a node; use the engine's options");
        globalVariables("SSL_* TLS_* ADMIN_*", "the nodes manage the connections to their engines");
        globalVariables("PROXY_PROTOCOL_NETWORKS", "it would let a client claim the address of the operator");
        globalVariables("LOG_RAW", "it would log the password of the operator");
        globalVariables("LOG_ERROR_SERVICES", "it loads code into the engine; use the engine's options");
        globalVariables("INNODB_STRICT_MODE", "the cluster sets it according to each node's role; set it per session");
        globalVariables(
                "WSREP_* RBR_EXEC_MODE SERVER_ID_BITS MAX_RELAY_LOG_SIZE READ_BINLOG_SPEED_LIMIT MASTER_INFO_REPOSITORY"
                        + " TRANSACTION_WRITE_SET_EXTRACTION LOG_BIN_USE_V1_ROW_EVENTS INNODB_REPLICATION_DELAY",
                REPLICATION_REASON);
        globalVariables(
                "INNODB_PAGE_SIZE ARIA_BLOCK_SIZE LOWER_CASE_TABLE_NAMES",
                "it defines the data files; use the engine's options");
        globalVariables("INNODB_BUFFER_POOL_SIZE_AUTO_MIN", "one node would shrink the buffer pools of all nodes");
        hints("global persist");
    }

    private void globalVariables(String names, String reason) {
        for (String name : split(names)) {
            globalVariables.add(new Variable(name, Set.of(), reason));
        }
    }

    /**
     * Refuses the statements that start with one of {@code firstWords} and continue with one of {@code secondWords}.
     */
    public RefusalTableBuilder statements(String firstWords, String secondWords, String reason) {
        for (String first : split(firstWords)) {
            statements.add(new Statement(first, Set.copyOf(split(secondWords)), reason));
        }
        return this;
    }

    /** Refuses all assignments to the variables. A name that ends with {@code *} is a prefix. */
    public RefusalTableBuilder variables(String names, String reason) {
        for (String name : split(names)) {
            variables.add(new Variable(name, Set.of(), reason));
        }
        return this;
    }

    /** Refuses assignments to a variable, unless the value is one of {@code allowedValues}. */
    public RefusalTableBuilder variableExcept(String name, String allowedValues, String reason) {
        variables.add(new Variable(name, Set.copyOf(split(allowedValues)), reason));
        return this;
    }

    /** Refuses writes to tables of the {@code mysql} database. */
    public RefusalTableBuilder tables(String names) {
        tables.addAll(split(names));
        return this;
    }

    /** Adds lower-case words for the fast pre-check. A test verifies that each rule contains such a word. */
    public RefusalTableBuilder hints(String words) {
        hints.addAll(split(words));
        return this;
    }

    public RefusalTable build() {
        return new RefusalTable(statements, variables, globalVariables, tables, hints);
    }

    private static List<String> split(String words) {
        return List.of(words.split(" ", -1));
    }
}
