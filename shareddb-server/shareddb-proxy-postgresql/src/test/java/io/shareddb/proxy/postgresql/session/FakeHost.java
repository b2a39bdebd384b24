package io.shareddb.proxy.postgresql.session;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.Future;
import io.shareddb.engine.DataDirectory;
import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineFamily;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.engine.spi.EngineAccount;
import io.shareddb.log.NodeId;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;
import io.shareddb.log.transport.MemberAddress;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.ProxyHost;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A leading node with an empty history. The test controls its role and the confirmations of its engine. */
public final class FakeHost implements ProxyHost {
    /** The unanswered calls of {@link PostgresServer#confirmCommits}, oldest first. */
    final Queue<CompletableFuture<Boolean>> confirmations = new ArrayDeque<>();

    /** Runs on the thread that queries the engine, before the query fails. */
    public Runnable onQuery = () -> {};

    /** Blocks the thread that searches the log. The search fails afterwards. */
    final CompletableFuture<Boolean> searchReleased = new CompletableFuture<>();

    long epoch = 1;
    public boolean writable = true;
    boolean engineRunning = true;
    Optional<NodeId> leader = Optional.empty();

    /** The streams that were opened to the leader, oldest first. */
    final List<EmbeddedChannel> streams = new ArrayList<>();

    @Override
    public RoleView role() {
        return new RoleView(
                writable ? NodeState.LEADING : NodeState.FOLLOWING, "", epoch, leader, writable, true, false);
    }

    @Override
    public Optional<EngineProcess> runningEngine() {
        return engineRunning ? Optional.of(new FakeServer()) : Optional.empty();
    }

    @Override
    public CommittedHistory history() {
        return new EmptyHistory();
    }

    @Override
    public Registration onChange(Consumer<RoleView> listener) {
        throw new UnsupportedOperationException();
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
    public Optional<LogHistory> transactions() {
        if (Thread.currentThread().getName().contains("proxy-outcomes")) {
            searchReleased.join();
        }
        return Optional.empty();
    }

    @Override
    public int nodeNumber() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<String> writeRefusalReason() {
        return Optional.empty();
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
        return Optional.empty();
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

    private final class FakeServer implements EngineProcess, PostgresServer {
        @Override
        public CompletionStage<Boolean> confirmCommits() {
            var confirmation = new CompletableFuture<Boolean>();
            confirmations.add(confirmation);
            return confirmation;
        }

        @Override
        public CompletionStage<Boolean> confirmFlushed() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Path socket() {
            throw new UnsupportedOperationException();
        }

        @Override
        public int sessionLimit() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Connection operatorConnection() {
            onQuery.run();
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isServing() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void retainRows(long reader, long xid) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean hasReplayed(WalPosition position) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Void> whenReplayed(WalPosition position) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean start() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<DataDirectory> data() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void kill() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void stop(Duration grace) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Integer> whenExited() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isAlive() {
            throw new UnsupportedOperationException();
        }

        @Override
        public long pid() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Engine administer() {
            throw new UnsupportedOperationException();
        }

        @Override
        public EngineFamily family() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            throw new UnsupportedOperationException();
        }
    }
}
