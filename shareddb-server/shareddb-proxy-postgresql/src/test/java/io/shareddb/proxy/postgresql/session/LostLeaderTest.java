package io.shareddb.proxy.postgresql.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.shareddb.engine.history.outcome.EpochGeneration;
import io.shareddb.engine.postgresql.wal.Timeline;
import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.engine.postgresql.wire.Fields;
import io.shareddb.engine.postgresql.wire.FrontendMessages;
import io.shareddb.engine.postgresql.wire.Message;
import io.shareddb.engine.postgresql.wire.MessageWriter;
import io.shareddb.engine.postgresql.wire.StartupPacket;
import io.shareddb.engine.postgresql.wire.TransactionStatus;
import io.shareddb.log.NodeId;
import io.shareddb.proxy.WireProtocol;
import io.shareddb.proxy.config.AddressAllowList;
import io.shareddb.proxy.config.Consistency;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.continuity.SessionValues;
import io.shareddb.proxy.endpoint.Dismissal;
import io.shareddb.proxy.endpoint.Pump;
import io.shareddb.proxy.postgresql.auth.Login;
import io.shareddb.proxy.postgresql.link.FatalException;
import io.shareddb.proxy.postgresql.link.LeaderReport;
import io.shareddb.proxy.postgresql.link.Leadership;
import io.shareddb.proxy.postgresql.link.Link;
import io.shareddb.proxy.postgresql.link.ProxyErrors;
import io.shareddb.proxy.postgresql.node.Connector;
import io.shareddb.proxy.postgresql.node.ProxyNode;
import io.shareddb.proxy.postgresql.sql.Effect;
import io.shareddb.proxy.postgresql.sql.Effects;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the outcome that a follower reports to its client. The test plays the client and the leader's proxy. */
class LostLeaderTest {
    private static final String INSERT = "INSERT INTO t VALUES (1)";
    private static final NodeId LEADER = new NodeId("leader");

    private final EmbeddedChannel client = new EmbeddedChannel();
    private boolean paused;
    private long generation;
    private final PostgresHost host = new PostgresHost();
    private final List<EmbeddedChannel> streams = host.streams;
    // The scripted leader answers no request for a read index.
    private ProxyConfig config = ProxyConfig.of("127.0.0.1", 0, AddressAllowList.parse("127.0.0.1")).toBuilder()
            .consistency(Consistency.NODE)
            .build();
    private final ProxyNode node = ProxyNode.create(
            () -> config,
            new WireProtocol.LoginPolicy(user -> true, false, "", () -> true, List::of),
            host,
            new ProxyMetrics(List.of()),
            client.eventLoop());
    private final Link link = new Link(client);
    private final Pump pump = new Pump(client.eventLoop(), this::advance);
    private final ProxySession session = new ProxySession(
            node,
            new Principal(Login.of(Map.of("user", "app")), Principal.Origin.CLIENT, new InetSocketAddress(0), 0, ""),
            1,
            link,
            pump,
            new Dismissal());

    @BeforeEach
    void logIn() {
        client.freezeTime();
        host.writable = false;
        host.leader = Optional.of(LEADER);
        setLeaderWait(Duration.ofHours(1));
        link.onEvent(pump::run);
        pump.run();
        greet();
        assertThat(read(client)).endsWith("IDLE");
    }

    @AfterEach
    void close() {
        link.close();
        session.close();
        streams.forEach(EmbeddedChannel::finishAndReleaseAll);
        client.finishAndReleaseAll();
        node.close();
        host.searchReleased.complete(true);
    }

    @Test
    void lostAutocommitWriteHasAnUnknownOutcome() {
        send(INSERT);
        loseLeader();

        assertThat(read(client)).containsExactly("ERROR 08007", "IDLE");
    }

    @ParameterizedTest // The status of an aborted block would claim a rollback.
    @ValueSource(strings = {"COMMIT AND CHAIN", "COMMIT; BEGIN", INSERT + "; COMMIT"})
    void unknownOutcomeEndsASessionThatMayStillBeInABlock(String sql) {
        beginAndWrite();
        send(sql);
        loseLeader();

        assertThat(read(client)).containsExactly("FATAL 08007");
    }

    @Test
    void lostCommitOfAnUnidentifiedWriterHasAnUnknownOutcome() {
        beginAndWrite();
        send("COMMIT");
        loseLeader();

        assertThat(read(client)).containsExactly("ERROR 08007", "IDLE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT f()", "NOTIFY channel"})
    void lostCommitWithoutAnIdNeedsAProofFromTheLog(String sql) {
        runInBlock("BEGIN");
        runInBlock(sql);
        send("COMMIT");
        loseLeader();

        assertThat(read(client)).containsExactly("ERROR 08007", "IDLE");
    }

    @Test
    void commitThatTheFormerLeaderRefusedIsRolledBack() {
        beginAndWrite();
        send("COMMIT");
        respond(ProxyErrors.NOT_LEADER.write(Unpooled.buffer()));

        assertThat(read(client)).containsExactly("ERROR 40001", "IDLE");
    }

    @Test
    void refusedWriteIsReportedAsNotExecutedIfNoLeaderFollows() {
        setLeaderWait(Duration.ZERO);
        send(INSERT);
        respond(ProxyErrors.NOT_LEADER.write(Unpooled.buffer()));

        assertThat(read(client)).containsExactly("ERROR 57P03", "IDLE");
    }

    @ParameterizedTest
    @CsvSource({"53200, '', 08007", "08P01, '', 08P01", "57P05, '', 57P05", "57P01, ProcessInterrupts, 57P01"})
    void lastErrorDuringACommitNeverClaimsARollback(String sqlState, String routine, String expected) {
        send(INSERT);

        assertThat(session.farewell(new ErrorResponse("FATAL", sqlState, "failed", routine)))
                .map(ErrorResponse::sqlState)
                .contains(expected);
    }

    @Test
    void noErrorFollowsAPartOfAMessage() {
        send(INSERT + " RETURNING *");
        respond(BackendMessages.dataRow(Unpooled.buffer(), List.of("x".repeat(100_000)))
                .writerIndex(50_000));
        assertThat(session.farewell(ProxyErrors.SHUTDOWN)).isEmpty();

        loseLeader();

        assertThat(link.isOpen()).isFalse();
    }

    @Test
    void wrappedWriteIsAnsweredOnlyAfterItsCommit() {
        sendWrappedCommit();
        assertThat(read(client)).isEmpty();
        assertThat(session.farewell(ProxyErrors.SHUTDOWN))
                .map(ErrorResponse::sqlState)
                .contains("08007");

        complete("COMMIT", TransactionStatus.IDLE);

        assertThat(read(client)).containsExactly("INSERT 0 1", "IDLE");
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 2 * Link.HEAD_BYTES})
    void wrappedWriteWhoseCommitFailsReportsNoSuccess(int messageBytes) {
        sendWrappedCommit();

        respond(TransactionStatus.IDLE.write(
                ErrorResponse.error("23503", "x".repeat(messageBytes)).write(Unpooled.buffer())));

        assertThat(read(client)).containsExactly("ERROR 23503", "IDLE");
    }

    @Test
    void wrappedWriteWhoseCommitIsLostReportsNoSuccess() {
        sendWrappedCommit();
        loseLeader();

        assertThat(read(client)).containsExactly("ERROR 08007", "IDLE");
    }

    @Test
    void wrappedWriteWithALongAnswerStillHoldsItsTag() {
        sendWrappedWrite();
        for (int i = 0; i < 3; i++) {
            respond(BackendMessages.dataRow(Unpooled.buffer(), List.of("x".repeat(10_000))));
        }
        complete("INSERT 0 3", TransactionStatus.IN_TRANSACTION);

        loseLeader();

        assertThat(read(client)).containsOnly("D");
        assertThat(link.isOpen()).isFalse();
    }

    @Test
    void wrappedWriteThatCrashedTheEngineIsRolledBack() {
        sendWrappedWrite();
        respond(ProxyErrors.ENGINE_CRASHED.write(Unpooled.buffer()));

        assertThat(read(client)).containsExactly("ERROR 40001", "IDLE");
    }

    @Test
    void writeThatIsCanceledWhileItsBlockOpensIsNotSent() {
        setReplay(true);
        send(INSERT);
        assertThat(session.cancel()).isCompleted();
        complete("BEGIN", TransactionStatus.IN_TRANSACTION);
        awaitRetry();

        assertThat(read(client)).containsExactly("ERROR 57014", "IDLE");
        assertThat(read(streams.get(0))).doesNotContain(INSERT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"different answer", "notice", "parameter", "second failure", "timeout"})
    void failedReplayRollsBackInsteadOfCommitting(String failure) {
        setReplay(true);
        beginAndWrite();
        loseLeaderWithPendingSearch();
        send("COMMIT");
        acceptConnection();
        complete("SELECT 0", TransactionStatus.IDLE); // The engine finds no obstacle.
        complete("OK", TransactionStatus.IN_TRANSACTION);
        assertThat(read(leader())).endsWith("BEGIN", INSERT);

        switch (failure) {
            case "different answer" -> complete("INSERT 0 0", TransactionStatus.IN_TRANSACTION);
            case "notice" -> {
                respond(ErrorResponse.error("00000", "new")
                        .write(Unpooled.buffer())
                        .setByte(0, 'N'));
                complete("OK", TransactionStatus.IN_TRANSACTION);
            }
            case "parameter" -> {
                reportParameter("TimeZone", "UTC");
                complete("OK", TransactionStatus.IN_TRANSACTION);
            }
            case "second failure" -> loseLeader();
            default -> client.advanceTimeBy(1, TimeUnit.HOURS);
        }

        assertThat(read(client)).startsWith("ERROR 40001").endsWith("IDLE");
        assertThat(read(leader())).doesNotContain("COMMIT");
        assertThat(leader().isOpen()).isFalse();
    }

    @Test
    void transactionThatIsLostDirectlyAfterItsReplayCannotCommit() {
        setReplay(true);
        beginAndWrite();
        loseLeaderWithPendingSearch();
        send("COMMIT");
        acceptConnection();
        complete("SELECT 0", TransactionStatus.IDLE);
        complete("OK", TransactionStatus.IN_TRANSACTION);
        complete("OK", TransactionStatus.IN_TRANSACTION);

        respond(ProxyErrors.NOT_LEADER.write(TransactionStatus.IN_TRANSACTION.write(Unpooled.buffer())));

        assertThat(read(client)).containsExactly("ERROR 40001", "IDLE");
    }

    @Test
    void lostTransactionStartsNoChainBecauseItsModesAreLost() {
        runInBlock("BEGIN ISOLATION LEVEL SERIALIZABLE");
        loseLeader();
        send("ROLLBACK AND CHAIN");
        assertThat(read(client)).containsExactly("ERROR 40001", "FAILED");
        send("ROLLBACK AND CHAIN");
        assertThat(read(client)).containsExactly("ERROR 25P02", "FAILED");
    }

    @Test
    void firstBatchOfATransactionIsNotRepeatedIfARollbackDoesNotUndoIt() {
        send("BEGIN; SELECT setval('s', nextval('s') + 100)");
        respond(ErrorResponse.fatal("57P01", "stopping").write(Unpooled.buffer()));
        assertThat(read(client)).containsExactly("ERROR 40001", "FAILED");
    }

    @Test
    void listenerDoesNotKeepATransactionThatItsLeaderOutlived() {
        setReplay(true);
        send("LISTEN a");
        complete("LISTEN", TransactionStatus.IDLE);
        respond(BackendMessages.dataRow(Unpooled.buffer(), List.of("CHANNEL", "61", "")));
        complete("SELECT 1", TransactionStatus.IDLE);
        assertThat(read(client)).endsWith("IDLE");
        beginAndWrite();
        loseLeader();
        assertThat(streams).as("a new backend would keep the journal").hasSize(1);
    }

    @Test
    void transactionIsNotReplayedOnTheSameLeader() {
        setReplay(true);
        beginAndWrite();
        loseLeaderWithPendingSearch();
        send("COMMIT");
        generation--;
        acceptConnection();
        assertThat(read(client)).containsExactly("ERROR 40001", "IDLE");
    }

    @Test
    void transactionIsNotReplayedUnlessTheLogExplainsItsLoss() {
        setReplay(true);
        beginAndWrite();
        loseLeader();

        send("COMMIT");
        assertThat(read(client)).containsExactly("ERROR 40001", "IDLE");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void transactionIsNotReplayedAfterTheOptionWasTurnedOff(boolean bySession) {
        setReplay(true);
        beginAndWrite();
        if (bySession) {
            runInBlock("SET LOCAL shareddb.transaction_replay = off");
        } else {
            setReplay(false);
        }
        loseLeaderWithPendingSearch();
        send("COMMIT");
        assertThat(read(client)).containsExactly("ERROR 40001", "IDLE");
    }

    @Test
    void rollbackOfALostTransactionRestoresItsParameters() {
        runInBlock("BEGIN");
        send("SET TimeZone = UTC");
        reportParameter("TimeZone", "UTC");
        complete("SET", TransactionStatus.IN_TRANSACTION);
        loseLeader();
        send("COMMIT");
        assertThat(read(client)).endsWith("ERROR 40001", "S", "IDLE");
    }

    @Test
    void sessionContinuesIfASwitchoverOvertakesItsSnapshot() {
        send("DO ''");
        complete("DO", TransactionStatus.IDLE);
        ByteBuf messages = Unpooled.buffer();
        new LeaderReport(0, 0, Effects.NONE, 0, setting("a", "b")).write(messages);
        respond(ProxyErrors.NOT_LEADER.write(messages));
        assertThat(read(client)).containsExactly("DO", "IDLE");
    }

    @Test
    void rollbackOfALostTransactionSucceedsWithoutAReplay() {
        setReplay(true);
        beginAndWrite();
        loseLeaderWithPendingSearch();
        send("ROLLBACK");
        acceptConnection();
        complete("BEGIN", TransactionStatus.FAILED);
        complete("ROLLBACK", TransactionStatus.IDLE);

        assertThat(read(client)).containsExactly("ROLLBACK", "IDLE");
        assertThat(read(leader())).doesNotContain(INSERT);
    }

    @Test
    void transactionWithAnAdvisoryLockIsNotReplayed() {
        setReplay(true);
        beginAndWrite();
        send("SELECT pg_advisory_xact_lock(1)");
        loseLeaderWithPendingSearch();

        assertThat(read(client)).startsWith("ERROR 40001");
    }

    @Test
    void leaderTellsItsPeerThatTheLostEngineMayHaveCommitted() {
        Execution execution = executeForPeer("COMMIT");

        loseLeader();

        assertThatThrownBy(execution::advance)
                .isInstanceOfSatisfying(
                        FatalException.class,
                        e -> assertThat(e.error().sqlState()).isEqualTo("08007"));
    }

    @Test
    void transactionWhoseEffectsMayEscapeIsRolledBack() {
        setReplay(true);
        beginAndWrite();
        loseLeaderWithPendingSearch();
        send("COMMIT");
        acceptConnection();
        respond(BackendMessages.dataRow(Unpooled.buffer(), List.of("EFFECTS_MAY_ESCAPE")));
        complete("SELECT 1", TransactionStatus.IDLE);

        assertThat(read(client)).containsExactly("ERROR 40001", "IDLE");
        assertThat(read(leader())).doesNotContain("BEGIN", INSERT, "COMMIT");
    }

    @Test
    void wrappedWriteIsRepeatedOnceAndThenRolledBack() {
        sendWrappedWrite();
        loseLeader();
        awaitRetry();
        acceptConnection();
        complete("SELECT 0", TransactionStatus.IDLE); // The engine finds no obstacle.
        complete("BEGIN", TransactionStatus.IN_TRANSACTION);
        assertThat(read(leader())).endsWith("BEGIN", INSERT);

        loseLeader();

        assertThat(read(client)).containsExactly("ERROR 40001", "IDLE");
    }

    @ParameterizedTest
    @CsvSource({"0, 3 1 t n 2 n COMMIT", "2, t n 2 n COMMIT", "6, COMMIT"})
    void provenCommitGetsTheResponsesThatTheClientStillLacks(int alreadySent, String expected) {
        link.onEvent(() -> {});
        Session resolving = new Session(node, session.principal(), 2, link, pump);
        ByteBuf requests = Unpooled.buffer();
        MessageWriter.begin(requests, FrontendMessages.CLOSE)
                .int8('S')
                .string("old")
                .end();
        MessageWriter.begin(requests, FrontendMessages.PARSE)
                .string("new")
                .string("COMMIT")
                .int16(0)
                .end();
        MessageWriter.begin(requests, FrontendMessages.DESCRIBE)
                .int8('S')
                .string("new")
                .end();
        MessageWriter.begin(requests, FrontendMessages.BIND)
                .string("")
                .string("new")
                .int16(0)
                .int16(0)
                .int16(0)
                .end();
        MessageWriter.begin(requests, FrontendMessages.DESCRIBE)
                .int8('P')
                .string("")
                .end();
        MessageWriter.begin(requests, FrontendMessages.EXECUTE)
                .string("")
                .int32(0)
                .end();
        client.writeInbound(MessageWriter.begin(requests, FrontendMessages.SYNC).end());
        Batch batch = new Batch(resolving, new RequestReader(resolving));
        assertThat(batch.gather()).isTrue();
        assertThat(batch.isCommit()).isTrue();

        batch.acknowledgeCommit(alreadySent);
        link.flush();

        assertThat(String.join(" ", read(client))).isEqualTo(expected);
        assertThat(resolving.state().prepared("new")).isNotNull();
    }

    @Test
    void transactionThatIsLostDirectlyAfterAnAnswerCannotCommit() {
        runInBlock("BEGIN");
        send(INSERT);
        paused = true;
        complete("INSERT 0 1", TransactionStatus.IN_TRANSACTION);
        loseLeader();
        paused = false;
        pump.run();
        assertThat(read(client)).containsExactly("INSERT 0 1", "IN_TRANSACTION");

        send("COMMIT");

        assertThat(read(client)).containsExactly("ERROR 40001", "IDLE");
    }

    @Test
    void lostQueryIsNotRepeatedWithoutProofThatItOnlyReads() {
        send("SELECT * FROM t");
        assertThat(read(leader())).containsExactly("SELECT * FROM t");

        loseLeader();

        assertThat(read(client)).containsExactly("ERROR 08007", "IDLE");
    }

    @Test
    void leaderTellsItsPeerThatAQueryMayHaveCrashedTheEngine() {
        node.catalogs().close(); // The catalog is unknown at once, without another thread.
        Execution execution = executeForPeer("SELECT * FROM t");

        loseLeader();

        assertThatThrownBy(execution::advance).hasMessage(ProxyErrors.ENGINE_CRASHED.message());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void formerLeaderEndsATransactionInsteadOfIdentifyingIt(boolean openedAsLeader) {
        streams.add(new EmbeddedChannel());
        Backend engine = new Backend(
                Backend.Kind.PRIMARY,
                host.role(),
                openedAsLeader ? Optional.of(leadership()) : Optional.empty(),
                new Connector.Connected(new Link(leader()), new StartupPacket.CancelRequest(1, 0), new HashMap<>()));
        engine.identifyTransaction(host, frame -> {});

        respond(TransactionStatus.IN_TRANSACTION.write(Unpooled.buffer()));
        engine.onInternalResponse(requireNonNull(engine.link().peek()));

        assertThat(engine.link().isOpen()).isFalse();
    }

    @Test
    void stateThatArrivesWithTheAnswerIsRestored() {
        send("SET a = b");
        ByteBuf report = Unpooled.buffer();
        new LeaderReport(0, 0, Effects.NONE, 0, setting("a", "b")).write(report);
        respond(report);
        complete("SET", TransactionStatus.IDLE);
        assertThat(read(client)).containsExactly("SET", "IDLE");

        loseLeader();
        send(INSERT);
        acceptConnection();

        assertThat(read(leader()).get(0)).contains("'61'", "'62'");
    }

    private void advance() {
        try {
            if (link.isOpen() && !paused) {
                session.advance();
            }
        } catch (FatalException e) {
            session.farewell(e.error()).ifPresent(error -> error.write(link.output()));
            link.flush();
            link.close();
        }
    }

    /** Makes this node the leader, and sends the statement of a peer to its engine, which the test then plays. */
    private Execution executeForPeer(String sql) {
        link.onEvent(() -> {});
        host.writable = true;
        Session peer = new Session(
                node,
                new Principal(session.principal().login(), Principal.Origin.PEER, new InetSocketAddress(0), 0, ""),
                2,
                link,
                new Pump(client.eventLoop(), () -> {}));
        streams.add(new EmbeddedChannel());
        Backend engine = new Backend(
                Backend.Kind.PRIMARY,
                host.role(),
                Optional.empty(),
                new Connector.Connected(
                        new Link(leader()), new StartupPacket.CancelRequest(Integer.MAX_VALUE, 0), new HashMap<>()));
        engine.commits(Backend.Commits.RELIABLE);
        peer.attach(engine);
        client.closeFuture().addListener(closed -> engine.close());
        send(sql);
        Batch batch = new Batch(peer, new RequestReader(peer));
        assertThat(batch.gather()).isTrue();
        Execution execution = new Execution(peer, batch);
        if (batch.has(Effect.READS)) {
            assertThat(execution.advance()).as("requests the catalog").isTrue();
            client.runPendingTasks();
        }
        assertThat(execution.advance()).as("dispatches").isTrue();
        assertThat(execution.advance()).as("sends, and waits for the answer").isFalse();
        return execution;
    }

    private void setLeaderWait(Duration wait) {
        Duration hour = Duration.ofHours(1);
        config = config.toBuilder()
                .timeouts(new ProxyConfig.Timeouts(hour, hour, hour, hour, hour, wait, hour))
                .build();
    }

    private void setReplay(boolean enabled) {
        config = config.toBuilder().transactionReplay(enabled).build();
    }

    private static SessionValues setting(String name, String value) {
        return new SessionValues(List.of(new SessionValues.Entry("SETTING", name, value)));
    }

    private void beginAndWrite() {
        runInBlock("BEGIN");
        runInBlock(INSERT);
    }

    private void runInBlock(String sql) {
        send(sql);
        complete("OK", TransactionStatus.IN_TRANSACTION);
        assertThat(read(client)).containsExactly("OK", "IN_TRANSACTION");
    }

    private void sendWrappedWrite() {
        setReplay(true);
        send(INSERT);
        complete("BEGIN", TransactionStatus.IN_TRANSACTION);
    }

    private void sendWrappedCommit() {
        sendWrappedWrite();
        complete("INSERT 0 1", TransactionStatus.IN_TRANSACTION);
        assertThat(read(leader())).containsExactly("BEGIN", INSERT, "COMMIT");
    }

    /** Answers the login of a new stream, and the query that restores the session. */
    private void acceptConnection() {
        leader().releaseOutbound();
        greet();
        complete("SELECT 1", TransactionStatus.IDLE);
    }

    /** Completes a login as the leader of the next generation. */
    private void greet() {
        generation++;
        reportParameter(Backend.LEADERSHIP, leadership().toParameter());
        reportParameter(Backend.CHECKED_LEVEL, "strong");
        reportParameter("TimeZone", "CET");
        respond(TransactionStatus.IDLE.write(Unpooled.buffer()));
    }

    private Leadership leadership() {
        return new Leadership(new EpochGeneration(1, generation), Timeline.NONE);
    }

    private void reportParameter(String name, String value) {
        respond(MessageWriter.begin(Unpooled.buffer(), BackendMessages.PARAMETER_STATUS)
                .string(name)
                .string(value)
                .end());
    }

    private void awaitRetry() {
        client.advanceTimeBy(1, TimeUnit.SECONDS);
        client.runPendingTasks();
    }

    private EmbeddedChannel leader() {
        return streams.get(streams.size() - 1);
    }

    private void loseLeader() {
        node.outcomes().close(); // Every search of the log fails at once.
        loseLeaderWithPendingSearch();
    }

    private void loseLeaderWithPendingSearch() {
        leader().close().syncUninterruptibly();
        client.runPendingTasks();
    }

    private void send(String sql) {
        leader().releaseOutbound();
        client.writeInbound(FrontendMessages.query(Unpooled.buffer(), sql));
    }

    private void complete(String tag, TransactionStatus status) {
        respond(status.write(BackendMessages.commandComplete(Unpooled.buffer(), tag)));
    }

    private void respond(ByteBuf messages) {
        leader().writeInbound(messages);
        client.runPendingTasks();
    }

    /** Consumes and describes the messages that the session has written to {@code channel}. */
    private static List<String> read(EmbeddedChannel channel) {
        channel.runPendingTasks();
        ByteBuf bytes = Unpooled.buffer();
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            bytes.writeBytes(part);
            part.release();
        }
        List<String> messages = new ArrayList<>();
        while (bytes.isReadable()) {
            messages.add(describe(requireNonNull(Message.poll(bytes, Message.MAX_BODY_BYTES))));
        }
        return messages;
    }

    private static String describe(Message message) {
        return switch (message.type()) {
            case FrontendMessages.QUERY, BackendMessages.COMMAND_COMPLETE -> Fields.string(message.body(), UTF_8);
            case BackendMessages.READY_FOR_QUERY ->
                TransactionStatus.read(message.body()).name();
            case BackendMessages.ERROR_RESPONSE -> {
                ErrorResponse error = ErrorResponse.read(message.body());
                yield error.severity() + " " + error.sqlState();
            }
            default -> Character.toString(message.type());
        };
    }
}
