package io.shareddb.cluster.role;

import io.shareddb.engine.BrokenEngineException;
import io.shareddb.engine.DataDirectory;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineFamily;
import io.shareddb.engine.EngineInfo;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.EngineState;
import io.shareddb.engine.IncompleteSnapshotException;
import io.shareddb.engine.ReadEviction;
import io.shareddb.engine.RelayAddress;
import io.shareddb.engine.RelayEngine;
import io.shareddb.engine.role.CaptureSession;
import io.shareddb.engine.role.CaptureSessionFactory;
import io.shareddb.engine.snapshot.PhysicalReplica;
import io.shareddb.engine.snapshot.SnapshotLoader;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * An in-memory engine that fakes the process, the administration interface and the capture. It records the calls that
 * it receives. A test can run an action before each call and can make the call fail.
 */
final class FakeEngine implements EngineProcess, DataDirectory, RelayEngine, CaptureSessionFactory {
    private final EngineFamily family = new ToyFamily();
    private final FakeHistory history;
    private final ManualRoleExecutor executor;

    final List<String> calls = new ArrayList<>();
    IntConsumer beforeCall = number -> {};

    /** The calls that fail until the engine restarts. */
    final Map<String, EngineException> failingCalls = new HashMap<>();

    // Persistent state.
    String applied = "";
    Optional<String> originated = Optional.empty();
    boolean empty = true;
    boolean broken;
    boolean hasDiskSpace = true;
    boolean managed = true;
    boolean partlyLoaded;
    boolean sessionsLost;
    Optional<String> distrustReason = Optional.empty();
    Optional<PhysicalReplica> replica = Optional.empty();

    // Volatile state.
    boolean applierBlocked;
    final List<ReadEviction> evictions = new ArrayList<>();
    boolean unresponsive;
    boolean ignoresNewConnections;
    boolean loginsWaitForLock;
    boolean refusesNewConnections;
    boolean idle;
    int stateQueries;
    boolean alive;
    boolean following;
    boolean writable;
    boolean capturing;
    boolean stuckCommit;
    Optional<String> followError = Optional.empty();
    CompletableFuture<Void> epochOpened = new CompletableFuture<>();
    Duration epochOpenDelay = Duration.ZERO;
    boolean opensEpochImmediately = true;
    boolean catchesUp = true;
    boolean refusesTransactions;
    private CompletableFuture<Integer> exited = new CompletableFuture<>();
    private Optional<Consumer<Throwable>> captureLostListener = Optional.empty();

    FakeEngine(FakeHistory history, ManualRoleExecutor executor) {
        this.executor = executor;
        this.history = history;
    }

    private void recordCall(String call) {
        beforeCall.accept(calls.size());
        calls.add(call);
        EngineException failure = failingCalls.get(call);
        if (failure != null) {
            throw failure;
        }
    }

    private void requireAlive() {
        if (!alive) {
            throw new EngineException("connection refused");
        }
    }

    /** Simulates a crash of the engine process. */
    void crash() {
        if (alive) {
            alive = false;
            following = false;
            writable = false;
            stuckCommit = false;
            exited.complete(139);
        }
    }

    void loseCapture(String reason) {
        loseCapture(new EngineException(reason));
    }

    void loseCapture(EngineException cause) {
        if (capturing) {
            capturing = false;
            captureLostListener.ifPresent(listener -> listener.accept(cause));
        }
    }

    // ---- process

    @Override
    public boolean start() {
        recordCall("start");
        failingCalls.clear();
        if (broken) {
            throw new BrokenEngineException("Can't init tc log");
        }
        boolean initialized = empty;
        ignoresNewConnections = false;
        sessionsLost = false;
        empty = false;
        alive = true;
        following = false;
        writable = false;
        followError = Optional.empty();
        exited = new CompletableFuture<>();
        return initialized;
    }

    @Override
    public void probeConnection(Runnable onReply) throws IOException {
        if (loginsWaitForLock) {
            onReply.run();
        }
        if (ignoresNewConnections || loginsWaitForLock) {
            throw new SocketTimeoutException();
        }
        if (refusesNewConnections) {
            throw new EngineException("Too many connections");
        }
    }

    @Override
    public boolean hasDiskSpace() {
        return hasDiskSpace;
    }

    @Override
    public Optional<DataDirectory> data() {
        return managed ? Optional.of(this) : Optional.empty();
    }

    @Override
    public Optional<PhysicalReplica> physicalReplica() {
        return replica;
    }

    @Override
    public void kill() {
        calls.add("kill");
        if (alive) {
            alive = false;
            unresponsive = false;
            following = false;
            writable = false;
            stuckCommit = false;
            exited.complete(137);
        }
    }

    @Override
    public void stop(Duration grace) {
        recordCall("stop");
        alive = false;
        following = false;
        writable = false;
        exited.complete(0);
    }

    @Override
    public CompletionStage<Integer> whenExited() {
        return exited;
    }

    @Override
    public boolean isAlive() {
        return alive;
    }

    @Override
    public void setIdle(boolean nowIdle) {
        idle = nowIdle;
    }

    @Override
    public long pid() {
        return alive ? 4711 : 0;
    }

    @Override
    public RelayEngine administer() {
        return this;
    }

    @Override
    public EngineFamily family() {
        return family;
    }

    @Override
    public void wipe() {
        recordCall("wipe");
        applied = "";
        originated = Optional.empty();
        empty = true;
        broken = false;
        partlyLoaded = false;
    }

    @Override
    public Optional<String> distrustReason() {
        return distrustReason;
    }

    @Override
    public void trustData() {
        distrustReason = Optional.empty();
    }

    @Override
    public void sync() {
        recordCall("sync");
    }

    @Override
    public void close() {}

    // ---- administration

    @Override
    public EngineInfo info() {
        if (sessionsLost) { // Fails only once, because a pool detects lost connections on first use.
            sessionsLost = false;
            throw new EngineException("No operations allowed after connection closed");
        }
        return new EngineInfo("MariaDB", "11.4.5-MariaDB-log", 3306);
    }

    @Override
    public EngineState state() {
        stateQueries++;
        requireAlive();
        if (unresponsive) {
            executor.simulateBlocking(Duration.ofMillis(1));
            throw new EngineException("Connection is not available, request timed out");
        }
        if (sessionsLost) {
            sessionsLost = false;
            throw new EngineException("No operations allowed after connection closed");
        }
        return new EngineState(
                family.parsePosition(applied),
                originated.map(family::parseTransactionId),
                following,
                followError,
                !writable);
    }

    @Override
    public void prepare() {
        recordCall("prepare");
        requireAlive();
        following = false;
        writable = false;
        followError = Optional.empty();
        if (partlyLoaded) {
            throw new IncompleteSnapshotException("the loading of a copy was interrupted");
        }
    }

    @Override
    public void follow(RelayAddress relay, EnginePosition from) {
        recordCall("follow " + from.text());
        requireAlive();
        if (writable) {
            throw new IllegalStateException("follow() was called while the engine is writable");
        }
        applied = from.text();
        following = true;
        apply();
    }

    /** Applies the committed transactions as if the relay had sent them. */
    void apply() {
        if (following
                && refusesTransactions
                && !applied.equals(history.committed().position().text())) {
            following = false;
            followError = Optional.of("error 1005: Can't create table");
        } else if (following && catchesUp) {
            applied = history.committed().position().text();
        }
    }

    @Override
    public boolean unblockApplier(ReadEviction eviction, Duration minAge, ReadEviction.Readers readers) {
        if (applierBlocked && eviction != ReadEviction.NONE) {
            evictions.add(eviction);
        }
        return applierBlocked;
    }

    @Override
    public void stopFollowing() {
        recordCall("stopFollowing");
        requireAlive();
        following = false;
    }

    @Override
    public boolean awaitApplied(EnginePosition position, Duration timeout) {
        recordCall("awaitApplied");
        requireAlive();
        apply();
        boolean reached = applied.equals(position.text());
        if (!reached) {
            executor.simulateBlocking(timeout);
        }
        return reached;
    }

    @Override
    public void prepareToLead(long epoch) {
        recordCall("prepareToLead " + epoch);
        requireAlive();
        if (following) {
            throw new IllegalStateException("prepareToLead() was called while the engine is following");
        }
    }

    @Override
    public void syncCommits(boolean everyCommit) {
        recordCall("syncCommits " + everyCommit);
        requireAlive();
    }

    @Override
    public void openForWrites() {
        recordCall("openForWrites");
        requireAlive();
        if (following || !capturing) {
            throw new IllegalStateException("openForWrites() was called while following or without a capture");
        }
        writable = true;
    }

    @Override
    public boolean closeForWrites(Duration timeout) {
        recordCall("closeForWrites");
        requireAlive();
        if (stuckCommit) {
            return false;
        }
        writable = false;
        return true;
    }

    @Override
    public void applyInParallel(boolean parallel) {
        recordCall("applyInParallel " + parallel);
    }

    @Override
    public void expectWriters(int writers) {
        recordCall("expectWriters " + writers);
        requireAlive();
    }

    @Override
    public SnapshotSource snapshotSource() {
        throw new UnsupportedOperationException();
    }

    @Override
    public SnapshotLoader snapshotLoader() {
        recordCall("load");
        requireAlive();
        return (in, progress) -> {
            applied = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            originated = Optional.empty();
            partlyLoaded = false;
            sessionsLost = true;
            return family.parsePosition(applied);
        };
    }

    // ---- capture

    @Override
    public CaptureSession connect(long epoch, Consumer<Throwable> onLost) {
        recordCall("connectCapture " + epoch);
        requireAlive();
        capturing = true;
        captureLostListener = Optional.of(onLost);
        epochOpened = new CompletableFuture<>();
        CompletableFuture<Void> result = epochOpened;
        return new CaptureSession() {
            private boolean closed;

            @Override
            public CompletionStage<Void> openEpoch() {
                recordCall("openEpoch");
                if (!epochOpenDelay.isZero()) {
                    executor.schedule(epochOpenDelay, this::commitEpoch);
                } else if (opensEpochImmediately) {
                    commitEpoch();
                }
                return result;
            }

            private void commitEpoch() {
                if (!closed) {
                    history.openEpoch(epoch, RoleFixture.LOCAL_ID.value());
                    result.complete(null);
                }
            }

            @Override
            public void close() {
                closed = true;
                calls.add("closeCapture");
                capturing = false;
            }
        };
    }
}
