package io.shareddb.proxy.postgresql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.engine.postgresql.wire.StartupPacket;
import io.shareddb.engine.postgresql.wire.TransactionStatus;
import io.shareddb.proxy.WireProtocol;
import io.shareddb.proxy.endpoint.Pump;
import io.shareddb.proxy.postgresql.auth.Login;
import io.shareddb.proxy.postgresql.link.Link;
import io.shareddb.proxy.postgresql.node.Connector;
import io.shareddb.proxy.postgresql.node.ProxyNode;
import io.shareddb.proxy.postgresql.sql.Classifier;
import io.shareddb.proxy.postgresql.sql.SqlStatement;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the section "Commits" of DESIGN.md: no client sees a commit that may lack its quorum. */
class CommitGuardTest {
    private static final int PROCESS_ID = Integer.MAX_VALUE; // No real process has this ID.
    private static final String INSERT = "INSERT INTO t VALUES (1)";
    private static final String SELECT = "SELECT * FROM t";
    private static final String CALL = "CALL p()";
    private static final String SIGNAL = "SELECT pg_cancel_backend(1)";

    private final EmbeddedChannel client = new EmbeddedChannel();
    private final EmbeddedChannel engine = new EmbeddedChannel();
    private final Link link = new Link(engine);
    private final PostgresHost host = new PostgresHost();
    private final ProxyNode node = ProxyNode.create(
            () -> {
                throw new UnsupportedOperationException();
            },
            new WireProtocol.LoginPolicy(user -> true, false, "", () -> true, List::of),
            host,
            new ProxyMetrics(List.of()),
            client.eventLoop());
    private final Session session = new Session(
            node,
            new Principal(Login.of(Map.of("user", "app")), Principal.Origin.CLIENT, new InetSocketAddress(0), 0, ""),
            1,
            new Link(client),
            new Pump(client.eventLoop(), () -> {}));
    private final Queue<Runnable> afterSignals = new ArrayDeque<>();
    private final CompletableFuture<Boolean> processExit = new CompletableFuture<>();
    private Backend backend = connect(Backend.Kind.PRIMARY);

    @BeforeEach
    void freezeTime() {
        client.freezeTime();
    }

    @AfterEach
    void close() {
        link.close();
        engine.finishAndReleaseAll();
        client.finishAndReleaseAll();
        node.close();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # backend, status, statements of one batch, may commit, outcome in doubt if the answer is lost
            PRIMARY, IDLE,           TRUNCATE t,                  true,  true
            PRIMARY, IDLE,           SELECT * FROM t,             false, true
            PRIMARY, IDLE,           SELECT nextval('s'),         true,  true
            PRIMARY, IDLE,           BEGIN; TRUNCATE t; TABLE t,  false, false
            PRIMARY, IDLE,           BEGIN; TRUNCATE t; ROLLBACK, false, false
            PRIMARY, IDLE,           BEGIN; COMMIT; BEGIN,        true,  true
            PRIMARY, IN_TRANSACTION, TRUNCATE t; TABLE t,         false, false
            PRIMARY, IN_TRANSACTION, CALL p(),                    false, false
            PRIMARY, IN_TRANSACTION, COMMIT,                      true,  true
            PRIMARY, IN_TRANSACTION, COMMIT AND CHAIN,            true,  true
            PRIMARY, FAILED,         ROLLBACK; TRUNCATE t,        true,  true
            PRIMARY, FAILED,         ROLLBACK TO a; TRUNCATE t,   false, false
            PEER,    IN_TRANSACTION, COMMIT,                      true,  true
            PEER,    IDLE,           SELECT * FROM t,             false, true
            STANDBY, IN_TRANSACTION, COMMIT; TABLE t,             false, false
            """)
    void batchMayCommitExplicitlyOrOutsideABlock(
            Backend.Kind kind, TransactionStatus status, String batch, boolean commits, boolean inDoubt) {
        backend = connect(kind);
        session.state().onReady(status);
        CommitGuard guard = execute(batch.split(";", -1));
        assertThat(guard.mayCommit()).isEqualTo(commits);
        assertThat(guard.mayCommit() || guard.mayCommitUnseen()).isEqualTo(inDoubt);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            RELIABLE,     INSERT INTO t VALUES (1),  true
            RELIABLE,     BEGIN; TRUNCATE t; COMMIT, true
            RELIABLE,     CALL p(),                  false
            RELIABLE,     DO 'BEGIN END',            false
            RELIABLE,     BEGIN; CALL p(),           true
            UNCHECKED,    INSERT INTO t VALUES (1),  false
            UNRELIABLE,   INSERT INTO t VALUES (1),  false
            UNRELIABLE,   BEGIN; CALL p(),           true
            UNRELIABLE,   SELECT * FROM t,           true
            ASYNCHRONOUS, SELECT * FROM t,           false
            ASYNCHRONOUS, BEGIN; SELECT * FROM t,    true
            """)
    void answerIsHeldOnlyIfTheEngineMayNotHaveWaited(Backend.Commits commits, String batch, boolean admitted) {
        backend.commits(commits);
        assertThat(admitsAnswer(execute(batch.split(";", -1)))).isEqualTo(admitted);
        assertThat(host.confirmations).hasSize(admitted ? 0 : 1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            true  | SELECT set_config($1, $2, true)
            true  | BEGIN; SELECT set_config($1, $2, true); TRUNCATE t
            false | SELECT set_config($1, $2, true); TRUNCATE t
            false | BEGIN; SELECT set_config($1, $2, true); TRUNCATE t; COMMIT
            """)
    void commitAfterAnUncheckedAssignmentToAComputedNameIsAHazard(boolean safe, String batch) {
        execute(batch.split(";", -1));
        assertThat(node.hazards().isSafe()).isEqualTo(safe);
    }

    @Test
    void commitIsHeldIfAnEarlierBatchOfItsTransactionRanAProcedure() {
        execute("BEGIN", CALL).onAnswered();
        session.state().onReady(TransactionStatus.IN_TRANSACTION);
        assertThat(admitsAnswer(execute("COMMIT"))).isFalse();
    }

    @ParameterizedTest // A procedure can commit and then fail, so an error reveals an outcome too.
    @ValueSource(
            bytes = {BackendMessages.COMMAND_COMPLETE, BackendMessages.ERROR_RESPONSE, BackendMessages.READY_FOR_QUERY})
    void outcomeWaitsForOneConfirmation(byte type) {
        CommitGuard guard = execute(CALL);
        assertThat(guard.admits(BackendMessages.DATA_ROW)).isTrue();
        assertThat(guard.admits(type)).isFalse();
        assertThat(guard.admits(type)).isFalse();
        assertThat(host.confirmations).hasSize(1);

        confirmAll();
        assertThat(guard.admits(type)).isTrue();
        assertThat(link.isOpen()).isTrue();
        assertThat(node.metrics().count(ProxyCounter.HELD_COMMITS)).isOne();
    }

    @Test
    void confirmationDoesNotCoverAnAnswerThatArrivedAfterItBegan() {
        CommitGuard guard = execute(CALL, CALL);
        assertThat(admitsAnswer(guard)).isFalse();
        receiveAnswer();
        confirmAll();
        assertThat(admitsAnswer(guard)).isTrue();

        assertThat(link.poll()).isNotNull();
        assertThat(admitsAnswer(guard)).isFalse();
        confirmAll();
        assertThat(admitsAnswer(guard)).isTrue();
    }

    @Test
    void refusedConfirmationDropsTheAnswer() {
        assertThat(admitsAnswer(execute(CALL))).isFalse();
        host.confirmations.remove().complete(false);
        assertAnswerDropped();
    }

    @Test
    void failedConfirmationDropsTheAnswer() {
        assertThat(admitsAnswer(execute(CALL))).isFalse();
        host.confirmations.remove().completeExceptionally(new EngineException("the engine has shut down"));
        assertAnswerDropped();
    }

    @Test
    void overdueConfirmationDropsTheAnswer() {
        assertThat(admitsAnswer(execute(CALL))).isFalse();
        client.advanceTimeBy(59, TimeUnit.SECONDS);
        client.runPendingTasks();
        assertThat(link.isOpen()).isTrue();
        client.advanceTimeBy(1, TimeUnit.SECONDS);
        assertAnswerDropped();
    }

    @ParameterizedTest
    @CsvSource({"1, false, true", "2, true, true", "1, true, false"})
    void answerOfAFormerLeadershipOrAStoppedEngineIsDropped(long epoch, boolean writable, boolean engineRunning) {
        CommitGuard guard = execute(CALL);
        host.epoch = epoch;
        host.writable = writable;
        host.engineRunning = engineRunning;
        assertThat(admitsAnswer(guard)).isFalse();
        confirmAll();
        assertAnswerDropped();
    }

    @Test
    void decodedChangesWaitForTheQuorum() { // ADR 21
        CommitGuard guard = execute("BEGIN", "SELECT * FROM pg_logical_slot_peek_changes('s', NULL, NULL)", SELECT);
        assertThat(guard.admits(BackendMessages.DATA_ROW)).isFalse();
        confirmAll();
        assertThat(guard.admits(BackendMessages.DATA_ROW)).isTrue();
    }

    @Test
    void hazardOfAnotherSessionHoldsRows() {
        node.hazards().openUntil(new CompletableFuture<>());
        CommitGuard guard = execute(SELECT);
        assertThat(guard.admits(BackendMessages.DATA_ROW)).isFalse();
        confirmAll();
        assertThat(guard.admits(BackendMessages.DATA_ROW)).isTrue();
    }

    @Test
    void hazardOfAnotherSessionHoldsNotifications() {
        receiveAnswer();
        assertThat(CommitGuard.admitsNotification(session, backend)).isTrue();
        node.hazards().openUntil(new CompletableFuture<>());
        assertThat(CommitGuard.admitsNotification(session, backend)).isFalse();
        confirmAll();
        assertThat(CommitGuard.admitsNotification(session, backend)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"PEER", "STANDBY"})
    void followerOpensNoHazardAndHoldsNoAnswer(Backend.Kind kind) {
        backend = connect(kind);
        CommitGuard guard = execute(CALL, SIGNAL);
        assertThat(guard.wasInterrupted()).isFalse();
        guard.onInterrupt();
        assertThat(guard.wasInterrupted()).isTrue();
        assertThat(node.hazards().isSafe()).isTrue();
        assertThat(admitsAnswer(guard)).isTrue();
    }

    @Test
    void interruptIsAHazardUntilAConfirmationThatBeganAfterTheAnswer() {
        CommitGuard guard = execute(INSERT);
        guard.onInterrupt();
        assertThat(admitsAnswer(guard)).isFalse();
        guard.onAnswered();
        host.confirmations.remove().complete(true);
        assertThat(node.hazards().isSafe()).isFalse();
        assertThat(becomesSafe()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            RELIABLE   | SELECT pg_terminate_backend(1)
            RELIABLE   | SELECT set_config('synchronous_commit', 'off', true)
            RELIABLE   | DO $$ BEGIN SET client_min_messages = error; COMMIT; END $$
            UNRELIABLE | CALL p()
            """)
    void hazardOfAStatementOutlastsItsAnswer(Backend.Commits commits, String sql) {
        backend.commits(commits);
        CommitGuard guard = execute(sql);
        assertThat(becomesSafe()).isFalse();
        guard.onAnswered();
        confirmAll();
        assertThat(node.hazards().isSafe()).isFalse();
        assertThat(becomesSafe()).isTrue();
    }

    @Test
    void commitOfATransactionThatTurnedTheWaitOffIsAHazard() {
        execute("BEGIN", "SELECT set_config('synchronous_commit', 'off', true)").onAnswered();
        session.state().onReady(TransactionStatus.IN_TRANSACTION);
        assertThat(becomesSafe()).isTrue();
        execute("COMMIT");
        assertThat(becomesSafe()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({INSERT + ", true", SIGNAL + ", false"})
    void hazardOfALostBackendLastsUntilItsProcessExits(String sql, boolean interrupted) {
        CommitGuard guard = execute(sql);
        if (interrupted) {
            guard.onInterrupt();
        }
        guard.onAbandoned();
        assertThat(becomesSafe()).isFalse();
        processExit.complete(true);
        assertThat(becomesSafe()).isTrue();
    }

    @Test
    void hazardOfALostBackendEndsIfItsProcessNoLongerExists() {
        CommitGuard guard = new CommitGuard(session, backend);
        guard.onInterrupt();
        guard.onAbandoned();
        assertThat(becomesSafe()).isTrue();
    }

    @ParameterizedTest // An abandoned wait is reported at the level WARNING.
    @CsvSource({"debug5, RELIABLE", "notice, RELIABLE", "warning, RELIABLE", "error, UNRELIABLE"})
    void sessionIsReliableIfItReceivesWarnings(String clientMinMessages, Backend.Commits expected) {
        checkSettings(BackendMessages.dataRow(Unpooled.buffer(), List.of(clientMinMessages, "on")));
        assertThat(backend.commits()).isEqualTo(expected);
    }

    @Test
    void sessionCountsAsAsynchronousIfItsCheckFails() {
        checkSettings(ErrorResponse.error("57014", "canceling statement").write(Unpooled.buffer()));
        assertThat(backend.commits()).isEqualTo(Backend.Commits.ASYNCHRONOUS);
    }

    private Backend connect(Backend.Kind kind) {
        var connection = new Connector.Connected(link, new StartupPacket.CancelRequest(PROCESS_ID, 0), new HashMap<>());
        Backend opened = new Backend(kind, host.role(), Optional.empty(), connection);
        opened.commits(Backend.Commits.RELIABLE);
        return opened;
    }

    /** Starts an attempt with the statements, and receives its first answer. */
    private CommitGuard execute(String... statements) {
        CommitGuard guard = new CommitGuard(session, backend, afterSignals::add, processId -> {
            assertThat(processId).isEqualTo(PROCESS_ID);
            return processExit;
        });
        for (String sql : statements) {
            byte[] bytes = sql.getBytes(StandardCharsets.UTF_8);
            SqlStatement statement = Classifier.classify(bytes, 0, bytes.length, Classifier.Syntax.STANDARD);
            guard.onExecute(session.state().onStatement(statement, statement.effects()));
        }
        receiveAnswer();
        return guard;
    }

    /** Receives one message. The guard depends only on its position in the input. */
    private void receiveAnswer() {
        engine.writeInbound(BackendMessages.commandComplete(Unpooled.buffer(), "CALL"));
    }

    private static boolean admitsAnswer(CommitGuard guard) {
        return guard.admits(BackendMessages.COMMAND_COMPLETE);
    }

    private void confirmAll() {
        while (!host.confirmations.isEmpty()) {
            host.confirmations.remove().complete(true);
        }
        client.runPendingTasks();
    }

    /** Ends the delays for signals, confirms all commits, and returns whether no hazard remains. */
    private boolean becomesSafe() {
        while (!afterSignals.isEmpty()) {
            afterSignals.remove().run();
        }
        confirmAll();
        return node.hazards().isSafe();
    }

    private void assertAnswerDropped() {
        client.runPendingTasks();
        assertThat(link.isClosed()).isTrue();
        assertThat(link.peek()).isNull();
    }

    /** Answers the check with {@code response}, which this method owns. */
    private void checkSettings(ByteBuf response) {
        backend.commits(Backend.Commits.UNCHECKED);
        CommitGuard.checkSettings(backend);
        engine.writeInbound(TransactionStatus.IDLE.write(response));
        for (var frame = link.poll(); frame != null; frame = link.poll()) {
            backend.onInternalResponse(frame);
        }
    }
}
