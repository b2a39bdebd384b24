package io.shareddb.server.proxy;

import static io.shareddb.server.proxy.ProxyEngine.queryValue;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.shareddb.junit.internal.Poll;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.config.Consistency;
import io.shareddb.proxy.mysql.programs.StoredPrograms;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which state of a session survives the end of its engine connection. Both proxies use one engine. */
@Tag(Tags.BOTH_PRODUCTS)
@Tag(Tags.CI)
class LostStateIT {
    private static final String UPSERT = "INSERT INTO orders (name) VALUES ('a') ON DUPLICATE KEY UPDATE n = n + 1";
    private static final String LONG_VALUE = "LENGTH('" + "x".repeat(1_100_000) + "')";

    @TempDir
    static Path directory;

    @SuppressWarnings("NullAway.Init") // Initialized by startEngine().
    private static ProxyEngine engine;

    private TestProxy leader;
    private TestProxy follower;

    @BeforeAll
    static void startEngine() throws Exception {
        engine = ProxyEngine.started(directory);
        engine.execute(
                "USE test",
                "CREATE TABLE orders (id INT AUTO_INCREMENT PRIMARY KEY, name CHAR(1) UNIQUE, n INT)",
                "CREATE TABLE line (order_id INT)",
                "CREATE TRIGGER link BEFORE INSERT ON line FOR EACH ROW SET NEW.order_id = LAST_INSERT_ID()",
                "CREATE TABLE job (id INT)",
                "CREATE TRIGGER claim BEFORE INSERT ON job FOR EACH ROW DO GET_LOCK('claim', 0)",
                "CREATE TABLE tally (n INT)",
                "CREATE TRIGGER counted BEFORE INSERT ON tally FOR EACH ROW SET NEW.n = FOUND_ROWS()",
                "CREATE VIEW counting AS SELECT FOUND_ROWS() AS n",
                "CREATE FUNCTION bump() RETURNS INT DETERMINISTIC BEGIN UPDATE orders SET n = n + 1; RETURN 1; END",
                "CREATE PROCEDURE dynamic() BEGIN PREPARE p FROM 'DO 1'; EXECUTE p; END",
                "CREATE PROCEDURE total() SELECT FOUND_ROWS()",
                "CREATE VIEW bumping AS SELECT bump() AS id");
    }

    @AfterAll
    static void stopEngine() {
        engine.close();
    }

    @BeforeEach
    void start() throws Exception {
        engine.execute("TRUNCATE test.orders", "INSERT INTO test.orders VALUES (40, 'a', 0)");
        leader = TestProxy.startLeader(engine);
        follower = TestProxy.startFollower(
                leader,
                engine,
                TestProxy.config().toBuilder().consistency(Consistency.EVENTUAL).build());
        leader.cluster.usePrograms(
                new StoredPrograms(() -> Optional.of(engine.administration()), (session, seq) -> true));
    }

    @AfterEach
    void stop() {
        follower.close();
        leader.close();
        TestProxy.eventually(() -> engine.clientCount() == 0);
    }

    @Test
    @ExpectedLog("stored programs cannot be read")
    void routineDoesNotRunBeforeItsDefinitionIsKnown() throws Exception {
        AtomicBoolean applied = new AtomicBoolean();
        try (Connection connection = follower.connect()) {
            run(connection, "SELECT id FROM orders FOR UPDATE", "SELECT id FROM orders WHERE id = 0");
            leader.cluster.usePrograms(programsReadableWhen(applied));
            follower.cluster.usePrograms(new StoredPrograms(Optional::empty, (session, seq) -> true));
            assertThatThrownBy(() -> run(connection, "CALL total()"))
                    .hasMessageContaining("cannot check the tables and programs");

            applied.set(true);
            assertThatThrownBy(() -> run(connection, "CALL total()")).hasMessageContaining("refuses FOUND_ROWS");
            run(connection, "SELECT id FROM orders WHERE id = 0 FOR UPDATE");
            assertThat(queryValue(connection, "CALL total()")).isEqualTo("0");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lockOfATriggerThatRanBeforeItsDefinitionWasKnownIsReportedAsLost(boolean forwarded) throws Exception {
        AtomicBoolean applied = new AtomicBoolean();
        StoredPrograms programs = programsReadableWhen(applied);
        leader.cluster.usePrograms(programs);
        assertThat(programs.refresh().get()).as("the scan ends in time").isFalse();
        TestProxy entry = forwarded ? follower : leader;
        try (Connection locking = entry.connect();
                Connection idle = entry.connect();
                Connection plain = entry.connect()) {
            run(locking, "INSERT INTO job VALUES (1)");
            run(idle, "INSERT INTO job VALUES (2)");
            run(plain, UPSERT, "SELECT REPLACE(id, 1, 2) FROM job FOR UPDATE");
            applied.set(true);
            TestProxy.eventually(() -> !programs.isStale());
            run(locking, UPSERT);
            assertThatThrownBy(() -> run(plain, "SELECT missing FROM orders")).hasMessageContaining("missing");
            run(plain, UPSERT);
            changeLeader();

            assertThatThrownBy(() -> run(locking, UPSERT)).hasMessageContaining("lost state (routine)");
            assertThatThrownBy(() -> run(idle, UPSERT)).hasMessageContaining("lost state (routine)");
            run(plain, UPSERT);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO tally VALUES (%s)",
                "SELECT n, %s FROM counting",
                "DO %s; CALL total()",
                "UPDATE orders SET n = %s + found_rows()"
            })
    void longStatementThatReadsTheCountOfALocalReadIsRefused(String template) throws Exception {
        try (Connection connection = connectWithKnownPrograms("&allowMultiQueries=true")) {
            run(connection, "SELECT id FROM orders", "UPDATE orders SET n = " + LONG_VALUE);

            assertThatThrownBy(() -> run(connection, template.formatted(LONG_VALUE)))
                    .hasMessageContaining("refuses FOUND_ROWS");
            run(connection, "SELECT id FROM orders FOR UPDATE", template.formatted(LONG_VALUE));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"INSERT INTO tally VALUES (%s)", "UPDATE orders SET n = %s + FOUND_ROWS()"})
    void longPreparedStatementIsCheckedAtEachExecution(String template) throws Exception {
        try (Connection connection = connectWithKnownPrograms("&useServerPrepStmts=true");
                PreparedStatement unrelated = connection.prepareStatement("UPDATE orders SET n = " + LONG_VALUE);
                PreparedStatement counting = connection.prepareStatement(template.formatted(LONG_VALUE))) {
            unrelated.execute();

            assertThatThrownBy(counting::execute).hasMessageContaining("refuses FOUND_ROWS");
            run(connection, "SELECT id FROM orders");
            counting.execute();
        }
    }

    private Connection connectWithKnownPrograms(String options) throws SQLException {
        StoredPrograms programs = programsReadableWhen(new AtomicBoolean(true));
        follower.cluster.usePrograms(programs);
        var _ = programs.refresh();
        TestProxy.eventually(() -> !programs.isStale());
        // By default, the driver would replace the counts with a query before each write.
        return follower.connect("&useLocalSessionState=true" + options);
    }

    @Test
    void longQueryMayReadItsOwnCounts() throws Exception {
        try (Connection connection = connectWithKnownPrograms("&allowMultiQueries=true")) {
            String query = "SELECT id FROM orders WHERE name <> '" + "x".repeat(1_100_000) + "'";
            run(connection, query + "; UPDATE orders SET n = 10 * FOUND_ROWS() + ROW_COUNT()");

            assertThat(queryValue(connection, "SELECT n FROM orders")).isEqualTo("9");
        }
    }

    @Test
    @Tag(Tags.MARIADB)
    void lockOfATriggerThatAnalyzeRanIsReportedAsLost() throws Exception {
        try (Connection connection = leader.connect()) {
            run(connection, "ANALYZE INSERT INTO job VALUES (1)");
            changeLeader();

            assertThatThrownBy(() -> run(connection, UPSERT)).hasMessageContaining("lost state (routine)");
        }
    }

    private static StoredPrograms programsReadableWhen(AtomicBoolean applied) {
        return new StoredPrograms(() -> Optional.of(engine.administration()), (session, seq) -> {
            Poll.until("the definitions may be read", Duration.ofMinutes(1), applied::get);
            return true;
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void switchoverHandsOverTheValuesThatOnlyTheEngineKnows(boolean forwarded) throws Exception {
        TestProxy entry = forwarded ? follower : leader;
        try (Connection inserting = entry.connect();
                Connection setting = entry.connect();
                Connection unlocking = entry.connect()) {
            run(inserting, "INSERT INTO orders (n) VALUES (LENGTH('" + "x".repeat(1_100_000) + "'))", UPSERT);
            run(setting, UPSERT, "SET group_concat_max_len = 70 + 7");
            run(unlocking, "DO GET_LOCK('job', 9)", "DO RELEASE_LOCK('job')");

            switchOver(2);

            assertThat(queryValue(inserting, "SELECT LAST_INSERT_ID()")).isEqualTo("41");
            assertThat(queryValue(setting, "SELECT @@group_concat_max_len")).isEqualTo("77");
            assertThat(queryValue(unlocking, "SELECT 1")).isEqualTo("1");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void switchoversKeepUserVariablesWithTheirTypes(boolean forwarded) throws Exception {
        List<String> values = List.of(
                "-5",
                "CAST(5 AS UNSIGNED)",
                "~0",
                "1.50",
                "CAST(5 AS DECIMAL)",
                "-1e300 / 3",
                "NULL",
                "NULL + 1.0",
                "CAST(NULL AS SIGNED)",
                "''",
                "X'275C'",
                "_latin1 X'E9' COLLATE latin1_bin",
                "X'00FF'",
                "CONVERT('a' USING utf16)",
                "@@sql_mode",
                "REPEAT('x', 3500)");
        try (Connection connection = (forwarded ? follower : leader).connect()) {
            List<String> described = new ArrayList<>();
            for (String value : values) {
                run(connection, "SET @V" + described.size() + " = " + value);
                described.add(describe(connection, "@v" + described.size()));
            }
            run(connection, UPSERT, "SELECT 1 INTO @n");
            switchOver(2);
            run(connection, "DO @n := @n + 1");
            switchOver(3);

            for (int i = 0; i < values.size(); i++) {
                assertThat(describe(connection, "@v" + i)).as(values.get(i)).isEqualTo(described.get(i));
            }
            assertThat(queryValue(connection, "SELECT @n")).isEqualTo("2");
            changeLeader(4); // A crash must not bring back the values of the last switchover.
            assertThatThrownBy(() -> run(connection, "SELECT @n")).hasMessageContaining("lost state (user_variable)");
        }
    }

    @Test
    void switchoverKeepsTheTrackedVariablesOfADriver() throws Exception {
        try (Connection connection = follower.connect()) {
            run(connection, "SET session_track_system_variables = 'time_zone'", "INSERT INTO orders VALUES ()");
            switchOver(2);

            run(connection, "INSERT INTO orders VALUES ()");
        }
    }

    @Test
    void switchoverKeepsASessionThatFiredATriggerOfAnotherDatabase() throws Exception {
        try (Connection connection = connectWithKnownPrograms("")) {
            String insert = "INSERT INTO " + queryValue(connection, "SELECT DATABASE()") + ".audited VALUES (1)";
            run(
                    connection,
                    "CREATE TABLE audited (n INT)",
                    "CREATE TRIGGER audit AFTER INSERT ON audited FOR EACH ROW DO 1");
            run(connection, "USE information_schema", insert);
            switchOver(2);

            run(connection, insert);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DO GET_LOCK('page', 0)                       | DO RELEASE_LOCK('page')
            SET TRANSACTION ISOLATION LEVEL SERIALIZABLE | BEGIN; INSERT INTO orders VALUES (); COMMIT
            """)
    void switchoverLetsASessionEndItsRecentState(String begin, String end) throws Exception {
        try (Connection connection = follower.connect()) {
            run(connection, begin);
            leader.cluster.beginSwitchover();
            assertThat(leader.proxy.unfinishedWork().toCompletableFuture().join())
                    .hasSize(1);
            run(connection, end.split("; ", -1));
            switchOver(2);

            run(connection, "INSERT INTO orders VALUES ()");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void switchoverLetsAClientAskForItsFoundRows(boolean onSuccessor) throws Exception {
        try (Connection connection = (onSuccessor ? follower : leader).connect()) {
            run(connection, "SELECT SQL_CALC_FOUND_ROWS * FROM (SELECT 1 UNION SELECT 2) pages LIMIT 1");
            leader.cluster.beginSwitchover();
            follower.cluster.becomeLeader(2);

            assertThat(queryValue(connection, "SELECT FOUND_ROWS()")).isEqualTo("2");
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void switchoverAdmitsTheSecondConnectionOfAnOpenTransaction(boolean forwarded, boolean transactional)
            throws Exception {
        TestProxy entry = forwarded ? follower : leader;
        try (Connection outer = entry.connect()) {
            run(outer, "BEGIN", "INSERT INTO orders VALUES ()");
            leader.cluster.beginSwitchover();
            FutureTask<String> nested = new FutureTask<>(() -> {
                try (Connection inner = entry.connect()) {
                    String insert = "INSERT INTO orders VALUES ()";
                    run(inner, (transactional ? "BEGIN;" + insert + ";COMMIT" : insert).split(";", -1));
                    return ProxyEngine.queryValue(inner, "SELECT LAST_INSERT_ID()");
                }
            });
            new Thread(nested).start();

            TestProxy.eventually(() -> {
                leader.proxy
                        .admitStatements(transactional)
                        .toCompletableFuture()
                        .join();
                return nested.isDone();
            });

            assertThat(nested.get()).isEqualTo("42");
            run(outer, "COMMIT");
            switchOver(2);
        }
    }

    @Test
    void mistypedAssignmentLeavesNoStateToLose() throws Exception {
        try (Connection connection = follower.connect()) {
            assertThatThrownBy(() -> run(connection, "SET @a = (1")).hasMessageContaining("syntax");
            switchOver(2);

            assertThat(queryValue(connection, "SELECT 1")).isEqualTo("1");
        }
    }

    @Test
    @Tag(Tags.MARIADB)
    void switchoverKeepsTheOutputOfAFunction() throws Exception {
        try (Connection connection = follower.connect()) {
            run(connection, "CREATE FUNCTION output(OUT n INT) RETURNS INT BEGIN SET n = 7; RETURN 1; END");
            run(connection, "SET @result = output(@n)");
            switchOver(2);

            assertThat(queryValue(connection, "SELECT @n")).isEqualTo("7");
        }
    }

    private static String describe(Connection connection, String variable) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT %1$s, COLLATION(%1$s)".formatted(variable))) {
            assertThat(row.next()).isTrue();
            return row.getMetaData().getColumnTypeName(1) + " " + row.getString(2) + " " + row.getString(1);
        }
    }

    @Test
    void switchoverThatRefusesADeferredBeginKeepsTheInsertId() throws Exception {
        try (Connection connection = follower.connect()) {
            run(connection, "BEGIN", "INSERT INTO orders VALUES ()", "COMMIT", "BEGIN");
            FutureTask<String> same = new FutureTask<>(
                    () -> ProxyEngine.queryValue(connection, "SELECT MAX(id) = LAST_INSERT_ID() FROM orders"));
            leader.cluster.beginSwitchover();
            new Thread(same).start();
            TestProxy.eventually(() -> leader.proxy.metrics().waitingForLeader.sum() > 0);
            switchOver(2);

            assertThat(same.get()).isEqualTo("1");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET @a = REPEAT('x', 5000)", "SET @a = 1, @`b c` = 2", "GET DIAGNOSTICS @b = NUMBER"})
    void switchoverEndsASessionWhoseUserVariablesCannotMove(String sql) throws Exception {
        try (Connection connection = follower.connect()) {
            run(connection, "SET @a = 0", sql);
            switchOver(2);

            assertThatThrownBy(() -> run(connection, "SELECT @a")).hasMessageContaining("lost state");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void switchoverKeepsTheWarningsOfTheLastStatement(boolean forwarded) throws Exception {
        try (Connection connection = (forwarded ? follower : leader).connect();
                Statement statement = connection.createStatement()) {
            statement.execute("SET @a = 1");
            statement.execute("INSERT IGNORE INTO orders (id) VALUES " + "(40), ".repeat(59) + "(40)");
            FutureTask<List<String>> codes = new FutureTask<>(() -> warningCodes(statement));
            leader.cluster.beginSwitchover();
            new Thread(codes).start(); // The query is held, or arrives after the handover.
            switchOver(2);

            assertThat(codes.get()).hasSize(60).containsOnly("1062");
            statement.execute("DO (SELECT 1 FROM orders LIMIT 1)");
            assertThat(warningCodes(statement)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"SELECT LAST_INSERT_ID()", "SELECT @@identity", "INSERT INTO line VALUES (0)", "CALL dynamic()"})
    void insertIdStaysLostUntilTheEngineHasANewOne(String use) throws Exception {
        try (Connection stale = follower.connect();
                Connection renewed = follower.connect()) {
            run(stale, "INSERT INTO orders VALUES ()");
            run(renewed, "INSERT INTO orders VALUES ()");
            changeLeader();

            run(stale, UPSERT, "INSERT INTO orders (id) VALUES (7)");
            assertThatThrownBy(() -> run(stale, use)).hasMessageContaining("lost state (insert_id)");
            run(renewed, "INSERT INTO orders VALUES ()", use);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT LASTVAL(a)", "INSERT INTO u (id) VALUES (LASTVAL(b))"})
    @Tag(Tags.MARIADB)
    void eachSequenceValueStaysLostUntilItsSequenceIsUsed(String use) throws Exception {
        engine.execute(
                "USE test",
                "CREATE OR REPLACE SEQUENCE a",
                "CREATE OR REPLACE SEQUENCE b",
                "CREATE OR REPLACE TABLE u (id INT DEFAULT NEXTVAL(a), parent INT DEFAULT LASTVAL(a))");
        try (Connection connection = follower.connect()) {
            run(connection, "INSERT INTO u VALUES ()");
            changeLeader();

            run(connection, "DO NEXTVAL(b)");
            assertThat(queryValue(connection, "SELECT LASTVAL(b)")).isEqualTo("1");
            assertThatThrownBy(() -> run(connection, use)).hasMessageContaining("sequence_value");
        }
    }

    @ParameterizedTest
    @Tag(Tags.MARIADB)
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        DO 1                                                         | BEGIN; COMMIT; SET TRANSACTION READ ONLY
        SET lock_wait_timeout = 7; SIGNAL SQLSTATE '45000'           | CALL p()
        SET ROLE NONE; SIGNAL SQLSTATE '45000'                       | CALL p()
        CREATE TEMPORARY TABLE r SELECT 1; DO no_f(1); DROP TABLE r  | CALL p()
        DO 1                                                         | BEGIN NOT ATOMIC SET @a = 1; DO missing(); END
        DO 1                                                         | IF 1 THEN SET @a = 1; EXECUTE IMMEDIATE 1; END IF
        DO 1                                                         | CREATE PROCEDURE q() DO 1; SET @a = 1
        """)
    void stateThatTheEngineDoesNotAnnounceIsReportedAsLost(String body, String sql) throws Exception {
        engine.execute("CREATE OR REPLACE PROCEDURE test.p() BEGIN " + body + "; END");
        try (Connection connection = follower.connect("&allowMultiQueries=true")) {
            var _ = catchThrowable(() -> run(connection, sql));
            changeLeader();

            assertThatThrownBy(() -> run(connection, UPSERT)).hasMessageContaining("lost state");
        }
    }

    @Test
    void pingFailsOnceTheSessionCannotContinue() throws Exception {
        try (Connection connection = follower.connect()) {
            run(connection, "SET @a = 1");
            changeLeader();

            TestProxy.eventually(() -> !connection.isValid(10));
        }
    }

    @Test
    void mistypedRollbackDoesNotHideTheLoss() throws Exception {
        try (Connection connection = follower.connect()) {
            run(connection, "BEGIN", UPSERT);
            changeLeader();

            assertThatThrownBy(() -> run(connection, "ROLLBACK point")).hasMessageContaining("was rolled back");
        }
    }

    @Test
    void killEndsAStatementThatHasNotReachedAnEngine() throws Exception {
        try (Connection waiting = follower.connect();
                Connection killer = follower.connect()) {
            String id = queryValue(waiting, "SELECT CONNECTION_ID()");
            follower.cluster.loseLeader(true);
            FutureTask<Throwable> failure = new FutureTask<>(() -> catchThrowable(() -> run(waiting, UPSERT)));
            new Thread(failure).start();
            TestProxy.eventually(() -> follower.proxy.metrics().waitingForLeader.sum() == 1);
            run(killer, "KILL QUERY " + id);

            assertThat(failure.get(30, TimeUnit.SECONDS)).hasMessageContaining("interrupted");
        }
    }

    @Test
    void failoverBeforeTheReadOfAComputedSettingEndsTheSession() throws Exception {
        try (Connection connection = follower.connect()) {
            run(connection, UPSERT, "SET group_concat_max_len = 70 + 7");
            changeLeader();

            assertThatThrownBy(() -> run(connection, UPSERT)).hasMessageContaining("lost state (setting)");
        }
    }

    @Test
    void sqlStatementCannotReadTheCountOfAnInternalCommand() throws Exception {
        try (Connection connection = leader.connect()) {
            run(connection, "PREPARE p FROM 'SELECT ROW_COUNT()'", "BEGIN", UPSERT);
            assertThat(queryValue(connection, "EXECUTE p")).isEqualTo("2");
            assertThatThrownBy(() -> run(connection, "SELECT missing")).hasMessageContaining("missing");

            assertThatThrownBy(() -> run(connection, "EXECUTE p")).hasMessageContaining("refuses ROW_COUNT");
        }
    }

    @Test
    void commandWithoutAResponseDoesNotConsumeTheRollback() throws Exception {
        try (RawClient client = RawClient.connect(follower.port(), Capabilities.NONE, Map.of())) {
            client.query("BEGIN");
            client.query(UPSERT);
            client.request(CommandCode.STMT_PREPARE, "DO ?");
            changeLeader();

            client.request(CommandCode.STMT_SEND_LONG_DATA, "\1\0\0\0\0\0" + "x".repeat(1_100_000));
            assertThat(ErrPacket.read(client.query(UPSERT).get(0).buffer()).number())
                    .isEqualTo(1213);
        }
    }

    @ParameterizedTest
    @CsvSource({"orders, 40", "bumping, 08007"})
    void interruptedReadIsRepeatedOnlyIfTheEngineFindsNoWriteInIt(String table, String expected) throws Exception {
        try (Connection connection = follower.connect();
                Connection blocker = engine.connectAsOperator()) {
            FutureTask<String> answer = new FutureTask<>(() -> {
                try {
                    return queryValue(connection, "SELECT id, @unset FROM " + table);
                } catch (SQLException e) {
                    return e.getSQLState();
                }
            });
            try (PausableTcpRelay relay = new PausableTcpRelay(leader.cluster.clusterPort())) {
                follower.cluster.becomeFollower(1, FakeCluster.B, leader, relay.port());
                run(blocker, "LOCK TABLES test.orders WRITE");
                new Thread(answer).start();
                TestProxy.eventually(() -> engine.queryValue(
                                "SELECT COUNT(*) FROM information_schema.processlist WHERE info LIKE 'SELECT id%'")
                        .equals("1"));
            }
            TestProxy.eventually(() -> follower.proxy.metrics().count(ProxyCounter.RETRIED_STATEMENTS) == 1);
            follower.cluster.becomeFollower(1, FakeCluster.B, leader);
            run(blocker, "UNLOCK TABLES");

            assertThat(answer.get(30, TimeUnit.SECONDS)).isEqualTo(expected);
        }
    }

    private static List<String> warningCodes(Statement statement) throws SQLException {
        List<String> codes = new ArrayList<>();
        try (ResultSet warnings = statement.executeQuery("SHOW WARNINGS")) {
            while (warnings.next()) {
                codes.add(warnings.getString("Code"));
            }
        }
        return codes;
    }

    private void switchOver(int epoch) {
        leader.cluster.beginSwitchover();
        TestProxy.eventually(
                () -> leader.proxy.unfinishedWork().toCompletableFuture().join().isEmpty());
        follower.cluster.peersReachable = true;
        follower.cluster.becomeFollower(epoch, FakeCluster.A, leader); // The news overtakes the handover.
        changeLeader(epoch);
    }

    private void changeLeader() {
        changeLeader(2);
    }

    private void changeLeader(int epoch) {
        leader.cluster.loseLeader(true);
        TestProxy.eventually(() -> leader.proxy.sessionCount() == leader.proxy.clientCount());
        leader.cluster.becomeLeader(epoch);
    }

    private static void run(Connection connection, String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }
}
