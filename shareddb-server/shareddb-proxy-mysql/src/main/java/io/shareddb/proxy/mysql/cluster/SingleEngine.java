package io.shareddb.proxy.mysql.cluster;

import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;
import io.shareddb.proxy.CommitGate;
import io.shareddb.proxy.CommittedHistory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A {@link ClusterAccess} and {@link CommitGate} for a proxy in front of one engine, without replication. The engine is
 * always the leader, and a commit is final as soon as the engine reports it. Immutable.
 *
 * <p>There is no Raft log, so the sequence number stays 0, and commit tokens and binlog readers are not supported.
 */
public final class SingleEngine implements ClusterAccess, CommitGate {
    private static final long EPOCH = 1;
    private static final RoleView LEADING =
            new RoleView(NodeState.LEADING, "", EPOCH, Optional.of(new NodeId("single")), true, true, false);

    private final LocalEngine engine;
    private final CommittedHistory history;

    /** Creates the view of {@code engine}, which the caller starts, stops and keeps writable. */
    public SingleEngine(LocalEngine engine) {
        this.engine = engine;
        this.history = new EmptyHistory(engine.flavor().parsePosition(""));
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
    public Optional<InetSocketAddress> leaderEndpoint() {
        return Optional.empty();
    }

    @Override
    public List<InetSocketAddress> otherEndpoints() {
        return List.of();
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
        public CompletionStage<Long> readIndex() {
            return CompletableFuture.completedFuture(0L);
        }
    }
}
