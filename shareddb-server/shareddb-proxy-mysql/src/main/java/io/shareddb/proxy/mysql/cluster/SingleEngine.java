package io.shareddb.proxy.mysql.cluster;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.mysql.flavor.EngineTls;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.flavor.NetworkPath;
import io.shareddb.engine.mysql.managed.ManagedEngine;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.engine.sql.Jdbc;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;
import io.shareddb.log.transport.MemberAddress;
import io.shareddb.proxy.CommitGate;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.Topology;
import io.shareddb.proxy.mysql.listener.StatementListener;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A {@link ClusterAccess} and {@link CommitGate} for a proxy in front of one engine, without replication. The engine is
 * always the leader, and a commit is final as soon as the engine reports it. Immutable.
 *
 * <p>There is no Raft log, so the sequence number stays 0, and binlog readers are not supported.
 */
public final class SingleEngine implements ClusterAccess, Topology, CommitGate {
    private static final long EPOCH = 1;
    private static final RoleView LEADING =
            new RoleView(NodeState.LEADING, "", EPOCH, Optional.of(new NodeId("single")), true, true, false);

    private final LocalEngine engine;
    private final Optional<StatementListener> listener;
    private final CommittedHistory history;

    private SingleEngine(LocalEngine engine, Optional<StatementListener> listener) {
        this.engine = engine;
        this.listener = listener;
        this.history = new EmptyHistory(engine.flavor().parsePosition(""));
    }

    /**
     * Logs in to a server to find its flavor and version. Blocks.
     *
     * @throws IOException if the login fails
     */
    public static SingleEngine probe(String host, int port, Credentials account, Optional<StatementListener> listener)
            throws IOException {
        String address = NetUtil.toSocketAddressString(host, port);
        String url = "jdbc:mysql://" + address + "/?sslMode=" + EngineTls.sslMode(host)
                + "&allowPublicKeyRetrieval=true" + "&connectTimeout=5000&socketTimeout=5000";
        String version;
        boolean encrypted;
        try (Connection connection = DriverManager.getConnection(url, account.user(), account.password())) {
            version = Jdbc.query(connection, row -> row.getString(1), "SELECT VERSION()")
                    .get(0);
            encrypted = EngineTls.isUsedBy(connection);
        } catch (SQLException e) {
            String advice = EngineTls.isRequired(host) ? " (" + EngineTls.REQUIREMENT + ")" : "";
            throw new IOException(
                    "cannot log in to " + address + " as " + account.user() + ": " + rootMessage(e) + advice, e);
        }
        MySqlFlavor flavor = ManagedEngine.flavors().stream()
                .filter(candidate -> candidate.product().equals(version.contains("MariaDB") ? "MariaDB" : "MySQL"))
                .findFirst()
                .orElseThrow();
        String greeting = flavor.sessions().greetingVersion(version);
        return new SingleEngine(
                new LocalEngine(
                        host,
                        port,
                        Optional.empty(),
                        NetworkPath.DIRECT,
                        greeting,
                        Optional.of(account),
                        flavor,
                        encrypted),
                listener);
    }

    private static String rootMessage(Throwable failure) {
        return failure.getCause() == null ? FailureText.of(failure) : rootMessage(failure.getCause());
    }

    @Override
    public Optional<StatementListener> statementListener() {
        return listener;
    }

    @Override
    public RoleView role() {
        return LEADING;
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
        return List.of();
    }

    @Override
    public Future<Channel> openStream(EventLoop loop, MemberAddress address) {
        return loop.newFailedFuture(new IOException("this proxy has no peers"));
    }

    @Override
    public Topology topology() {
        return this;
    }

    @Override
    public long accountsSeq() {
        return 0;
    }

    @Override
    public int nodeNumber() {
        return 0;
    }

    @Override
    public CommittedHistory history() {
        return history;
    }

    @Override
    public Optional<LocalEngine> engine() {
        return Optional.of(engine);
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
    public boolean isCommitted(TransactionId gtid) {
        return true;
    }

    @Override
    public CompletionStage<Boolean> whenCommitted(TransactionId gtid) {
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public long decidingEpoch() {
        return EPOCH;
    }

    private record EmptyHistory(EnginePosition position) implements CommittedHistory {
        @Override
        public long committedSeq() {
            return 0;
        }

        @Override
        public long appliedSeq() {
            return 0;
        }

        @Override
        public Duration lag() {
            return Duration.ZERO;
        }

        @Override
        public CompletionStage<Void> whenCommitted(long seq) {
            return seq <= 0 ? CompletableFuture.completedFuture(null) : new CompletableFuture<>();
        }

        @Override
        public OptionalLong leasedIndex() {
            return OptionalLong.of(0);
        }

        @Override
        public CompletionStage<Long> readIndex() {
            return CompletableFuture.completedFuture(0L);
        }
    }
}
