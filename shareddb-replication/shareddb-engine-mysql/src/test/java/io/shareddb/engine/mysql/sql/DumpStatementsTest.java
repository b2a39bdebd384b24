package io.shareddb.engine.mysql.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.flavor.StatementPolicy;
import io.shareddb.engine.mysql.flavor.mariadb.MariaDbFlavor;
import io.shareddb.engine.mysql.flavor.mysql.OracleMySqlFlavor;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the statements on cluster-managed state in full server dumps, exactly as the dump programs write them. */
class DumpStatementsTest {
    private static final StatementPolicy MARIADB = new MariaDbFlavor().statements();
    private static final StatementPolicy MYSQL = new OracleMySqlFlavor().statements();

    private static Optional<String> replaceSkipped(StatementPolicy policy, String sql) {
        assertThat(policy.findRefusal(sql, true)).as(sql).isPresent();
        return policy.skipReservedStatements(sql, true, "mysql");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/*!40000 DROP DATABASE IF EXISTS `mysql`*/",
                "DROP TABLE IF EXISTS `gtid_slave_pos`",
                "CREATE TABLE `gtid_slave_pos` (\n  `domain_id` int(10) unsigned NOT NULL\n)",
                "/*!40000 ALTER TABLE `gtid_slave_pos` DISABLE KEYS */",
                "INSERT INTO `gtid_slave_pos` VALUES\n(0,1,1,7)",
                "REPLACE INTO mysql.gtid_slave_pos VALUES (0,1,1,7)",
                "CREATE USER `shareddb_operator`@`localhost` IDENTIFIED BY PASSWORD '*689'",
                "/*!50701 DROP USER IF EXISTS 'shareddb_operator'@'localhost' */",
                "GRANT ALL PRIVILEGES ON *.* TO `shareddb_operator`@`localhost` WITH GRANT OPTION",
                "/*M!100005 SET DEFAULT ROLE NONE FOR 'shareddb_operator'@'localhost' */",
                "/*!80001 ALTER USER 'shareddb_operator'@'localhost' DEFAULT ROLE NONE */",
                "INSTALL PLUGIN `ed25519`  SONAME 'auth_ed25519.so'"
            })
    void skipsClusterManagedStatementsInMariaDbDump(String statement) {
        assertThat(replaceSkipped(MARIADB, statement)).get().asString().startsWith("SIGNAL SQLSTATE '01000'");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET @@SESSION.SQL_LOG_BIN= 0",
                "SET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ '1e19dcc9-fcfe-11f1-8229-02fc00000001:1-22'",
                "SET @@SESSION.SQL_LOG_BIN = @MYSQLDUMP_TEMP_LOG_BIN",
                "/*!40000 DROP DATABASE IF EXISTS `mysql`*/",
                "CREATE TABLE IF NOT EXISTS `gtid_executed` (`source_uuid` char(36)) /*!50100 TABLESPACE `mysql` */",
                "DROP TABLE IF EXISTS `slave_worker_info`",
                "GRANT SELECT, EVENT, TRIGGER ON *.* TO `shareddb_operator`@`localhost` WITH GRANT OPTION"
            })
    void skipsClusterManagedStatementsInMySqlDump(String statement) {
        assertThat(replaceSkipped(MYSQL, statement)).get().asString().startsWith("SIGNAL SQLSTATE '01000'");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET sql_log_bin = 0",
                "DELETE FROM gtid_slave_pos",
                "DROP TABLE IF EXISTS t, gtid_slave_pos",
                "DROP TABLE gtid_slave_pos, t",
                "DROP USER shareddb_operator@localhost",
                "ALTER USER shareddb_operator@localhost IDENTIFIED BY 'mine'",
                "SET PASSWORD FOR shareddb_operator@localhost = PASSWORD('mine')",
                "GRANT ALL ON *.* TO shareddb_operator@localhost, app@localhost",
                "INSTALL PLUGIN ed25519 SONAME 'auth_ed25519.so'"
            })
    void statementsThatNoDumpContainsAreStillRefused(String statement) {
        assertThat(replaceSkipped(MARIADB, statement)).isEmpty();
    }

    @Test
    void remainingStatementsOfABatchAreExecuted() {
        assertThat(replaceSkipped(
                        MARIADB, "DROP TABLE IF EXISTS `func`;DROP TABLE IF EXISTS `gtid_slave_pos`;SELECT 1"))
                .get()
                .asString()
                .matches("DROP TABLE IF EXISTS `func`;SIGNAL SQLSTATE [^;]*;SELECT 1");
        assertThat(replaceSkipped(MARIADB, "DROP TABLE IF EXISTS `gtid_slave_pos`; SET sql_log_bin = 0"))
                .isEmpty();
    }

    @Test
    void privilegesAreFlushedOnAllNodes() {
        assertThat(replaceSkipped(MARIADB, "FLUSH LOCAL PRIVILEGES")).contains("FLUSH PRIVILEGES");
        assertThat(replaceSkipped(MYSQL, "flush no_write_to_binlog privileges")).contains("FLUSH PRIVILEGES");
    }

    @Test
    void warningFitsMySqlLengthLimit() {
        String warning = replaceSkipped(
                        MYSQL,
                        "CREATE USER `shareddb_operator`@`localhost` IDENTIFIED WITH 'caching_sha2_password' AS '"
                                + "x".repeat(200) + "'")
                .orElseThrow();
        String message = warning.substring(warning.indexOf("MESSAGE_TEXT = '") + 16, warning.length() - 1);
        assertThat(message.replace("''", "'")).hasSizeLessThanOrEqualTo(128);
    }
}
