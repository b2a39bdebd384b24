package io.shareddb.proxy.mongodb.session;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.Future;
import io.shareddb.engine.EngineProcess;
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
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A node without an engine. The test controls its role and plays the leader's proxy. */
public final class FakeHost implements ProxyHost {
    final List<EmbeddedChannel> streams = new ArrayList<>();
    boolean leading = true;

    /** Creates the services of a proxy on this node, with a frozen clock for failed logins. */
    public ProxyNode newNode(String allowedClients, boolean leaderOnly) {
        ProxyNode node = ProxyNode.create(
                ProxyConfig.of("127.0.0.1", 0, AddressAllowList.parse(allowedClients)),
                new WireProtocol.LoginPolicy(user -> true, leaderOnly, "", () -> true, List.of("00".repeat(32))),
                this);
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

    @Override
    public RoleView role() {
        return new RoleView(
                leading ? NodeState.LEADING : NodeState.FOLLOWING,
                "",
                1,
                Optional.of(new NodeId("leader")),
                leading,
                true,
                false);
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
        EmbeddedChannel stream = new EmbeddedChannel();
        streams.add(stream);
        return loop.newSucceededFuture(stream);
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
        throw new UnsupportedOperationException();
    }

    @Override
    public NodeId localId() {
        return new NodeId(leading ? "leader" : "follower");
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
