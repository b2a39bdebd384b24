package io.shareddb.proxy;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.Future;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.engine.spi.EngineAccount;
import io.shareddb.log.NodeId;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;
import io.shareddb.log.transport.MemberAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** A node with an empty history and no engine. The test controls its role and plays the leader's proxy. */
public class FakeHost implements ProxyHost {
    /** The streams that were opened to the leader, oldest first. */
    public final List<EmbeddedChannel> streams = new ArrayList<>();

    /** The users whose accounts were requested from other nodes. */
    public final List<String> accountLookups = new CopyOnWriteArrayList<>();

    /** Whether this node leads. Otherwise, it follows. */
    public boolean writable = true;

    public long epoch = 1;
    public Optional<NodeId> leader = Optional.empty();

    /** Makes this node a follower of the node {@code leader}. */
    public void follow() {
        writable = false;
        leader = Optional.of(new NodeId("leader"));
    }

    @Override
    public RoleView role() {
        return new RoleView(
                writable ? NodeState.LEADING : NodeState.FOLLOWING, "", epoch, leader, writable, true, false);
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
        return leader.map(MemberAddress::new);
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
        return Optional.empty();
    }

    @Override
    public Optional<Duration> readRefusalDuration() {
        return Optional.empty();
    }

    @Override
    public NodeId localId() {
        return new NodeId(writable ? "leader" : "follower");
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
    public List<String> engineVersions() {
        return List.of("");
    }

    @Override
    public Optional<String> oldestVersion() {
        return Optional.empty();
    }

    @Override
    public List<EngineAccount> findAccountsOnPeers(String user) {
        accountLookups.add(user);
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
