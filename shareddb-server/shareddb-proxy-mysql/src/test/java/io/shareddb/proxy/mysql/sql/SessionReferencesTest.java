package io.shareddb.proxy.mysql.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SessionReferencesTest {
    @Test
    void replacesOnlyTheReadsOfATrackerBeforeItsAssignment() {
        String sql = "SET @a = @@GLOBAL.session_track_schema, @@session_track_schema = %s; DO @@session_track_schema";
        Function<String, Optional<String>> values =
                name -> Optional.of("0").filter(any -> name.equals("session_track_schema"));
        assertThat(SessionReferences.withTrackers(sql.formatted("@@local.session_track_schema"), true, values))
                .isEqualTo(sql.formatted("(IF(TRUE, 0, @@local.session_track_schema))"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                    SELECT CONNECTION_ID()                       | SELECT 7 AS `CONNECTION_ID()`
                    select connection_id( ), 1 from t            | select 7 AS `connection_id( )`, 1 from t
                    SELECT a, CONNECTION_ID() AS i FROM t        | SELECT a, 7 AS i FROM t
                    SELECT CONNECTION_ID() + 1                   | SELECT 7 + 1
                    SELECT f(CONNECTION_ID()) FROM t             | SELECT f(7) FROM t
                    SELECT a FROM t ORDER BY a, CONNECTION_ID()  | SELECT a FROM t ORDER BY a, 7
                    INSERT INTO t VALUES (1, CONNECTION_ID())    | INSERT INTO t VALUES (1, 7)
                    KILL QUERY CONNECTION_ID()                   | KILL QUERY 7
                    SET @a = CONNECTION_ID(), @b = 'it''s'       | SET @a = 7, @b = 'it''s'
                    """)
    void replacesConnectionIdWithSessionId(String sql, String expected) {
        assertThat(SessionReferences.mayOccurIn(sql)).isTrue();
        assertThat(SessionReferences.withConnectionId(sql, true, 7)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT 'CONNECTION_ID()', `CONNECTION_ID`, connection_id FROM t",
                "SELECT s.connection_id()",
                "SELECT * FROM performance_schema.threads WHERE processlist_id = CONNECTION_ID()",
                "CREATE VIEW v AS SELECT CONNECTION_ID() AS id"
            })
    void keepsStringsDdlAndEngineIdsUnchanged(String sql) {
        assertThat(SessionReferences.withConnectionId(sql, true, 7)).isEqualTo(sql);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT '@@port', 'port', @port, t.port, @@port_x FROM t",
                "SET @@global.port = 1",
                "CREATE PROCEDURE p() SELECT @@port",
                "SHOW VARIABLES; SELECT 'port', 1"
            })
    void changesOnlyReadsOfThePort(String sql) {
        assertThat(SessionReferences.withPort(sql, true, 7)).isEqualTo(sql);
        assertThat(SessionReferences.isShowVariables(sql, true)).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                    SELECT * FROM information_schema.PROCESSLIST                          \
                    | SELECT * FROM (x) AS PROCESSLIST
                    select id from `information_schema`.`processlist` where id = 1        \
                    | select id from (x) AS `processlist` where id = 1
                    SELECT p.id FROM information_schema.processlist p                     | SELECT p.id FROM (x) p
                    SELECT p.id FROM information_schema.processlist AS p, t               | SELECT p.id FROM (x) AS p, t
                    SELECT information_schema.processlist.id FROM information_schema.processlist \
                    | SELECT processlist.id FROM (x) AS processlist
                    SHOW CREATE TABLE information_schema.processlist                      \
                    | SHOW CREATE TABLE information_schema.processlist
                    """)
    void replacesEngineProcessListWithClusterProcessList(String sql, String expected) {
        assertThat(SessionReferences.withProcessList(sql, true, "(x)")).isEqualTo(expected);
    }

    @Test
    void killIsFoundAmongOtherStatements() {
        String sql = "SELECT 'KILL 1;'; KILL 5 ; kill query 6";
        List<SessionReferences.Kill> kills = SessionReferences.findKills(sql, true);
        assertThat(kills)
                .extracting(SessionReferences.Kill::statement)
                .containsExactly(new KillStatement(5, false), new KillStatement(6, true));
        assertThat(sql.substring(kills.get(0).start(), kills.get(0).end())).isEqualTo("KILL 5 ");
        assertThat(SessionReferences.findKills("KILL 5", true)).isEmpty();
        assertThat(SessionReferences.mayOccurIn("SELECT a FROM t")).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                    /* driver */ show warnings ;                  | true  | true
                    SHOW WARNINGS LIMIT 1                         | true  | false
                    SHOW WARNINGS; SELECT 1                       | true  | false
                    SHOW ERRORS                                   | true  | false
                    SHOW COUNT(*) WARNINGS                        | true  | false
                    SELECT @@session.warning_count                | true  | false
                    SET @n = @@error_count                        | true  | false
                    GET DIAGNOSTICS @n = NUMBER                   | true  | false
                    DO 1; SHOW WARNINGS                           | true  | false
                    DELETE FROM t; SHOW WARNINGS                  | false | false
                    SHOW COLUMNS FROM warnings                    | false | false
                    SELECT warning_count, '@@error_count' FROM t  | false | false
                    CREATE PROCEDURE p() SELECT @@warning_count   | false | false
                    """)
    void recognizesQueriesOfTheWarnings(String sql, boolean reads, boolean listsAll) {
        assertThat(StateUsage.reads(sql, true, StateUsage.ALL).contains(StateKind.WARNINGS))
                .isEqualTo(reads);
        assertThat(SessionReferences.isShowWarnings(sql)).isEqualTo(listsAll);
    }

    @Test
    void doesNotReplaceProcessListInDdl() {
        assertThat(SessionReferences.readsProcessList(
                        "SET NAMES utf8; CREATE VIEW v AS SELECT * FROM information_schema.PROCESSLIST", true))
                .isFalse();
    }

    @Test
    void killIdMustBeASingleExpression() {
        assertThat(KillStatement.Computed.parse("KILL QUERY (@a + 1);"))
                .contains(new KillStatement.Computed("(@a + 1)", true));
        assertThat(List.of("KILL 1 -- a", "KILL 1 /* a */", "KILL '\\\\'", "KILL [a]"))
                .allMatch(sql -> KillStatement.Computed.parse(sql).isEmpty());
        assertThat(KillStatement.Computed.parse("KILL 1) AS SIGNED) FROM t UNION SELECT ((1"))
                .isEmpty();
    }

    @Test
    void ownerOfALockIsTranslatedToItsSession() {
        assertThat(SessionReferences.withLockOwners("SELECT IS_USED_LOCK('a') = 7", true, Map.of(3L, 7L)))
                .isEqualTo("SELECT CASE IFNULL(IS_USED_LOCK('a'), 0) WHEN 0 THEN NULL WHEN 3 THEN 7 ELSE 1 END = 7");
    }
}
