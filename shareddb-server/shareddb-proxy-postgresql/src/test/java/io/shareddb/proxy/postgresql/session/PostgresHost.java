package io.shareddb.proxy.postgresql.session;

import io.shareddb.engine.DataDirectory;
import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineFamily;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.postgresql.server.AlterSystem;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.FakeHost;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A {@link FakeHost} with a PostgreSQL engine, whose confirmations the test controls. */
public final class PostgresHost extends FakeHost {
    /** The unanswered calls of {@link PostgresServer#confirmCommits}, oldest first. */
    final Queue<CompletableFuture<Boolean>> confirmations = new ArrayDeque<>();

    /** Runs on the thread that queries the engine, before the query fails. */
    public Runnable onQuery = () -> {};

    /** Blocks the thread that searches the log. The search fails afterwards. */
    final CompletableFuture<Boolean> searchReleased = new CompletableFuture<>();

    boolean engineRunning = true;
    boolean allowsStaleReads;
    long committedSeq;

    /** The results of {@link CommittedHistory#readIndex} and {@link CommittedHistory#leaderReadIndex}. */
    CompletableFuture<Long> readIndex = CompletableFuture.failedFuture(new IOException("no leader"));

    CompletableFuture<Long> leaderReadIndex = readIndex;

    /** The result of {@link PostgresServer#whenVisible}. */
    CompletableFuture<Void> visible = CompletableFuture.completedFuture(null);

    @Override
    public boolean allowsStaleReads() {
        return allowsStaleReads;
    }

    @Override
    public CommittedHistory history() {
        return new FakeHistory();
    }

    @Override
    public Optional<EngineProcess> runningEngine() {
        return engineRunning ? Optional.of(new FakeServer()) : Optional.empty();
    }

    @Override
    public Optional<LogHistory> transactions() {
        if (Thread.currentThread().getName().contains("proxy-outcomes")) {
            searchReleased.join();
        }
        return Optional.empty();
    }

    private final class FakeHistory implements CommittedHistory {
        @Override
        public long committedSeq() {
            return committedSeq;
        }

        @Override
        public long appliedSeq() {
            return 0;
        }

        @Override
        public EnginePosition position() {
            return WalPosition.EMPTY;
        }

        @Override
        public Duration lag() {
            return Duration.ZERO;
        }

        @Override
        public CompletionStage<Void> whenCommitted(long seq) {
            return new CompletableFuture<>();
        }

        @Override
        public CompletionStage<Long> readIndex() {
            return readIndex;
        }

        @Override
        public CompletionStage<Long> leaderReadIndex() {
            return leaderReadIndex;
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
        public void alterSystem(AlterSystem statement, String role, String author) {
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
        public CompletionStage<Void> whenVisible(WalPosition position) {
            return visible;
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
        public long catalogVersion() {
            return 0;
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
