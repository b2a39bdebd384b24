package io.shareddb.proxy.mysql.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.engine.spi.EngineAccount;
import io.shareddb.log.NodeId;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;
import io.shareddb.log.transport.MemberAddress;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.ProxyHost;
import io.shareddb.proxy.WireProtocol;
import io.shareddb.proxy.config.AddressAllowList;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.core.FailedLogins;
import io.shareddb.proxy.mysql.auth.Accounts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests logins on a follower that has neither an engine nor accounts. */
class RefusedLoginTest {
    private static final ProxyConfig CONFIG = ProxyConfig.of("127.0.0.1", 0, AddressAllowList.parse("127.0.0.1"));
    private static final InetAddress CLIENT = InetAddress.getLoopbackAddress();

    private final List<String> lookups = new CopyOnWriteArrayList<>();
    private final Follower host = new Follower();

    private static Connection connect(int port, String user) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:mysql://127.0.0.1:" + port + "/?sslMode=DISABLED&allowPublicKeyRetrieval=true", user, "");
    }

    private static int errorCode(int port, String user) {
        return catchThrowableOfType(
                        SQLException.class, () -> connect(port, user).close())
                .getErrorCode();
    }

    @Test
    void blockedAccountIsRefusedWithoutALookup() throws IOException {
        FailedLogins failures = new FailedLogins(() -> 0);
        for (int guess = 0; guess < 6; guess++) {
            assertThat(failures.schedule(CLIENT, "app", false)).isPresent();
        }
        Accounts accounts = (user, address) -> {
            lookups.add(user);
            return CompletableFuture.completedFuture(Optional.empty());
        };

        try (MySqlEndpoint proxy = new MySqlEndpoint(CONFIG, new HostedClusterAccess(host), host, accounts, failures)) {
            proxy.listen();

            assertThat(errorCode(proxy.port(), "app")).isEqualTo(1129);
            assertThat(errorCode(proxy.port(), "other")).isEqualTo(1045);
            assertThat(lookups).containsExactly("other");
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 1290", "false, 1045"})
    void followerChecksPasswordsUnlessLoginsAreLimitedToTheLeader(boolean leaderOnly, int error) throws IOException {
        var logins = new WireProtocol.LoginPolicy(user -> true, leaderOnly, "", () -> true, List.of());
        try (MySqlNodeProxy proxy = new MySqlNodeProxy(CONFIG, logins, host)) {
            proxy.endpoint().listen();

            assertThat(errorCode(proxy.endpoint().port(), "app")).isEqualTo(error);
        }
    }

    private final class Follower implements ProxyHost {
        @Override
        public RoleView role() {
            return new RoleView(NodeState.FOLLOWING, "", 1, Optional.empty(), false, true, false);
        }

        @Override
        public Optional<EngineProcess> runningEngine() {
            return Optional.empty();
        }

        @Override
        public CommittedHistory history() {
            return new EmptyHistory();
        }

        @Override
        public Registration onChange(Consumer<RoleView> listener) {
            return () -> {};
        }

        @Override
        public Optional<MemberAddress> leaderAddress() {
            return Optional.empty();
        }

        @Override
        public List<MemberAddress> otherAddresses() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Future<Channel> openStream(EventLoop loop, MemberAddress address) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int nodeNumber() {
            return 1;
        }

        @Override
        public Optional<String> writeRefusalReason() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<Duration> readRefusalDuration() {
            return Optional.empty();
        }

        @Override
        public NodeId localId() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<InetSocketAddress> leaderEndpoint() {
            return Optional.empty();
        }

        @Override
        public Optional<LocalServer> localServer() {
            return Optional.empty();
        }

        @Override
        public Optional<RemoteServer> remoteServer() {
            return Optional.empty();
        }

        @Override
        public Optional<String> oldestVersion() {
            return Optional.empty();
        }

        @Override
        public List<EngineAccount> findAccountsOnPeers(String user) {
            lookups.add(user);
            return List.of();
        }

        @Override
        public boolean isCommitted(TransactionId transactionId) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Boolean> whenCommitted(TransactionId transactionId) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long decidingEpoch() {
            throw new UnsupportedOperationException();
        }
    }

    private static final class EmptyHistory implements CommittedHistory {
        @Override
        public long committedSeq() {
            return 0;
        }

        @Override
        public long appliedSeq() {
            return 0;
        }

        @Override
        public EnginePosition position() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Duration lag() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Void> whenCommitted(long seq) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Long> readIndex() {
            throw new UnsupportedOperationException();
        }
    }
}
