package io.shareddb.proxy.postgresql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.wire.FrontendMessages;
import io.shareddb.engine.postgresql.wire.StartupPacket;
import io.shareddb.engine.postgresql.wire.TransactionStatus;
import io.shareddb.proxy.WireProtocol;
import io.shareddb.proxy.config.AddressAllowList;
import io.shareddb.proxy.config.Consistency;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.endpoint.Pump;
import io.shareddb.proxy.postgresql.auth.Login;
import io.shareddb.proxy.postgresql.link.Link;
import io.shareddb.proxy.postgresql.node.Connector;
import io.shareddb.proxy.postgresql.node.ProxyNode;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the waits of each consistency level. The test plays the log and the engine. */
class ReadGateTest {
    private static final String SELECT = "SELECT * FROM t";

    private final EmbeddedChannel client = new EmbeddedChannel();
    private final EmbeddedChannel server = new EmbeddedChannel();
    private final PostgresHost host = new PostgresHost();
    private final Link link = new Link(client);
    private final Pump pump = new Pump(client.eventLoop(), () -> {});
    private final Map<String, String> parameters = new HashMap<>();
    private Consistency nodeLevel = Consistency.STRONG;
    private final ProxyNode node = ProxyNode.create(
            () -> ProxyConfig.of("127.0.0.1", 0, AddressAllowList.parse("127.0.0.1")).toBuilder()
                    .consistency(nodeLevel)
                    .build(),
            new WireProtocol.LoginPolicy(user -> true, false, "", () -> true, List::of),
            host,
            new ProxyMetrics(List.of()),
            client.eventLoop());

    @BeforeEach
    void freezeTime() {
        client.freezeTime();
        parameters.put("user", PostgresServer.METADATA_ROLE); // This role's reads send no feedback.
    }

    @AfterEach
    void close() {
        link.close();
        client.finishAndReleaseAll();
        server.finishAndReleaseAll();
        node.close();
    }

    private Session session(Principal.Origin origin) {
        return new Session(
                node, new Principal(Login.of(parameters), origin, new InetSocketAddress(0), 0, ""), 1, link, pump);
    }

    private ReadGate gate(Session session, String sql) {
        Batch batch = new Batch(session, new RequestReader(session));
        client.writeInbound(FrontendMessages.query(Unpooled.buffer(), sql));
        assertThat(batch.gather()).isTrue();
        return ReadGate.of(session, batch);
    }

    private ReadGate gate(String sql) {
        return gate(session(Principal.Origin.CLIENT), sql);
    }

    private Backend backend(Backend.Kind kind, Map<String, String> greeting) {
        var key = new StartupPacket.CancelRequest(0, 0);
        return new Backend(
                kind,
                host.role(),
                Optional.empty(),
                new Connector.Connected(new Link(server), key, new HashMap<>(greeting)));
    }

    private ReadGate.Verdict settle(ReadGate gate, Backend.Kind target) {
        ReadGate.Verdict verdict = gate.check(target);
        client.runPendingTasks();
        return verdict == ReadGate.Verdict.WAITING && !pump.isWaiting() ? gate.check(target) : verdict;
    }

    @Test
    void leaderWithALeaseOpensWithoutAWait() {
        host.leaderReadIndex = CompletableFuture.completedFuture(0L);

        assertThat(gate(SELECT).check(Backend.Kind.PRIMARY)).isEqualTo(ReadGate.Verdict.OPEN);
        assertThat(pump.isWaiting()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"strong, default, NO_LEADER", "node, default, OPEN", "node, strong, NO_LEADER", "strong, node, OPEN"})
    void deposedLeaderChecksAForwardedReadAtItsLevel(String ofPeer, String ofSession, ReadGate.Verdict expected) {
        nodeLevel = Consistency.SESSION;
        host.readIndex = CompletableFuture.completedFuture(0L); // The next leader would answer.
        parameters.put("shareddb_default_level", ofPeer);
        parameters.put("shareddb.consistency", ofSession);

        assertThat(settle(gate(session(Principal.Origin.PEER), SELECT), Backend.Kind.PRIMARY))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"SELECT * FROM t, NO_LEADER", "DELETE FROM t, NO_LEADER", "ROLLBACK WORK, OPEN"})
    void deposedLeaderChecksEachStatementOfATransaction(String sql, ReadGate.Verdict expected) {
        Session session = session(Principal.Origin.CLIENT);
        session.state().onReady(TransactionStatus.IN_TRANSACTION);

        assertThat(settle(gate(session, sql), Backend.Kind.PRIMARY)).isEqualTo(expected);
    }

    @Test
    void writeStartsAtOnceButItsResponseWaitsForTheLeadership() {
        host.leaderReadIndex = new CompletableFuture<>();
        Session session = session(Principal.Origin.CLIENT);
        ReadGate gate = gate(session, "DELETE FROM t");
        assertThat(gate.check(Backend.Kind.PRIMARY)).isEqualTo(ReadGate.Verdict.OPEN);
        assertThat(gate.defersLeadershipCheck()).isTrue();
        Backend primary = backend(Backend.Kind.PRIMARY, Map.of());
        LeadershipCheck check = new LeadershipCheck(session, primary);
        assertThat(check.admits()).isFalse();

        host.follow();
        host.leaderReadIndex.cancel(false);
        client.runPendingTasks();

        assertThat(check.admits()).isFalse();
        assertThat(primary.link().isOpen()).isFalse();
    }

    @Test
    void leaderWaitsUntilItsEngineShowsTheCommits() {
        host.leaderReadIndex = CompletableFuture.completedFuture(0L);
        host.visible = new CompletableFuture<>();
        ReadGate gate = gate(SELECT);
        assertThat(settle(gate, Backend.Kind.PRIMARY)).isEqualTo(ReadGate.Verdict.WAITING);

        host.visible.complete(null);
        client.runPendingTasks();

        assertThat(gate.check(Backend.Kind.PRIMARY)).isEqualTo(ReadGate.Verdict.OPEN);
    }

    @ParameterizedTest
    @CsvSource({"strong, OPEN", "node, NO_LEADER", "none, NO_LEADER"})
    void followerAsksOnlyIfTheLeaderDoesNotCheckTheLevel(String checked, ReadGate.Verdict expected) {
        host.follow();
        Session session = session(Principal.Origin.CLIENT);
        session.attach(backend(Backend.Kind.PEER, Map.of(Backend.CHECKED_LEVEL, checked)));

        assertThat(settle(gate(session, SELECT), Backend.Kind.PEER)).isEqualTo(expected);
    }

    @Test
    void standbyWaitsForTheReadIndex() {
        host.follow();
        host.readIndex = CompletableFuture.completedFuture(0L);
        assertThat(gate(SELECT).check(Backend.Kind.STANDBY)).isEqualTo(ReadGate.Verdict.OPEN);

        host.readIndex = CompletableFuture.completedFuture(1L);

        assertThat(settle(gate(SELECT), Backend.Kind.STANDBY)).isEqualTo(ReadGate.Verdict.WAITING);
    }

    @ParameterizedTest
    @CsvSource({"node, WAITING", "session, OPEN"})
    void onlyTheLevelNodeWaitsForOtherSessions(String level, ReadGate.Verdict expected) {
        host.follow();
        parameters.put("shareddb.consistency", level);
        node.progress().recordSeen(1);

        assertThat(settle(gate(SELECT), Backend.Kind.STANDBY)).isEqualTo(expected);
    }

    @Test
    void staleReadsRelaxOnlyTheDefaultLevel() {
        host.writable = false;
        host.allowsStaleReads = true;
        assertThat(settle(gate(SELECT), Backend.Kind.STANDBY)).isEqualTo(ReadGate.Verdict.NO_LEADER);

        node.progress().onLeader(false, System.nanoTime() - TimeUnit.MINUTES.toNanos(1));

        assertThat(gate(SELECT).check(Backend.Kind.STANDBY)).isEqualTo(ReadGate.Verdict.OPEN);
        assertThat(settle(gate("SELECT /* shareddb: consistency=strong */ * FROM t"), Backend.Kind.STANDBY))
                .isEqualTo(ReadGate.Verdict.NO_LEADER);
        host.allowsStaleReads = false;
        assertThat(settle(gate(SELECT), Backend.Kind.STANDBY)).isEqualTo(ReadGate.Verdict.NO_LEADER);
    }
}
