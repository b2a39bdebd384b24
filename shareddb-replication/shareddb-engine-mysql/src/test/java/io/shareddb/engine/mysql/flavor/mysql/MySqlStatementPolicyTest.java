package io.shareddb.engine.mysql.flavor.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.flavor.StatementPolicy;
import io.shareddb.engine.mysql.sql.RefusalTableCheck;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the MySQL-specific rules. Statement parsing is tested with MariaDB's rules. */
class MySqlStatementPolicyTest {
    private final StatementPolicy policy = new OracleMySqlFlavor().statements();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "RESET PERSIST",
                "RESET PERSIST; SELECT 1",
                "RESET PERSIST IF EXISTS super_read_only",
                "KILL 17",
                "SELECT 1; KILL QUERY 17",
                "/*!40000 KILL QUERY 17 */",
                "PREPARE s FROM 'KILL 17'",
                "CREATE PROCEDURE p() BEGIN KILL CONNECTION 17; END",
                "KILL QUERY (SELECT 17)",
                "SET SESSION sql_log_bin=0",
                "SET gtid_next='44db9d9b-e6ce-11f1-aaeb-02fc00000001:77'",
                "SET @@SESSION.gtid_next = 'AUTOMATIC:tag'",
                "SET PERSIST rpl_semi_sync_source_enabled=OFF",
                "SET PERSIST_ONLY gtid_mode=OFF",
                "SET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ '44db9d9b-e6ce-11f1-aaeb-02fc00000001:1-5'",
                "SET SESSION session_track_gtids=OFF",
                "SET GLOBAL super_read_only=OFF",
                "SET GLOBAL validate_password.dictionary_file='/tmp/x'",
                "SET PERSIST_ONLY innodb_page_size=4096",
                "RESET BINARY LOGS AND GTIDS",
                "RESET PERSIST",
                "CHANGE REPLICATION SOURCE TO SOURCE_HOST='x'",
                "STOP REPLICA",
                "CLONE INSTANCE FROM u@h:1 IDENTIFIED BY 'x'",
                "CLONE LOCAL DATA DIRECTORY = '/tmp/x'",
                "ALTER INSTANCE DISABLE INNODB REDO_LOG",
                "INSTALL COMPONENT 'file://x'",
                "RESTART",
                "XA PREPARE 'x'",
                "DELETE FROM mysql.gtid_executed",
                "ALTER USER shareddb_operator@localhost IDENTIFIED BY 'x'"
            })
    void unsafeStatementsAreRefused(String sql) {
        assertThat(policy.findRefusal(sql, true)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "RESET PERSIST max_connections",
                "RESET PERSIST IF EXISTS `sort_buffer_size`",
                "SET gtid_next='AUTOMATIC'",
                "SET SESSION session_track_gtids=OWN_GTID",
                "SET SESSION session_track_schema=ON",
                "SELECT * FROM instance WHERE server='restart'",
                "INSERT INTO clone VALUES ('reset')",
                "LOCK INSTANCE FOR BACKUP",
                "SELECT @@gtid_executed",
                "RESTART_COUNTERS()"
            })
    void harmlessStatementsAreAllowed(String sql) {
        assertThat(policy.findRefusal(sql, true)).isEmpty();
    }

    @Test
    void everyEntryOfTheTableIsRefused() {
        assertThat(RefusalTableCheck.findUnrefused(RefusedStatements.TABLE, policy))
                .isEmpty();
    }
}
