package io.shareddb.proxy.mysql.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.proxy.core.SwitchoverHold;
import io.shareddb.proxy.mysql.sql.Statement.Effect;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StatementClassifierTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "select * from t where a = 'INTO @x'",
                "/* a comment; with UPDATE */ SELECT `update` FROM t -- for update",
                "(SELECT a FROM t) UNION (SELECT b FROM u) ORDER BY 1",
                "WITH RECURSIVE n(a) AS (SELECT 1 UNION ALL SELECT a + 1 FROM n) SELECT COUNT(*) FROM n",
                "SELECT REPLACE(a, 'x', 'y'), INSERT(a, 1, 2, 'z') FROM t;",
                "EXPLAIN SELECT * FROM t",
                "DESC t",
                "SHOW TABLES",
                "SHOW FULL COLUMNS FROM t LIKE '%'",
                "SHOW CREATE VIEW t"
            })
    void plainReadsRunOnAnyEngine(String sql) {
        assertThat(StatementClassifier.classify(sql)).isEqualTo(Statement.of(Kind.READ, Target.ANY));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT 1",
                "SELECT 1 FROM DUAL",
                "select @@version_comment limit 1",
                "SELECT @@session.auto_increment_increment AS a, @@character_set_client, @@sql_mode",
                "SELECT DATABASE(), USER(), VERSION(), NOW()",
                "DO SLEEP(0.1)",
                "SHOW COLLATION",
                "SHOW CHARACTER SET LIKE 'utf8%'",
                "",
                "-- nothing"
            })
    void readsWithoutTablesNeedNoData(String sql) {
        assertThat(StatementClassifier.classify(sql)).isEqualTo(Statement.of(Kind.READ, Target.NO_TABLES));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT @@read_only",
                "SELECT @@super_read_only, 1",
                "SELECT @@hostname, @@port",
                "SELECT AUTO_INCREMENT FROM information_schema.TABLES WHERE TABLE_NAME = 't'",
                "SELECT `auto_increment` FROM information_schema.tables",
                "SELECT * FROM information_schema.tables",
                "SHOW CREATE TABLE t",
                "SHOW TABLE STATUS",
                "SHOW STATUS",
                "SHOW EVENTS",
                "SHOW CREATE EVENT e",
                "SELECT status FROM `information_schema`.events",
                "SHOW GLOBAL STATUS LIKE 'Threads_running'",
                "SHOW GLOBAL STATUS LIKE 'Innodb_row_lock_current_waits'",
                "SHOW GLOBAL STATUS WHERE Variable_name IN (SELECT name FROM t)",
                "SHOW STATUS LIKE 'Threads_connected'"
            })
    void readsThatDifferOnFollowersRunOnLeader(String sql) {
        assertThat(StatementClassifier.classify(sql)).isEqualTo(Statement.of(Kind.READ, Target.LEADER));
    }

    @ParameterizedTest
    @ValueSource(strings = {"show global status", "SHOW /*!50002 GLOBAL */ STATUS", "SHOW GLOBAL STATUS;"})
    void globalStatusRunsOnTheNode(String sql) {
        assertThat(StatementClassifier.classify(sql)).isEqualTo(Statement.of(Kind.READ, Target.NODE));
    }

    @Test
    void flushStatusPinsTheSession() {
        assertThat(StatementClassifier.classify("FLUSH STATUS").addsPins())
                .containsExactly(SessionPin.of(StateKind.SESSION_STATUS));
        assertThat(StatementClassifier.classify("FLUSH TABLES").addsPins()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT * FROM t FOR UPDATE",
                "SELECT * FROM t LOCK IN SHARE MODE",
                "SELECT * FROM t FOR SHARE",
                "SELECT a INTO OUTFILE '/tmp/x' FROM t",
                "SELECT NEXT VALUE FOR s",
                "SELECT NEXTVAL(s)",
                "SELECT PREVIOUS VALUE FOR s",
                "EXPLAIN FOR CONNECTION 5",
                "EXPLAIN FORMAT = JSON FOR CONNECTION 5",
                "SELECT LAST_INSERT_ID()",
                "SELECT CONNECTION_ID()",
                "SELECT @@last_gtid",
                "SELECT @@GLOBAL.read_only",
                "SELECT * FROM information_schema.processlist",
                "SELECT my_function(1)",
                "SELECT db.now(1)",
                "SELECT @x",
                "SELECT @x := 1",
                "SELECT GET_LOCK('a', 1)",
                "EXPLAIN DELETE FROM t",
                "SHOW PROCESSLIST",
                "SHOW MASTER STATUS",
                "SELECT 1; SELECT 2",
                "SELECT /*!40000 SQL_NO_CACHE */ 1",
                "TABLE t",
                "HANDLER t OPEN",
                "XA RECOVER",
                "whatever",
                "'"
            })
    void statefulReadsAndUnknownTextRunOnLeader(String sql) {
        assertThat(StatementClassifier.classify(sql).target()).isEqualTo(Target.LEADER);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT a FROM t WHERE id = 1 FOR UPDATE",
                "SELECT a FROM t FOR SHARE SKIP LOCKED",
                "SELECT a FROM t LOCK IN SHARE MODE"
            })
    void lockingReadsDoNotCommit(String sql) {
        Statement statement = StatementClassifier.classify(sql);
        assertThat(statement.target()).isEqualTo(Target.LEADER);
        assertThat(statement.mayCommit(false)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT a FROM t INTO OUTFILE '/tmp/t' FOR UPDATE",
                "SELECT f(a) FROM t FOR UPDATE",
                "EXPLAIN ANALYZE UPDATE t SET a = 1"
            })
    void statementsThatMayWriteMayCommit(String sql) {
        assertThat(StatementClassifier.classify(sql).mayCommit(false)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SHOW WARNINGS",
                "SHOW COUNT(*) ERRORS",
                "SELECT FOUND_ROWS()",
                "SELECT @@warning_count",
                "SHOW PROFILES",
                "SHOW PROFILE CPU FOR QUERY 2",
                "SELECT trace FROM information_schema.optimizer_trace",
                "SELECT SUM(duration) FROM information_schema.profiling",
                "SHOW SESSION STATUS",
                "SHOW LOCAL STATUS LIKE 'Com_select'",
                "SHOW STATUS LIKE 'Last_query_cost'",
                "SHOW STATUS LIKE 'handler_read%'"
            })
    void diagnosticsRunWherePreviousStatementRan(String sql) {
        assertThat(StatementClassifier.classify(sql).target()).isEqualTo(Target.LAST);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    INSERT INTO t VALUES (1)                     | DML         | false
                    insert into t values (@a)                    | DML         | false
                    UPDATE t SET a = LAST_INSERT_ID(a + 1)       | DML         | true
                    DELETE FROM t                                | DML         | false
                    REPLACE t VALUES (1)                         | DML         | false
                    LOAD DATA LOCAL INFILE 'x' INTO TABLE t      | LOAD        | false
                    LOAD XML INFILE 'x' INTO TABLE t             | OTHER       | false
                    BEGIN                                        | BEGIN       | false
                    START TRANSACTION WITH CONSISTENT SNAPSHOT   | BEGIN       | false
                    START SLAVE                                  | OTHER       | false
                    BEGIN NOT ATOMIC SELECT 1                    | OTHER       | true
                    COMMIT WORK                                  | COMMIT      | false
                    ROLLBACK                                     | ROLLBACK    | false
                    ROLLBACK TO s                                | SAVEPOINT   | false
                    SAVEPOINT s                                  | SAVEPOINT   | false
                    CREATE TABLE t (a INT)                       | OTHER       | false
                    CREATE USER 'a'@'localhost'                  | OTHER       | false
                    CREATE TEMPORARY TABLE t (a INT)             | OTHER       | true
                    CREATE OR REPLACE TEMPORARY TABLE t (a INT)  | OTHER       | true
                    CALL p()                                     | OTHER       | true
                    LOCK TABLES t READ                           | MAINTENANCE | true
                    PREPARE s FROM 'SELECT 1'                    | MAINTENANCE | true
                    SET @x = 1                                   | MAINTENANCE | true
                    SET GLOBAL max_connections = 5               | MAINTENANCE | false
                    SET @@PERSIST.max_connections = 5            | MAINTENANCE | false
                    SET @@persist_only.`max_connections` = 5     | MAINTENANCE | false
                    SET TRANSACTION READ ONLY                    | MAINTENANCE | true
                    SET STATEMENT max_statement_time = 1 FOR DELETE FROM t | DML         | false
                    RESET PERSIST max_connections                | OTHER       | false
                    XA RECOVER                                   | OTHER       | false
                    SET PASSWORD = 'x'                           | MAINTENANCE | false
                    SET DEFAULT ROLE r FOR u                     | MAINTENANCE | false
                    SET a = 1, b                                 | MAINTENANCE | true
                    INSERT INTO t VALUES (1); COMMIT             | OTHER       | false
                    SELECT 1; SET @x = 1                         | OTHER       | true
                    KILL 5                                       | KILL        | false
                    """)
    void classifiesLeaderStatements(String sql, Kind kind, boolean pins) {
        Statement statement = StatementClassifier.classify(sql);
        assertThat(statement.kind()).isEqualTo(kind);
        assertThat(statement.target()).isEqualTo(Target.LEADER);
        assertThat(statement.mayPin()).as("%s", statement.addsPins()).isEqualTo(pins);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    SELECT @a := 1                               | USER_VARIABLE a
                    SELECT 1 INTO @a                             | USER_VARIABLE a
                    CALL p(@a)                                   | ROUTINE, USER_VARIABLE
                    SELECT f(1)                                  | ROUTINE
                    LOCK TABLES t READ                           | TABLE_LOCK
                    FLUSH TABLES WITH READ LOCK                  | TABLE_LOCK
                    FLUSH STATUS                                 | SESSION_STATUS
                    DO GET_LOCK('a', 1)                          | NAMED_LOCK a
                    CREATE TEMPORARY TABLE IF NOT EXISTS d.T (a INT) | TEMPORARY_TABLE d/T
                    PREPARE s FROM 'SELECT 1'                    | SQL_STATEMENT s
                    PREPARE s FROM @x                            | SQL_STATEMENT s, UNKNOWN_STATEMENT
                    PREPARE s FROM "SELECT 1 INTO @a"            | SQL_STATEMENT s, USER_VARIABLE a
                    SET optimizer_trace = 'enabled=on'           | SETTING OPTIMIZER_TRACE
                    SET GLOBAL optimizer_trace = 'enabled=on'    |
                    SET timestamp = 5                            | SETTING TIMESTAMP
                    PREPARE s FROM 'SELECT GET_LOCK("a", 1)'     | SQL_STATEMENT s, NAMED_LOCK a, UNKNOWN_STATEMENT
                    EXECUTE IMMEDIATE 'CREATE TEMPORARY TABLE t (a INT)' | TEMPORARY_TABLE t
                    SELECT GET_LOCK(CONCAT('a', 1), 1)           | NAMED_LOCK
                    ALTER TABLE a ADD b INT, RENAME TO c         | TEMPORARY_TABLE *renamed
                    RENAME TABLE a TO b                          | TEMPORARY_TABLE *renamed
                    ALTER TABLE a RENAME COLUMN b TO c, RENAME INDEX d TO e |
                    CREATE TEMPORARY TABLE event (trigger_id INT) | TEMPORARY_TABLE event
                    CREATE DEFINER=`a`@`b` PROCEDURE p() SELECT GET_LOCK('a', 1) INTO @x |
                    BEGIN NOT ATOMIC DO GET_LOCK('a', 1); END    | UNKNOWN_STATEMENT, ROUTINE
                    LOCK INSTANCE FOR BACKUP                     | TABLE_LOCK INSTANCE
                    SET STATEMENT sql_mode = '' FOR SELECT GET_LOCK('a', 1) | NAMED_LOCK a
                    XA START 'a'                                 | UNKNOWN_STATEMENT XA
                    SET @a = 1, time_zone = '+0:00'              | USER_VARIABLE a
                    SET TRANSACTION READ ONLY                    | NEXT_TRANSACTION
                    SET @@transaction_isolation = 'SERIALIZABLE' | NEXT_TRANSACTION
                    SET @@tx_read_only = 1                       | NEXT_TRANSACTION
                    INSERT INTO t VALUES (LAST_INSERT_ID(5))     | INSERT_ID
                    CREATE PROCEDURE p() BEGIN SET a = 1; SELECT 1; END |
                    SELECT NEXT VALUE FOR s                      | ROUTINE NEXT
                    INSERT INTO t VALUES (NEXTVAL(s))            | ROUTINE NEXTVAL
                    SELECT NEXTVAL(s)                            | ROUTINE NEXTVAL
                    SELECT f() INTO OUTFILE 'x'                  | ROUTINE
                    DO (SELECT 1 FROM (SELECT 1) t)              |
                    DO (f())                                     | ROUTINE
                    DO do(1)                                     | ROUTINE
                    HANDLER t OPEN                               | UNKNOWN_STATEMENT
                    SELECT @a                                    |
                    """)
    void detectsAddedPins(String sql, @Nullable String expectedPins) {
        assertThat(StatementClassifier.classify(sql).addsPins())
                .extracting(
                        pin -> (pin.reason() + " " + pin.name().replace(SessionPin.DATABASE_SEPARATOR, '/')).strip())
                .containsExactlyInAnyOrder(expectedPins == null ? new String[0] : expectedPins.split(", "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    UNLOCK TABLES                        | TABLE_LOCK
                    SELECT RELEASE_LOCK('A')             | NAMED_LOCK A
                    DO RELEASE_ALL_LOCKS()               | NAMED_LOCK *
                    SELECT IF(0, RELEASE_LOCK('a'), 1)   |
                    DEALLOCATE PREPARE S                 | SQL_STATEMENT s
                    DROP PREPARE s                       | SQL_STATEMENT s
                    DROP TEMPORARY TABLE IF EXISTS t     | TEMPORARY_TABLE t
                    DROP TABLE d.t;                      | TEMPORARY_TABLE d/t
                    DROP TABLE t, u                      | TEMPORARY_TABLE t, TEMPORARY_TABLE u
                    COMMIT                               | NEXT_TRANSACTION
                    SET SESSION optimizer_trace = 'enabled=off' | SETTING OPTIMIZER_TRACE
                    SET timestamp = DEFAULT              | SETTING TIMESTAMP
                    XA COMMIT 'a'                        | UNKNOWN_STATEMENT XA
                    """)
    void detectsRemovedPins(String sql, @Nullable String expectedPins) {
        assertThat(StatementClassifier.classify(sql).removesPins())
                .extracting(
                        pin -> (pin.reason() + " " + pin.name().replace(SessionPin.DATABASE_SEPARATOR, '/')).strip())
                .containsExactlyInAnyOrder(expectedPins == null ? new String[0] : expectedPins.split(", "));
    }

    @Test
    void honorsNoBackslashEscapes() {
        String sql = "SELECT 'a\\', GET_LOCK('b', 1)";
        assertThat(StatementClassifier.classify(sql, false).addsPins()).hasSize(1);
        assertThat(StatementClassifier.classify("SELECT '\\'", false))
                .isEqualTo(Statement.of(Kind.READ, Target.NO_TABLES));
    }

    @Test
    void setStatementDoesNotPinTheSession() {
        Statement read = StatementClassifier.classify("SET STATEMENT max_statement_time = 60 FOR SELECT 1");
        assertThat(read.kind()).isEqualTo(Kind.READ);
        assertThat(read.target()).isEqualTo(Target.NO_TABLES);
        assertThat(read.mayPin()).isFalse();
        assertThat(read.hasOwnSettings()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    INSERT INTO t VALUES (1)        | true
                    LOAD DATA INFILE 'f' INTO TABLE t | true
                    CREATE TABLE t (a INT)          | true
                    CALL p()                        | true
                    EXECUTE s                       | true
                    SELECT 1; INSERT INTO t VALUES (1) | true
                    SELECT a FROM t                 | false
                    DROP TABLE t                    | false
                    TRUNCATE t                      | false
                    UNLOCK TABLES                   | false
                    COMMIT                          | false
                    SET @a = 1                      | false
                    SET STATEMENT max_statement_time = 1 FOR INSERT INTO t VALUES (1) | true
                    SET sql_mode = @@sql_mode       | false
                    """)
    void detectsStatementsThatNeedDiskSpace(String sql, boolean needsDiskSpace) {
        assertThat(StatementClassifier.classify(sql).needsDiskSpace()).isEqualTo(needsDiskSpace);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    SET NAMES utf8mb4 COLLATE utf8mb4_bin                       | ANY    | SETS_CHARSET
                    SET autocommit = 1, NAMES utf8mb4                           | ANY    | autocommit,SETS_CHARSET
                    SET character_set_results = NULL                            | ANY    | character_set_results
                    SET SESSION sql_mode = 'ANSI', @@session.time_zone = '+0:00' | ANY   | sql_mode,time_zone
                    SET @@lock_wait_timeout := -1;                              | ANY    | lock_wait_timeout
                    SET max_statement_time = 0.5, foreign_key_checks = off      | ANY    \
                    | max_statement_time,foreign_key_checks
                    SET autocommit = 1                                          | ANY    | autocommit
                    SET autocommit = 0                                          | LEADER | autocommit
                    SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED      | ANY    | SETS_ISOLATION
                    SET SESSION TRANSACTION READ WRITE                          | LEADER | SETS_ACCESS_MODE
                    SET SESSION transaction_read_only = 0                       | LEADER | transaction_read_only
                    SET @@session.tx_isolation = 'SERIALIZABLE'                 | ANY    | tx_isolation
                    SET transaction_isolation = 'SERIALIZABLE'                  | ANY    | transaction_isolation
                    """)
    void constantSettingsCanBeReplayed(String sql, Target target, String names) {
        assertThat(StatementClassifier.classify(sql)).isEqualTo(setting(Kind.SET, target, names));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    SET sql_mode = CONCAT(@@sql_mode, ',ANSI'), NAMES utf8mb4   | ANY    | sql_mode,SETS_CHARSET
                    SET NAMES utf8mb4, autocommit = 0                           | LEADER | SETS_CHARSET,autocommit
                    SET innodb_strict_mode = DEFAULT                            | LEADER | innodb_strict_mode
                    SET autocommit = 1 - @@autocommit                           | LEADER | autocommit
                    SET lock_wait_timeout = @@GLOBAL.lock_wait_timeout          | LEADER | lock_wait_timeout
                    SET sql_mode = my_function()                                | LEADER | sql_mode
                    SET optimizer_switch = 'mrr=on'                             | ANY    | optimizer_switch
                    SET CHARACTER SET utf8mb4                                   | ANY    | SETS_CHARSET
                    SET sql_mode = DEFAULT                                      | ANY    | sql_mode
                    SET GLOBAL sort_buffer_size = 1, SESSION sql_mode = ''      | LEADER | SETS_GLOBALS,sql_mode
                    SET session_track_schema = 1                                | ANY    | session_track_schema
                    /*!40101 SET time_zone = '+00:00' */                        | LEADER | time_zone
                    SET NAMES utf8; SET time_zone = '+00:00'; SELECT 1          | LEADER | SETS_CHARSET,time_zone
                    """)
    void computedSettingsAreNotReplayed(String sql, Target target, String names) {
        assertThat(StatementClassifier.classify(sql)).isEqualTo(setting(Kind.OTHER, target, names));
    }

    @Test
    void useRunsAnywhere() {
        assertThat(StatementClassifier.classify("use `a b`;")).isEqualTo(Statement.of(Kind.USE, Target.ANY));
    }

    @Test
    void detectsStatementsThatMayCommit() {
        assertThat(StatementClassifier.classify("SELECT 1").mayCommit(false)).isFalse();
        assertThat(StatementClassifier.classify("INSERT INTO t VALUES (1)").mayCommit(false))
                .isTrue();
        assertThat(StatementClassifier.classify("INSERT INTO t VALUES (1)").mayCommit(true))
                .isFalse();
        assertThat(StatementClassifier.classify("INSERT INTO t VALUES (1); COMMIT")
                        .mayCommit(true))
                .isTrue();
        assertThat(StatementClassifier.classify("CREATE TABLE t (a INT)").mayCommit(true))
                .isTrue();
        assertThat(StatementClassifier.classify("SELECT write_and_commit()").mayCommit(false))
                .isTrue();
        assertThat(StatementClassifier.classify("SET autocommit = 1").mayCommit(true))
                .isTrue();
    }

    @Test
    void parsesOnlyPlainKillStatements() {
        assertThat(KillStatement.parse("KILL 7")).isEqualTo(Optional.of(new KillStatement(7, false)));
        assertThat(KillStatement.parse("kill hard query 7;")).isEqualTo(Optional.of(new KillStatement(7, true)));
        assertThat(KillStatement.parse("KILL CONNECTION 7")).isEqualTo(Optional.of(new KillStatement(7, false)));
        assertThat(KillStatement.parse("KILL SOFT CONNECTION_ID()"))
                .contains(new KillStatement(KillStatement.CURRENT_SESSION, false));
        assertThat(KillStatement.parse("KILL other_id()")).isEmpty();
        assertThat(KillStatement.parse("KILL USER root")).isEmpty();
        assertThat(KillStatement.parse("KILL QUERY ID 7")).isEmpty();
        assertThat(KillStatement.parse("KILL 99999999999999999999")).isEmpty();
    }

    @Test
    void ansiQuotesCannotHideACommit() {
        assertThat(StatementClassifier.classify("select 1 \"\\\";commit;#\"").mayCommit(true))
                .isTrue();
        assertThat(StatementClassifier.classify("select '\\\";commit;#'").mayCommit(true))
                .isFalse();
        assertThat(StatementClassifier.classify("select \"a\\\"b\";").mayCommit(true))
                .isFalse();
    }

    /** Returns a statement that sets {@code names}: variables in lower case, and effects in upper case. */
    private static Statement setting(Kind kind, Target target, String names) {
        Map<Boolean, List<String>> isEffect = Stream.of(names.split(",", -1))
                .collect(Collectors.partitioningBy(name -> Character.isUpperCase(name.charAt(0))));
        return Statement.of(kind, target)
                .with(
                        isEffect.getOrDefault(false, List.of()),
                        isEffect.getOrDefault(true, List.of()).stream()
                                .map(Effect::valueOf)
                                .collect(Collectors.toSet()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            BRIEF   | true  | SELECT * FROM t
            BRIEF   | true  | UPDATE t SET a = 1
            BRIEF   | true  | SET sql_mode = CONCAT(@@sql_mode, ',ANSI')
            BRIEF   | false | SET NAMES utf8mb4
            BRIEF   | false | SELECT 1
            BRIEF   | false | ROLLBACK
            OPENING | false | SELECT * FROM t
            OPENING | true  | BEGIN
            OPENING | true  | XA START 'x'
            OPENING | true  | SELECT GET_LOCK('x', 1)
            OPENING | true  | LOCK TABLES t WRITE
            OPENING | true  | CALL p()
            LENGTHY | true  | CREATE INDEX i ON t (a)
            LENGTHY | false | ALTER TABLE t ADD b INT
            LENGTHY | true  | DROP TABLE t
            LENGTHY | true  | LOAD DATA LOCAL INFILE 'f' INTO TABLE t
            """)
    void statementIsClassifiedForASwitchover(SwitchoverHold.Kind expected, boolean autocommit, String sql) {
        assertThat(StatementClassifier.classify(sql).holdKind(autocommit)).isEqualTo(expected);
    }
}
