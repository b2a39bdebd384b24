package io.shareddb.engine.mysql.flavor.mariadb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.mysql.flavor.StatementPolicy;
import io.shareddb.engine.mysql.flavor.StatementPolicy.Refusal;
import io.shareddb.engine.mysql.sql.DdlParser;
import io.shareddb.engine.mysql.sql.RefusalTableCheck;
import io.shareddb.engine.mysql.sql.TextTooLargeException;
import io.shareddb.testing.Tags;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MariaDbStatementPolicyTest {
    private final StatementPolicy policy = new MariaDbFlavor().statements();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KILL 17",
                "SET NAMES utf8mb4, skip_replication = 1",
                "SET CHARACTER SET latin1, GLOBAL sync_binlog = 0",
                "SET STATEMENT max_statement_time=0.0FOR STOP SLAVE",
                "SET STATEMENT max_statement_time=1e+0FOR STOP SLAVE",
                "SELECT 2*/* it's */3; RESET MASTER",
                "SELECT 1; KILL QUERY 17",
                "/*!40000 KILL QUERY 17 */",
                "PREPARE s FROM 'KILL 17'",
                "CREATE PROCEDURE p() BEGIN KILL CONNECTION 17; END",
                "BEGIN NOT ATOMIC KILL 17; END",
                "SET sql_log_bin=0",
                "set  Sql_Log_Bin = OFF ;",
                "SET SESSION sql_log_bin = 0",
                "SET LOCAL sql_log_bin = 0",
                "SET @@sql_log_bin=0",
                "SET @@session.sql_log_bin := 0",
                "SET @@SESSION . `sql_log_bin` = 0",
                "SET `sql_log_bin`=0",
                "SET \"sql_log_bin\"=0",
                "SET sql_log_bin=@x",
                "SET sql_log_bin=1-1",
                "SET autocommit=1, sql_log_bin=0",
                "SET @a=(SELECT 1, 2), @@global.read_only=1",
                "SET @a='it''s, x=\\'', sql_log_bin=0",
                "/* c */ SET /* c */ sql_log_bin /**/ = -- c\n 0",
                "# c\nSET sql_log_bin=0",
                "/*! SET sql_log_bin=0 */",
                "/*!50100 SET sql_log_bin=0 */",
                "/*M!100100 SET sql_log_bin=0 */",
                "/*! /* inner */ SET sql_log_bin=0 */",
                "SELECT 1; SET sql_log_bin=0",
                "SELECT ';'; SET sql_log_bin=0",
                "SET STATEMENT sql_log_bin=0 FOR INSERT INTO t VALUES (1)",
                "SET STATEMENT max_statement_time=1, binlog_format='STATEMENT' FOR DELETE FROM t",
                "SET STATEMENT max_statement_time=1 FOR RESET MASTER",
                "SET binlog_format=STATEMENT",
                "SET SESSION binlog_format='mixed'",
                "SET GLOBAL binlog_row_image=MINIMAL",
                "SET gtid_seq_no=5",
                "SET GLOBAL gtid_slave_pos='0-1-1'",
                "SET gtid_domain_id=2",
                "SET server_id=7",
                "SET GLOBAL read_only=0",
                "SET GLOBAL general_log_file='/tmp/x'",
                "SET @@global.innodb_tmpdir='/tmp'",
                "SET GLOBAL max_connections=200, innodb_strict_mode=0",
                "SET GLOBAL max_connections=200, @a=1, proxy_protocol_networks='*'",
                "SET GLOBAL event_scheduler=OFF",
                "SET GLOBAL require_secure_transport=ON",
                "SET GLOBAL sync_binlog=0",
                "SET GLOBAL innodb_flush_log_at_trx_commit=0",
                "SET GLOBAL rpl_semi_sync_master_enabled=OFF",
                "SET GLOBAL slave_parallel_threads=0",
                "SET skip_replication=1",
                "RESET MASTER",
                "reset\tslave all",
                "PURGE BINARY LOGS TO 'x'",
                "CHANGE MASTER TO master_host='x'",
                "CHANGE MASTER 'name' TO master_host='x'",
                "CHANGE REPLICATION SOURCE TO SOURCE_HOST='x'",
                "START SLAVE",
                "START ALL SLAVES",
                "STOP REPLICA",
                "BINLOG 'abc'",
                "INSTALL SONAME 'ha_x'",
                "INSTALL PLUGIN x SONAME 'ha_x'",
                "UNINSTALL PLUGIN x",
                "CREATE SERVER s FOREIGN DATA WRAPPER mysql OPTIONS (HOST 'h')",
                "CREATE OR REPLACE SERVER s FOREIGN DATA WRAPPER mysql OPTIONS (HOST 'h')",
                "DROP SERVER IF EXISTS s",
                "SHUTDOWN",
                "SHUTDOWN WAIT FOR ALL SLAVES",
                "shutdown;",
                "BEGIN NOT ATOMIC SET sql_log_bin=0; END",
                "BEGIN NOT ATOMIC IF 1 THEN SHUTDOWN; END IF; END",
                "CREATE PROCEDURE p() SET sql_log_bin=0",
                "CREATE PROCEDURE p() RESET MASTER",
                "CREATE PROCEDURE p() BEGIN UPDATE t SET a=1; SET sql_log_bin=0; END",
                "CREATE EVENT e ON SCHEDULE EVERY 1 DAY DO SET GLOBAL read_only=1",
                "CREATE TRIGGER t AFTER UPDATE ON x FOR EACH ROW SET GLOBAL read_only=1",
                "CREATE PROCEDURE p() BEGIN DECLARE CONTINUE HANDLER FOR SQLEXCEPTION SET GLOBAL read_only=1; END",
                "CREATE PROCEDURE p() BEGIN DECLARE EXIT HANDLER FOR SQLSTATE '42S02', NOT FOUND, 1062 SHUTDOWN; END",
                "CREATE TRIGGER t AFTER UPDATE ON x FOR EACH ROW FOLLOWS u SET GLOBAL read_only=1",
                "CREATE DEFINER=root@localhost FUNCTION f(a SET('x')) RETURNS SET('x') CHARACTER SET utf8 DROP"
                        + " SERVER s",
                "CREATE OR REPLACE PROCEDURE p(server_id INT) NO SQL SET @@server_id=1",
                "CREATE PROCEDURE p(read_only INT) SET GLOBAL read_only=0",
                "CREATE PROCEDURE p() BEGIN DECLARE a INT; SET a=1, sql_log_bin=0; END",
                "CREATE PROCEDURE p() l: LOOP RESET MASTER; END LOOP",
                "ALTER EVENT e DO RESET MASTER",
                "PREPARE s FROM 'SET sql_log_bin=0'",
                "PREPARE s FROM 'SET sql_' 'log_bin=0; -- sql_log_bin'",
                "EXECUTE IMMEDIATE 'SET sql_log_bin=0'",
                "EXECUTE IMMEDIATE 'EXECUTE IMMEDIATE ''RESET MASTER'''",
                "DROP USER shareddb_operator@localhost",
                "ALTER USER 'shareddb_operator'@'127.0.0.1' IDENTIFIED BY ''",
                "RENAME USER a TO b, `shareddb_operator`@localhost TO c",
                "SET PASSWORD FOR shareddb_operator@localhost = ''",
                "DELETE FROM mysql.gtid_slave_pos",
                "TRUNCATE TABLE `mysql`.`gtid_slave_pos`",
                "DROP TABLE IF EXISTS a, gtid_slave_pos",
                "UPDATE gtid_slave_pos SET seq_no=1",
            })
    void unsafeStatementsAreRefused(String sql) {
        assertThat(refusalOf(sql)).as(sql).isPresent();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ";",
                "'",
                "`",
                "/*",
                "@",
                "@@",
                "SET",
                "SET sql_log_bin",
                "SET sql_log_bin=1",
                "SET GLOBAL event_scheduler = ON",
                "SET GLOBAL max_connections=200, SESSION innodb_strict_mode=0",
                "SET @@global.max_connections=200, innodb_strict_mode=0",
                "SET GLOBAL innodb_buffer_pool_dump_now=1",
                "SET default_storage_engine=@saved",
                "SET storage_engine='Aria'",
                "SET SESSION binlog_format=ROW",
                "SET binlog_format='ROW', autocommit=1",
                "SELECT @@sql_log_bin, @@server_id",
                "SET @saved=@@sql_log_bin",
                "SET @sql_log_bin=0",
                "SET @`sql_log_bin`=0, @'read_only'=1",
                "SHOW VARIABLES LIKE 'read_only'",
                "SHOW MASTER STATUS",
                "SHOW SLAVE STATUS",
                "UPDATE t SET server_id=1, read_only=0 WHERE id=1",
                "INSERT INTO t SET server_id=1",
                "INSERT INTO t (read_only) VALUES (1) ON DUPLICATE KEY UPDATE read_only=2",
                "INSERT INTO posts VALUES ('don\\'t; SET sql_log_bin=0; RESET MASTER')",
                "INSERT INTO posts VALUES ('it''s; RESET MASTER')",
                "INSERT INTO posts VALUES (\"; SHUTDOWN\")",
                "SELECT `; RESET MASTER` FROM t",
                "-- RESET MASTER\nSELECT 1",
                "/* RESET MASTER */ SELECT 1",
                "SELECT reset, master FROM slave",
                "CREATE TABLE server_id (reset INT, master INT, kind SET('read_only') NOT NULL, read_only INT)",
                "ALTER TABLE t ALTER COLUMN read_only SET DEFAULT 1, ALTER server_id SET DEFAULT 2",
                "CREATE TABLE slave (a INT, FOREIGN KEY (a) REFERENCES master (a) ON DELETE SET NULL)",
                "CREATE TRIGGER t BEFORE INSERT ON master FOR EACH ROW SET NEW.server_id=1",
                "CREATE PROCEDURE p(read_only INT) BEGIN UPDATE slave SET read_only=1; END",
                "CREATE TRIGGER t AFTER INSERT ON log FOR EACH ROW BEGIN DECLARE server_id INT; SET server_id ="
                        + " NEW.server_id; END",
                "CREATE PROCEDURE p(IN a INT, INOUT `Read_Only` INT) BEGIN SET a=1, read_only=a+1; END",
                "CREATE FUNCTION f(server_id INT) RETURNS INT BEGIN DECLARE a, gtid_mode INT; SET gtid_mode=2;"
                        + " RETURN 1; END",
                "CREATE PROCEDURE p(server_id INT) SET server_id = 1",
                "CREATE PROCEDURE mig() ALTER TABLE jobs DROP server",
                "CREATE PROCEDURE mig() ALTER TABLE jobs DROP server, ADD binlog_format INT, ALTER server SET"
                        + " DEFAULT 1",
                "CREATE TRIGGER t AFTER INSERT ON log FOR EACH ROW UPDATE servers SET read_only=1, server_id=2",
                "CREATE EVENT e ON SCHEDULE EVERY 1 DAY DO INSERT INTO log SET server_id=1",
                "CREATE TABLE event (a INT) SELECT reset, master FROM slave",
                "CREATE TABLE package (id INT, `drop` INT, server INT, INDEX (server)) COMMENT 'slave'",
                "INSERT INTO log (gtid_slave_pos, server_id) VALUES (1, 2)",
                "ALTER TABLE log DROP gtid_slave_pos, ADD INDEX (gtid_slave_pos)",
                "UPDATE log SET n=1, gtid_slave_pos='x' WHERE log.gtid_slave_pos IS NULL",
                "SELECT CASE WHEN a THEN shutdown ELSE reset END FROM t",
                "START TRANSACTION READ ONLY /* slave */",
                "STOP",
                "PREPARE s FROM @reset_master",
                "EXECUTE IMMEDIATE 'SELECT ''RESET MASTER'''",
                "SET NAMES utf8mb4 /* binlog */",
                "SET PASSWORD FOR master = PASSWORD('slave')",
                "SET CHARACTER SET utf8 -- binlog",
                "SET TRANSACTION READ ONLY /* read_only */",
                "GRANT REPLICATION SLAVE ON *.* TO r",
                "CREATE TABLE server (server INT)",
                "DROP TABLE server",
                "FLUSH BINARY LOGS",
                "CHANGE",
                "SELECT * FROM mysql.gtid_slave_pos",
                "CREATE DEFINER=`shareddb_api_admin`@`127.0.0.1` VIEW v AS SELECT 1",
                "INSERT INTO t VALUES ('shareddb_operator', 'gtid_slave_pos')",
                "RESET QUERY CACHE",
                "CALL reset_master()",
            })
    void harmlessStatementsAreAllowed(String sql) {
        assertThat(refusalOf(sql)).as(sql).isEmpty();
    }

    @Test
    void stringBoundariesDependOnBackslashEscapes() {
        String sql = "SELECT 'a\\'; SET sql_log_bin=0 -- '";
        assertThat(policy.findRefusal(sql, true)).isEmpty();
        assertThat(policy.findRefusal(sql, false)).isPresent();
    }

    @Test
    void dynamicSqlThatIsTooDeepToCheckIsRefused() {
        assertThat(refusalOf(nest("SELECT 'RESET MASTER'", 4))).isEmpty();
        assertThat(refusalOf(nest("RESET MASTER", 4))).isPresent();
        assertThat(refusalOf(nest("RESET MASTER", 5))).isPresent();
    }

    private static String nest(String sql, int levels) {
        return levels == 0 ? sql : nest("EXECUTE IMMEDIATE '" + sql.replace("'", "''") + "'", levels - 1);
    }

    @Test
    void refusalNamesStatementAndReason() {
        Refusal refusal =
                refusalOf("SET @@GLOBAL.Rpl_Semi_Sync_Master_Timeout = 10").orElseThrow();
        assertThat(refusal.statement()).isEqualTo("SET rpl_semi_sync_master_timeout");
        assertThat(refusal.reason()).contains("commits must wait for a quorum");
        assertThat(refusalOf("shutdown").orElseThrow().statement()).isEqualTo("SHUTDOWN");
        assertThat(refusalOf("reset   master").orElseThrow().statement()).isEqualTo("RESET MASTER");
    }

    @Test
    void everyEntryOfTheTableIsRefused() {
        assertThat(RefusalTableCheck.findUnrefused(RefusedStatements.TABLE, policy))
                .isEmpty();
    }

    /** Checks that the policy terminates on random text and gives the same result for a builder and a string. */
    @Test
    void terminatesOnRandomText() {
        Random random = new Random(7);
        String alphabet = "'\"`@\\/*!-# \n;()=,.MmSET sql_log_bin=0 RESET MASTER";
        for (int i = 0; i < 20_000; i++) {
            StringBuilder sql = new StringBuilder("reset ");
            for (int j = random.nextInt(40); j > 0; j--) {
                sql.append(alphabet.charAt(random.nextInt(alphabet.length())));
            }
            Optional<Refusal> result = policy.findRefusal(sql, true);
            assertThat(result).isEqualTo(policy.findRefusal(sql.toString(), true));
        }
    }

    private Optional<Refusal> refusalOf(String sql) {
        return policy.findRefusal(sql, true);
    }

    @ParameterizedTest
    @ValueSource(strings = {"DO SET ", "DO CREATE DEFINER "})
    @Tag(Tags.SLOW)
    void textThatWouldTakeQuadraticTimeIsRefused(String words) {
        assertThat(refusalOf("/* binlog */ " + words.repeat(200_000))).isPresent();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"CREATE; | IF;", "CREATE; | DROP TABLE (;", "ALTER TABLE t ADD ( | a,"})
    void ddlThatWouldTakeTooMuchTimeOrMemoryIsRefused(String prefix, String repeated) {
        assertThatThrownBy(() -> DdlParser.parse(prefix + repeated.repeat(20_000) + "a)", true))
                .isInstanceOf(TextTooLargeException.class);
    }
}
