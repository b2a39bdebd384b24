package io.shareddb.proxy.mongodb.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.Future;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.engine.spi.EngineAccount;
import io.shareddb.log.NodeId;
import io.shareddb.log.position.TransactionId;
import io.shareddb.log.transport.MemberAddress;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.ProxyHost;
import io.shareddb.proxy.WireProtocol;
import io.shareddb.proxy.config.AddressAllowList;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.core.FailedLogins;
import io.shareddb.proxy.endpoint.Origin;
import io.shareddb.proxy.mongodb.auth.Login;
import io.shareddb.proxy.mongodb.command.Command;
import io.shareddb.proxy.mongodb.command.ProxyError;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a node with {@code LOGIN_ON_LEADER_ONLY} that allows one client address. */
class LoginRulesTest {
    private static final String ALLOWED = "192.0.2.1";
    private static final Command PROOF = Command.of(Message.request(BsonDocument.parse("{saslContinue: 1}")));

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ProxyNode node = withFrozenClock(ProxyNode.create(
            ProxyConfig.of("127.0.0.1", 0, AddressAllowList.parse(ALLOWED)),
            new WireProtocol.LoginPolicy(user -> true, true, "", () -> true, List.of("00".repeat(32))),
            new FakeHost()));
    private boolean leading = true;

    private static ProxyNode withFrozenClock(ProxyNode node) {
        return new ProxyNode(
                node.currentConfig(),
                node.logins(),
                node.host(),
                node.sessions(),
                node.engine(),
                node.keyFile(),
                new FailedLogins(() -> 0),
                node.transactions(),
                node.memory(),
                node.metrics(),
                node.statistics());
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
        node.engine().close();
    }

    private LoginRules rules(Origin origin, String host) {
        return new LoginRules(node, origin, new InetSocketAddress(host, 0).getAddress());
    }

    private String refusal(Origin origin, String host) {
        return rules(origin, host)
                .checkAnonymous(PROOF, "app", channel)
                .map(ProxyError::message)
                .orElse("");
    }

    @Test
    void clientMustBeAllowed() {
        assertThat(refusal(Origin.CLIENT, ALLOWED)).isEmpty();
        assertThat(refusal(Origin.CLIENT, "192.0.2.2")).contains("192.0.2.2 is not in ALLOWED_CLIENTS");
    }

    @Test
    void followerRefusesClientsButNotItsApi() {
        leading = false;

        assertThat(refusal(Origin.CLIENT, ALLOWED)).contains("only the leader accepts clients");
        assertThat(refusal(Origin.API, "127.0.0.1")).isEmpty();
    }

    @Test
    void clientThatKeepsGuessingGetsNoVerdict() {
        LoginRules client = rules(Origin.CLIENT, ALLOWED);
        for (int guess = 0; guess < 6; guess++) {
            assertThat(client.verdictDelay("app", Login.Result.DENIED)).isPresent();
        }

        assertThat(refusal(Origin.CLIENT, ALLOWED)).contains(FailedLogins.REFUSAL);
        assertThat(client.verdictDelay("app", Login.Result.ACCEPTED)).isEmpty();
    }

    private final class FakeHost implements ProxyHost {
        @Override
        public RoleView role() {
            return new RoleView(
                    leading ? NodeState.LEADING : NodeState.FOLLOWING, "", 1, Optional.empty(), leading, true, false);
        }

        @Override
        public Optional<EngineProcess> runningEngine() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CommittedHistory history() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Registration onChange(Consumer<RoleView> listener) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<MemberAddress> leaderAddress() {
            throw new UnsupportedOperationException();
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
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<String> writeRefusalReason() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<Duration> readRefusalDuration() {
            throw new UnsupportedOperationException();
        }

        @Override
        public NodeId localId() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<InetSocketAddress> leaderEndpoint() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<LocalServer> localServer() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<RemoteServer> remoteServer() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<String> oldestVersion() {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<EngineAccount> findAccountsOnPeers(String user) {
            throw new UnsupportedOperationException();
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
}
