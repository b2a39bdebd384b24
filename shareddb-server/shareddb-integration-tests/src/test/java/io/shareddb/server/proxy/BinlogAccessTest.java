package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.shareddb.engine.mysql.flavor.NetworkPath;
import io.shareddb.engine.mysql.managed.ManagedEngine;
import io.shareddb.protocol.auth.LoginSecret;
import io.shareddb.protocol.command.ComBinlogDump;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.relay.CommandStream;
import io.shareddb.protocol.wire.Packets;
import io.shareddb.proxy.continuity.SessionValues;
import io.shareddb.proxy.core.NodeMemory;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.client.AppliedWatermark;
import io.shareddb.proxy.mysql.client.ClientConnection;
import io.shareddb.proxy.mysql.client.ProxyNode;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.cluster.EngineCache;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import io.shareddb.proxy.mysql.local.BinlogCommands;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a client may start to read the binlog, and when it is disconnected. The dump itself never runs. */
class BinlogAccessTest {
    private static final String REPLICATION = "REPLICATION SLAVE";

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final FakeCluster cluster = new FakeCluster(Optional.empty());
    private final List<String> events = new ArrayList<>();
    private CompletionStage<Set<String>> privileges = CompletableFuture.completedFuture(Set.of(REPLICATION, "SUPER"));
    private boolean hasRoom = true;

    BinlogAccessTest(@TempDir Path directory) throws IOException {
        channel.freezeTime();
        cluster.useEmptyLog(directory);
        cluster.engine(new LocalEngine(
                "",
                0,
                Optional.empty(),
                NetworkPath.LOCAL,
                "",
                Optional.empty(),
                ManagedEngine.flavors().get(0)));
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
        cluster.close();
    }

    @Test
    void unreadablePrivilegesAdmitNoReader() {
        failPrivilegeChecks();
        assertDump("error 1290");
    }

    @Test
    void nodeWithoutALogAdmitsNoReader() {
        cluster.loseLog();
        assertDump("error 1290");
    }

    @Test
    void nodeWithoutAnEngineAdmitsNoReader() {
        cluster.removeEngine();
        assertDump("error 1290");
    }

    @Test
    void isolatedNodeAdmitsNoReader() {
        cluster.refuseReads(Optional.of(Duration.ofMinutes(1)));
        assertDump("error 1290");
    }

    @Test
    void readerBeyondTheLimitIsRefused() {
        hasRoom = false;
        assertDump("error 1040");
    }

    @Test
    void isolatedNodeDisconnectsItsReader() {
        assertDump("started");
        assertThat(survivesChecks(1)).isTrue();

        cluster.refuseReads(Optional.of(Duration.ofMinutes(1)));

        assertThat(survivesChecks(1)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {REPLICATION, "SUPER"})
    void readerThatLosesEitherPrivilegeIsDisconnected(String remaining) {
        assertDump("started");

        privileges = CompletableFuture.completedFuture(Set.of(remaining));

        assertThat(survivesChecks(1)).isFalse();
    }

    @Test
    void readerSurvivesThirtyFailedChecks() {
        assertDump("started");

        failPrivilegeChecks();

        assertThat(survivesChecks(30)).isTrue();
        assertThat(survivesChecks(1)).isFalse();
    }

    @Test
    void failedCheckAfterAnAccountChangeDisconnectsTheReader() {
        assertDump("started");

        failPrivilegeChecks();
        cluster.accountsSeq = 1;

        assertThat(survivesChecks(1)).isFalse();
    }

    private void failPrivilegeChecks() {
        privileges = CompletableFuture.failedFuture(new IOException("the engine is restarting"));
    }

    private boolean survivesChecks(int checks) {
        for (int i = 0; i < checks; i++) {
            channel.advanceTimeBy(2, TimeUnit.SECONDS);
            channel.runScheduledPendingTasks();
            channel.runPendingTasks();
        }
        return channel.isOpen();
    }

    private void assertDump(String outcome) {
        ErrorRecorder listener = new ErrorRecorder();
        Session session = new Session(
                new ProxyNode(
                        TestProxy::config,
                        cluster,
                        new EngineCache(cluster),
                        new ProxyMetrics(List.of()),
                        System::nanoTime),
                new NodeMemory(1 << 28),
                new AppliedWatermark(cluster.history, Duration.ZERO),
                1,
                new ClientConnection(
                        channel, new CommandStream(channel.alloc(), 1024, listener), listener, System::nanoTime));
        Accounts.Account account = new Accounts.Account("replica", Optional.of("replica@%"), false);
        session.logIn(
                new SessionLogin.Principal(
                        account, new LoginSecret.Password(""), InetAddress.getLoopbackAddress(), false),
                45);
        ByteBuf packet = Unpooled.buffer().writeZero(Packets.HEADER_BYTES);
        new ComBinlogDump(4, 0, 7, "").write(packet);

        new BinlogCommands(session, new FakeAccounts(), dump -> hasRoom, () -> events.add("started")).execute(packet);
        channel.runPendingTasks();

        assertThat(events).containsExactly(outcome);
    }

    private final class FakeAccounts implements Accounts {
        @Override
        public CompletionStage<Optional<Accounts.Entry>> find(String user, InetAddress address) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Set<String>> privileges(Accounts.Account account) {
            return privileges;
        }
    }

    private final class ErrorRecorder implements ClientConnection.Listener, CommandStream.Listener {
        @Override
        public void commandFailed(ErrPacket error) {
            events.add("error " + error.number());
        }

        @Override
        public void commandAnswered() {}

        @Override
        public SessionValues handover() {
            return SessionValues.NONE;
        }

        @Override
        public void loginFailed() {}

        @Override
        public void memoryGranted() {}

        @Override
        public void closed() {}

        @Override
        public void onCommand(ByteBuf packet) {}

        @Override
        public void onLargeCommand(ByteBuf head) {}

        @Override
        public void onData(ByteBuf bytes) {}

        @Override
        public void onDataComplete() {}

        @Override
        public void onAuthResponse(ByteBuf body) {}

        @Override
        public void onProtocolError(ErrPacket error) {}
    }
}
