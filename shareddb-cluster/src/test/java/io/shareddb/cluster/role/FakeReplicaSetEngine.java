package io.shareddb.cluster.role;

import io.shareddb.cluster.FakeLog;
import io.shareddb.engine.BrokenEngineException;
import io.shareddb.engine.DataDirectory;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineFamily;
import io.shareddb.engine.EngineInfo;
import io.shareddb.engine.ReplicaSetEngine;
import io.shareddb.engine.ReplicaSetProcess;
import io.shareddb.engine.role.CaptureSession;
import io.shareddb.engine.role.CaptureSessionFactory;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.history.ReadableHistory;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.WriteOrder;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** An in-memory member of a replica set. After an empty start, the engine copies data until the test sets its state. */
final class FakeReplicaSetEngine implements ReplicaSetProcess, DataDirectory, ReplicaSetEngine, CaptureSessionFactory {
    private final FakeHistory history;
    private CompletableFuture<Integer> exited = CompletableFuture.completedFuture(0);

    MemberState state = MemberState.SECONDARY;
    boolean empty;
    boolean hasDiskSpace = true;
    boolean unresponsive;
    boolean ignoresNewConnections;
    Optional<EngineException> startFailure = Optional.empty();
    int starts;
    int wipes;
    boolean winsElections = true;
    boolean othersCatchUp = true;
    boolean caughtUp = true;
    boolean capturing;
    Consumer<Throwable> onCaptureLost = failure -> {};
    List<NodeId> voters = List.of();
    Set<NodeId> silent = Set.of();
    final List<String> calls = new ArrayList<>();

    FakeReplicaSetEngine(FakeHistory history) {
        this.history = history;
    }

    /** Ends the process, and makes it fail on its files from now on. */
    void corrupt() {
        startFailure = Optional.of(new BrokenEngineException("an assertion failed"));
        kill();
    }

    /** Ends the process and deletes its files, as a replaced disk does. */
    void loseFiles() {
        empty = true;
        kill();
    }

    @Override
    public boolean start() {
        starts++;
        if (startFailure.isPresent()) {
            throw startFailure.get();
        }
        boolean wasEmpty = empty;
        state = wasEmpty ? MemberState.SYNCING : state;
        empty = false;
        ignoresNewConnections = false;
        unresponsive = false;
        exited = new CompletableFuture<>();
        return wasEmpty;
    }

    @Override
    public void probeConnection(Runnable onReply) throws IOException {
        if (ignoresNewConnections) {
            throw new SocketTimeoutException();
        }
    }

    @Override
    public void wipe() {
        wipes++;
        empty = true;
        startFailure = Optional.empty();
    }

    @Override
    public boolean isEmpty() {
        return empty;
    }

    @Override
    public boolean hasDiskSpace() {
        return hasDiskSpace;
    }

    @Override
    public void kill() {
        exited.complete(137);
    }

    @Override
    public void stop(Duration grace) {
        exited.complete(0);
    }

    @Override
    public CompletionStage<Integer> whenExited() {
        return exited;
    }

    @Override
    public boolean isAlive() {
        return !exited.isDone();
    }

    @Override
    public MemberState memberState() {
        if (!isAlive() || unresponsive) {
            throw new EngineException("the engine does not respond");
        }
        return state;
    }

    @Override
    public Set<NodeId> findHealthy(List<NodeId> members) {
        return members.stream().filter(member -> !silent.contains(member)).collect(Collectors.toSet());
    }

    @Override
    public void stepUp(Duration timeout) {
        calls.add("stepUp");
        if (!winsElections) {
            throw new EngineException("another member is ahead");
        }
        state = MemberState.PRIMARY;
    }

    @Override
    public Write lastWrite() {
        return new Write(WriteOrder.NONE, 0);
    }

    @Override
    public Optional<String> findSyncObstacle() {
        return Optional.empty();
    }

    @Override
    public void captureMarker(ReadableHistory unused) {
        if (memberState() != MemberState.PRIMARY) {
            throw new EngineException("not primary");
        }
        history.commit("1-" + (history.committed().seq() + 1));
    }

    @Override
    public boolean closeForWrites(Duration timeout) {
        if (!othersCatchUp) {
            return false;
        }
        state = MemberState.SECONDARY;
        return true;
    }

    @Override
    public boolean awaitApplied(EnginePosition position, Duration timeout) {
        return caughtUp;
    }

    @Override
    public boolean reconfigure(Members members) {
        voters = members.voters();
        return true;
    }

    @Override
    public EngineInfo info() {
        return new EngineInfo("Toy", "1.0.0", 1);
    }

    @Override
    public long pid() {
        return isAlive() ? 4711 : 0;
    }

    @Override
    public Path socketOf(NodeId node) {
        return Path.of(node.value());
    }

    @Override
    public Optional<DataDirectory> data() {
        return Optional.of(this);
    }

    @Override
    public ReplicaSetEngine administer() {
        return this;
    }

    @Override
    public EngineFamily family() {
        return new ToyFamily();
    }

    @Override
    public void initiate(Members members) {
        calls.add("initiate");
        state = MemberState.SECONDARY;
    }

    @Override
    public void initialize() {
        calls.add("initialize");
    }

    @Override
    public void recover(List<String> formerClusters, Members members) {
        calls.add("recover");
    }

    @Override
    public CaptureSession connect(long epoch, Consumer<Throwable> onLost) {
        capturing = true;
        onCaptureLost = onLost;
        return new CaptureSession() {
            @Override
            public CompletionStage<Void> openEpoch() {
                history.openEpoch(epoch, FakeLog.LOCAL_ID.value());
                return CompletableFuture.completedFuture(null);
            }

            @Override
            public void close() {
                capturing = false;
            }
        };
    }

    @Override
    public void sync() {}

    @Override
    public void close() {}
}
