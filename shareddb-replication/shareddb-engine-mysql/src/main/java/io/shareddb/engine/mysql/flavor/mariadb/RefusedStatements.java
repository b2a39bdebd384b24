package io.shareddb.engine.mysql.flavor.mariadb;

import static io.shareddb.engine.mysql.sql.RefusalTableBuilder.BINLOG_REASON;
import static io.shareddb.engine.mysql.sql.RefusalTableBuilder.PLUGIN_REASON;
import static io.shareddb.engine.mysql.sql.RefusalTableBuilder.REPLICATION_REASON;
import static io.shareddb.engine.mysql.sql.RefusalTableBuilder.SHUTDOWN_REASON;

import io.shareddb.engine.mysql.sql.RefusalTable;
import io.shareddb.engine.mysql.sql.RefusalTableBuilder;

/** The statements refused on MariaDB, as listed in {@code docs/reference/mysql.md}. */
final class RefusedStatements {
    static final RefusalTable TABLE = new RefusalTableBuilder("MariaDB")
            .statements("START STOP", "ALL", REPLICATION_REASON)
            .statements("INSTALL UNINSTALL", "SONAME", PLUGIN_REASON)
            .statements("SHUTDOWN", "WAIT", SHUTDOWN_REASON)
            .variableExcept("SKIP_REPLICATION", "0 OFF FALSE DEFAULT", BINLOG_REASON)
            .variableExcept(
                    "INNODB_FT_USER_STOPWORD_TABLE",
                    "NULL DEFAULT",
                    "followers would index different words; use SET GLOBAL innodb_ft_server_stopword_table")
            .variables("GTID_* SERVER_ID", "the cluster assigns transaction ids")
            .variables("REPLICATE_* DEFAULT_MASTER_CONNECTION LOG_BIN_COMPRESS* ENCRYPT_BINLOG", REPLICATION_REASON)
            .variables("EXTRA_MAX_CONNECTIONS", "these connections are reserved for the operator")
            .tables("GTID_SLAVE_POS")
            .hints("skip_replication log_bin user_stopword rpl_semi soname extra_max")
            .build();

    private RefusedStatements() {}
}
