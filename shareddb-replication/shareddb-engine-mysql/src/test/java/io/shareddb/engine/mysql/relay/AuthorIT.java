package io.shareddb.engine.mysql.relay;

import static io.shareddb.engine.mysql.TestEngine.await;
import static io.shareddb.engine.mysql.relay.ReplicationFixture.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.engine.mysql.TestConnections;
import io.shareddb.engine.mysql.TestEngine;
import io.shareddb.engine.mysql.author.AuthorCalls;
import io.shareddb.engine.mysql.author.DdlContext;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.scratch.MySqlScratchInstance;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.protocol.binlog.QueryEvent;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that a follower and a replay run the DDL of an account with one database in that account's context. */
class AuthorIT {
    private static final Credentials TENANT = new Credentials("tenant", "secret");

    /** A statement whose comment hides a query, unless a backslash is an ordinary character. */
    private static final String HIDDEN_QUERY = "CREATE TABLE d.m (i INT) COMMENT 'x\\' SELECT * FROM other.t -- '";

    private static final String ACCOUNTS = "SELECT host FROM mysql.user WHERE user = 'shareddb_author'";
    private static final String PROCEDURES =
            "SELECT 1 FROM information_schema.routines WHERE routine_name LIKE 'shareddb%'";

    @TempDir
    Path directory;

    private ReplicationFixture fixture;
    private TestEngine leader;
    private TestEngine follower;
    private RestorePoint restorePoint;

    @BeforeEach
    void start() throws Exception {
        fixture = new ReplicationFixture(directory);
        leader = fixture.leader();
        follower = fixture.follower();
        run(leader, "CREATE DATABASE d", "CREATE DATABASE other", "CREATE TABLE other.t (secret INT PRIMARY KEY)");
        run(leader, "INSERT INTO other.t VALUES (42)", "CREATE TABLE d.t (i INT PRIMARY KEY)");
        run(leader, "CREATE USER tenant IDENTIFIED BY 'secret'", "GRANT ALL ON d.* TO tenant");
        restorePoint = new RestorePoint(fixture, leader, directory);
    }

    @AfterEach
    void stop() {
        fixture.close();
    }

    @Test
    @Tag(Tags.CI)
    @Tag(Tags.BOTH_PRODUCTS)
    void honestDdlReplicatesAndHiddenDdlFails() throws Exception {
        run(leader, "CREATE ROLE referrer", "GRANT SELECT, REFERENCES ON other.t TO referrer");
        run(leader, "GRANT referrer TO tenant", "GRANT ALL ON `d\\_é`.* TO tenant WITH GRANT OPTION", "CREATE USER b");
        try (Connection session = connect()) {
            run(session, "SET ROLE referrer");
            for (String sql : HonestDdl.statements()) {
                run(session, sql);
                assertThatCode(() -> fixture.awaitApplied(follower)).as(sql).doesNotThrowAnyException();
            }
            await(
                    "the procedures to be dropped",
                    () -> follower.query(PROCEDURES).isEmpty());
            assertThat(HonestDdl.content(follower)).containsExactlyElementsOf(HonestDdl.content(leader));
            assertReplayed("d");

            runMisread(session, "ALTER TABLE t COMMENT 'x\\', RENAME other.planted -- '");
        }
        assertDenied();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                HIDDEN_QUERY,
                "ALTER TABLE t COMMENT 'x\\', RENAME other.planted -- '",
                "CREATE VIEW m AS SELECT 'x\\' AS a, secret FROM other.t -- '"
            })
    void misreadTextReachesNoOtherDatabase(String sql) throws Exception {
        try (Connection session = connect()) {
            runMisread(session, sql);
        }
        assertDenied();
    }

    @Test
    @Tag(Tags.MARIADB)
    void renameOfATemporaryTableHasItsAuthorsRights() throws Exception {
        run(leader, "GRANT CREATE TEMPORARY TABLES ON other.* TO tenant");
        try (Connection session = connect()) {
            run(session, "CREATE TEMPORARY TABLE other.t (i INT)", "RENAME TABLE other.t TO d.m");
        }
        assertDenied();
    }

    @Test
    @Tag(Tags.MARIADB)
    void uncheckedStatementOfAnUnknownAuthorIsRefused() {
        EngineAccess access = follower.process().access();
        AuthorCalls calls = new AuthorCalls(() -> access, Optional.empty());
        DdlContext unknown = new DdlContext("", Map.of(), List.of());
        try (AdminSession session = AdminSession.open(access.administration())) {
            for (String sql : List.of("RENAME TABLE other.t TO other.m", "DROP TRIGGER IF EXISTS other.g")) {
                assertThat(calls.replace(QueryEvent.encode(sql, 0, 1), unknown, true, session))
                        .map(event -> event.toString(StandardCharsets.ISO_8859_1))
                        .get(STRING)
                        .contains(AuthorCalls.REFUSAL);
            }
        }
    }

    @Test
    void standInHasPrivilegesThatCannotBeGrantedAgain() throws Exception {
        run(
                leader,
                "CREATE TABLE other.c (a INT, b INT)",
                "CREATE TABLE other.gone (a INT)",
                "CREATE VIEW other.broken AS SELECT a FROM other.gone",
                "GRANT SELECT (a, b), ALTER ON other.c TO tenant",
                "GRANT SELECT (a) ON other.broken TO tenant",
                "GRANT DROP ON other.gone TO tenant",
                "CREATE ROLE wide",
                "GRANT ALL ON `app%`.* TO wide",
                "GRANT wide TO tenant");
        if (EngineUnderTest.isMySql()) {
            run(leader, "CREATE ROLE common", "GRANT ALL ON shared.* TO common");
            leader.execute("SET GLOBAL mandatory_roles = 'common'");
            follower.execute("SET GLOBAL mandatory_roles = 'common'");
        } else {
            run(leader, "GRANT ALL ON shared.* TO PUBLIC", "GRANT SELECT ON app1.* TO tenant");
        }
        try (Connection session = connect()) {
            run(session, "ALTER TABLE other.c DROP b", "ALTER TABLE other.c /* é */ FORCE");
            run(session, "CREATE VIEW vé AS SELECT a FROM other.c");
            run(session, "DROP TABLE other.gone", "DROP TABLE IF EXISTS /* é */ other.gone");
            run(session, EngineUnderTest.isMySql() ? "SET ROLE ALL" : "SET ROLE wide");
            run(session, "CREATE DATABASE app1", "CREATE TABLE app1.é (i INT)");
            run(session, "CREATE DATABASE shared", "CREATE PROCEDURE shared.é() DO 1");
        }
        fixture.awaitApplied(follower);
        assertThat(follower.query("SHOW TABLES FROM app1")).hasSize(1);
        assertReplayed("app1");
    }

    @Test
    void replayHasThePrivilegesOfAnAccountThatNoLongerExists() throws Exception {
        if (EngineUnderTest.isMySql()) {
            leader.execute("SET GLOBAL partial_revokes = ON");
            follower.execute("SET GLOBAL partial_revokes = ON");
            run(leader, "GRANT SELECT ON *.* TO tenant", "REVOKE SELECT ON mysql.* FROM tenant");
        } else {
            run(leader, "GRANT SELECT ON other.* TO tenant");
        }
        try (Connection session = connect()) {
            run(session, "CREATE TABLE é LIKE other.t", "CREATE VIEW vé AS SELECT * FROM other.t");
        }
        run(leader, "DROP USER tenant");

        assertReplayed("d");
    }

    @Test
    void replayUsesThePresentPrivilegesIfTheyDidNotFitIntoTheLog() throws Exception {
        Random random = new Random(1);
        for (int i = 0; i < 40; i++) {
            run(leader, "GRANT SELECT ON x" + Long.toHexString(random.nextLong()) + ".* TO tenant");
        }
        run(leader, "CREATE DATABASE third", "GRANT ALL ON third.* TO tenant");
        try (Connection session = connect()) {
            run(session, "CREATE TABLE third.é LIKE d.t");
            run(leader, "REVOKE ALL ON third.* FROM tenant");
            assertReplayed("third");
            runMisread(session, HIDDEN_QUERY);
        }
        assertDenied();
    }

    @Test
    void standInIsKeptWhileItsPrivilegesAreTheAuthors() throws Exception {
        run(leader, "GRANT SELECT ON other.* TO tenant");
        try (Connection session = connect()) {
            run(session, "CREATE TABLE é1 LIKE other.t");
            fixture.awaitApplied(follower);
            var first = follower.query(ACCOUNTS);
            run(session, "CREATE TABLE é2 LIKE other.t");
            fixture.awaitApplied(follower);
            assertThat(follower.query(ACCOUNTS)).hasSize(1).isEqualTo(first);

            run(leader, "REVOKE SELECT ON other.* FROM tenant");
            runMisread(session, HIDDEN_QUERY);
        }
        assertDenied();
    }

    @Test
    void routineHasTheRightsOfItsDefiner() throws Exception {
        try (Connection session = connect()) {
            run(
                    session,
                    "CREATE PROCEDURE p() BEGIN PREPARE s FROM " + Quoting.string(HIDDEN_QUERY)
                            + "; SET sql_mode = NO_BACKSLASH_ESCAPES; EXECUTE s; END");
        }
        run(leader, "CALL d.p()");
        assertDenied();
    }

    @Test
    void administratorsRoutineKeepsItsRights() throws Exception {
        run(leader, "CREATE PROCEDURE d.p() CREATE TABLE other.é (i INT) COMMENT 'it\\'s'");
        try (Connection session = connect()) {
            run(session, "CALL p()");
        }
        fixture.awaitApplied(follower);
        assertThat(follower.queryValue("SELECT COUNT(*) FROM other.é")).isEqualTo("0");
    }

    @Test
    @Tag(Tags.MARIADB)
    void invokerFunctionOfAViewLacksTheAppliersRights() throws Exception {
        try (Connection session = connect()) {
            run(session, """
                    CREATE FUNCTION f() RETURNS INT DETERMINISTIC SQL SECURITY INVOKER BEGIN
                      DECLARE CONTINUE HANDLER FOR SQLEXCEPTION BEGIN END;
                      SET GLOBAL max_connect_errors = 4711;
                      RETURN 1;
                    END""");
            run(session, "CREATE VIEW v AS SELECT LEFT('abc', f()) AS a");
        }
        fixture.awaitApplied(follower);
        assertThat(follower.queryValue("SELECT @@max_connect_errors")).isNotEqualTo("4711");
        assertThat(query(assertReplayed("d"), "SELECT @@max_connect_errors = 4711"))
                .containsExactly(List.of("0"));
    }

    @Test
    void promotionDropsTheStandInsThatACrashHasLeft() throws Exception {
        fixture.awaitApplied(follower);
        follower.execute(
                "SET GLOBAL read_only = 0",
                "CREATE USER shareddb_author@_1 ACCOUNT LOCK",
                "CREATE DEFINER = shareddb_author@_1 PROCEDURE d.shareddb_author_1() DROP TABLE t");
        try (AdminSession session =
                AdminSession.open(follower.process().access().administration())) {
            assertThat(Catalog.of(session).routines("d")).isEmpty();
        }
        assertThat(standIns(follower)).hasSize(2);

        var _ = fixture.promote(follower, 2);

        assertThat(standIns(follower)).isEmpty();
    }

    /** A later statement keeps its locks until the capture continues, so the search for an author must need none. */
    @Test
    void authorsAreFoundDuringChangesOfAccounts() throws Exception {
        run(leader, "GRANT SELECT ON other.* TO tenant");
        AtomicBoolean done = new AtomicBoolean();
        FutureTask<Void> changes = new FutureTask<>(() -> {
            try (Connection session = leader.connectAsClient()) {
                while (!done.get()) {
                    run(session, "CREATE USER b", "GRANT SELECT ON d.t TO b", "FLUSH PRIVILEGES", "DROP USER b");
                    run(session, "CREATE DATABASE b", "DROP DATABASE b");
                }
            }
            return null;
        });
        try (Connection session = connect()) {
            Thread.ofPlatform().start(changes);
            for (int i = 0; i < 30; i++) { // An unknown author could not read the other database.
                run(session, "CREATE TABLE é" + i + " LIKE other.t");
            }
        } finally {
            done.set(true);
        }
        changes.get();
        fixture.awaitApplied(follower);
        assertThat(follower.query("SHOW TABLES FROM d")).hasSize(31);
        assertReplayed("d");
    }

    private Connection connect() throws SQLException {
        Connection session =
                TestConnections.of("127.0.0.1", leader.port(), TENANT).getConnection();
        run(session, "USE d");
        return session;
    }

    /** Makes the leader log {@code sql} with another mode than the one in which it has parsed the text. */
    private static void runMisread(Connection session, String sql) throws SQLException {
        run(session, "PREPARE s FROM " + Quoting.string(sql), "SET sql_mode = NO_BACKSLASH_ESCAPES", "EXECUTE s");
    }

    private void assertDenied() throws Exception {
        await("the applier to stop or to finish", () -> {
            var state = follower.administration().state();
            return state.followError().isPresent()
                    || state.applied().equals(fixture.history.committed().position());
        });
        assertThat(follower.query("SHOW TABLES FROM other")).containsExactly(List.of("t"));
        assertThat(follower.query("SELECT 1 FROM information_schema.tables WHERE table_name = 'm'"))
                .isEmpty();
        assertThat(follower.administration().state().followError().orElseThrow())
                .containsAnyOf("1142", "1044");

        MySqlScratchInstance scratch = restorePoint.load();
        assertThatThrownBy(() -> restorePoint.replayInto(scratch)).hasMessageContaining("denied");
        assertThat(query(scratch, "SHOW TABLES FROM other")).containsExactly(List.of("t"));
        assertThat(query(scratch, "SHOW TABLES FROM d LIKE 'm'")).isEmpty();
    }

    private MySqlScratchInstance assertReplayed(String database) throws Exception {
        MySqlScratchInstance scratch = restorePoint.load();
        restorePoint.replayInto(scratch);
        String tables = "SHOW FULL TABLES FROM " + database;
        assertThat(query(scratch, tables)).isNotEmpty().isEqualTo(leader.query(tables));
        assertThat(query(scratch, ACCOUNTS)).isEmpty();
        return scratch;
    }

    private static List<List<String>> query(MySqlScratchInstance scratch, String sql) throws IOException {
        try (BulkConnection connection = BulkConnection.open(scratch.engine().access())) {
            return connection.rows(sql);
        }
    }

    private static List<Object> standIns(TestEngine engine) throws SQLException {
        List<Object> found = new ArrayList<>(engine.query(ACCOUNTS));
        found.addAll(engine.query(PROCEDURES));
        return found;
    }
}
