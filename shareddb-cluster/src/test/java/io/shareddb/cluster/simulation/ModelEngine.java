package io.shareddb.cluster.simulation;

import io.shareddb.cluster.role.ToyFamily;
import io.shareddb.engine.DataDirectory;
import io.shareddb.engine.DivergedException;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineFamily;
import io.shareddb.engine.EngineInfo;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.EngineState;
import io.shareddb.engine.IncompleteSnapshotException;
import io.shareddb.engine.RelayAddress;
import io.shareddb.engine.RelayEngine;
import io.shareddb.engine.StartValues;
import io.shareddb.engine.snapshot.FileSnapshots;
import io.shareddb.engine.snapshot.SnapshotLoader;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated managed engine that behaves like MariaDB. A commit writes its transaction to the binlog and then waits
 * for an acknowledgement. The applier stores its position in the tables, and a start truncates unacknowledged
 * transactions.
 *
 * <p>The engine outlives the operator process. Calls to it consume virtual time.
 */
final class ModelEngine implements EngineProcess, DataDirectory, RelayEngine {
    private static final String FOLLOWER_ORIGIN = "0-1";
    private static final int DDL_INTERVAL = 5;

    /** The time after which a connection attempt fails. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /**
     * The optional behaviors of an engine.
     *
     * @param fileSnapshots whether its files can be replaced with those of another engine
     * @param ddl whether some of its transactions are DDL statements
     * @param hanging whether it occasionally hangs, either temporarily or until it is killed
     */
    record Features(boolean fileSnapshots, boolean ddl, boolean hanging) {
        /** An engine without optional behaviors. */
        static final Features NONE = new Features(false, false, false);
    }

    /** A commit that waits for its acknowledgement. */
    private record PendingCommit(ModelTransaction transaction, Consumer<Result> onResult) {}

    /** A message that arrived while the engine was hanging. */
    private record DeferredMessage(Runnable onResume, Runnable onLost) {}

    /** The outcome of a commit as the session sees it. */
    sealed interface Result {
        /** The engine responded with OK. */
        record Done(TransactionId transactionId) implements Result {}

        /** The engine rolled the transaction back before it became visible. */
        record Refused() implements Result {}

        /** The connection was lost. */
        record Lost() implements Result {}
    }

    private final EngineFamily family = new ToyFamily();
    private final String name;
    private final ModelDisk disk = new ModelDisk();
    private final Random random;
    private final Features features;
    private final @Nullable ModelFiles files;
    private SimulatedProcess operator;
    private Optional<StartValues> startValues = Optional.empty();

    // Volatile state.
    private boolean alive;
    private boolean following;
    private boolean writable;
    private boolean closing;
    private boolean syncsEveryCommit = true;
    private String origin = FOLLOWER_ORIGIN;
    private Optional<String> followError = Optional.empty();
    private boolean hanging;
    private final Deque<DeferredMessage> deferredMessages = new ArrayDeque<>();
    private final Deque<PendingCommit> pendingCommits = new ArrayDeque<>();
    private @Nullable ModelCapture capture;
    private CompletableFuture<Integer> exited = new CompletableFuture<>();
    private int applierGeneration; // Incremented to cancel the previous applier.
    private Runnable onFollow = () -> {};

    ModelEngine(String name, SimulatedProcess operator, Random random, Features features) {
        this.name = name;
        this.operator = operator;
        this.random = random;
        this.features = features;
        this.files = features.fileSnapshots() ? new ModelFiles(family, this::replaceFiles) : null;
    }

    /** Attaches the engine to a new operator process. */
    void attachOperator(SimulatedProcess process, Runnable followListener) {
        operator = process;
        onFollow = followListener;
    }

    ModelDisk disk() {
        return disk;
    }

    // ---- faults and clock

    /** Simulates a crash or a kill of the engine process. */
    void crash() {
        if (!alive) {
            return;
        }
        alive = false;
        following = false;
        writable = false;
        closing = false;
        hanging = false;
        applierGeneration++;
        List<DeferredMessage> undelivered = List.copyOf(deferredMessages);
        deferredMessages.clear();
        undelivered.forEach(message -> message.onLost().run());
        List<PendingCommit> lost = List.copyOf(pendingCommits);
        pendingCommits.clear();
        lost.forEach(commit -> commit.onResult().accept(new Result.Lost()));
        ModelCapture connected = capture;
        capture = null;
        if (connected != null) {
            connected.onDisconnected();
        }
        exited.complete(137);
    }

    /** Makes the engine unresponsive while its process stays alive. */
    void hang() {
        hanging = alive;
    }

    /** Ends a hang and processes the messages that arrived during it. */
    void resume() {
        hanging = false;
        while (!hanging && !deferredMessages.isEmpty()) {
            deferredMessages.remove().onResume().run();
        }
        ModelCapture connected = capture;
        if (connected != null) {
            connected.wake();
        }
    }

    /** Simulates a power loss of the machine. */
    void losePower() {
        crash();
        disk.losePower(random);
    }

    /** Simulates the loss of the data directory. */
    void loseFiles() {
        crash();
        disk.wipe();
    }

    /** Runs the engine's periodic background sync. */
    void tick() {
        if (isResponsive()) {
            disk.backgroundSync();
        }
    }

    // ---- sessions

    /**
     * Commits a transaction for a session. The callback receives the result once the engine has the acknowledgement.
     */
    void commit(List<String> keys, Consumer<Result> onResult) {
        if (!alive) {
            onResult.accept(new Result.Lost());
            return;
        }
        if (hanging) {
            deferredMessages.add(
                    new DeferredMessage(() -> commit(keys, onResult), () -> onResult.accept(new Result.Lost())));
            return;
        }
        if (!writable || closing) {
            onResult.accept(new Result.Refused());
            return;
        }
        ModelTransaction transaction = new ModelTransaction(origin + "-" + disk.nextNumber(), List.copyOf(keys));
        if (features.ddl() && transaction.number() % DDL_INTERVAL == 0) {
            disk.executeDdl(transaction);
        } else {
            disk.appendToBinlog(transaction);
        }
        pendingCommits.add(new PendingCommit(transaction, onResult));
        ModelCapture connected = capture;
        if (connected != null) {
            connected.wake();
        }
    }

    /** Acknowledges all binlog transactions up to and including {@code transactionId}. */
    void acknowledge(ModelCapture from, String transactionId) {
        if (from != capture) {
            return;
        }
        if (hanging) {
            deferredMessages.add(new DeferredMessage(() -> acknowledge(from, transactionId), () -> {}));
            return;
        }
        long number = ModelTransaction.number(transactionId);
        while (!pendingCommits.isEmpty()
                && pendingCommits.element().transaction().number() <= number) {
            release(pendingCommits.remove());
        }
    }

    private void release(PendingCommit commit) {
        disk.commit(commit.transaction());
        if (syncsEveryCommit) {
            disk.backgroundSync();
        } else {
            disk.markUnsynced();
        }
        commit.onResult()
                .accept(new Result.Done(
                        family.parseTransactionId(commit.transaction().transactionId())));
    }

    /** Simulates {@code KILL} of all waiting sessions, whose commits then complete without an acknowledgement. */
    void releasePendingCommits() {
        while (!pendingCommits.isEmpty()) {
            release(pendingCommits.remove());
        }
    }

    // ---- capture and applier

    /** Returns whether the engine is running and not hanging. */
    boolean isResponsive() {
        return alive && !hanging;
    }

    /**
     * Blocks for the duration of a connection attempt.
     *
     * @return whether the attempt succeeded
     */
    boolean tryConnect() {
        return await(() -> !hanging, CONNECT_TIMEOUT) && alive;
    }

    void attach(ModelCapture connecting) {
        capture = connecting;
    }

    void detach(ModelCapture leaving) {
        if (capture == leaving) {
            capture = null;
        }
    }

    /** Returns the first local transaction after {@code number}, or null if there is none yet. */
    @Nullable
    ModelTransaction nextTransactionAfter(long number) {
        for (ModelTransaction transaction : disk.binlog()) {
            if (transaction.number() > number) {
                return transaction;
            }
        }
        return null;
    }

    /** Returns the generation of the running applier, or 0 if none is running. */
    int runningApplierGeneration() {
        return alive && following ? applierGeneration : 0;
    }

    /** Applies a replicated transaction. Returns false if the applier stops at it. */
    boolean apply(ModelTransaction transaction) {
        String conflict = disk.findConflictingKey(transaction);
        if (conflict != null) {
            failApplier("error 1062: Duplicate entry '" + conflict + "' in " + transaction.transactionId());
            return false;
        }
        disk.applyReplicated(transaction);
        return true;
    }

    void failApplier(String problem) {
        following = false;
        applierGeneration++;
        followError = Optional.of(problem);
    }

    // ---- process

    private boolean await(BooleanSupplier condition, Duration timeout) {
        return operator.await(() -> !alive || condition.getAsBoolean(), timeout);
    }

    private void simulateLatency(int maxMillis) {
        operator.sleep(SimulatedProcess.micros(50 + random.nextInt(maxMillis * 1_000)));
    }

    private void requireResponse() {
        requireResponse(READ_TIMEOUT);
    }

    private void requireResponse(Duration timeout) {
        if (hanging && !await(() -> !hanging, random.nextBoolean() ? CONNECT_TIMEOUT : timeout)) {
            throw new EngineException("the engine does not respond");
        }
        if (!alive) {
            throw new EngineException("connection refused");
        }
    }

    @Override
    public boolean start() {
        crash(); // Kills the process that a previous operator left running.
        operator.sleep(Duration.ofMillis(100 + random.nextInt(500)));
        if (random.nextInt(40) == 0) {
            throw new EngineException("the port is in use");
        }
        startValues.ifPresent(ModelEngine::startWith);
        boolean initialized = disk.isEmpty();
        disk.initialize();
        disk.recover();
        alive = true;
        following = false;
        writable = false;
        syncsEveryCommit = true;
        origin = FOLLOWER_ORIGIN;
        followError = Optional.empty();
        exited = new CompletableFuture<>();
        return initialized;
    }

    /** Refuses any setting, so that the engine falls back to its defaults. */
    private static void startWith(StartValues values) {
        try {
            values.start(settings -> {
                if (!settings.isEmpty()) {
                    throw new EngineException("unknown option");
                }
                return settings;
            });
        } catch (InterruptedException e) {
            throw new IllegalStateException("unexpected interrupt", e);
        }
    }

    void startValues(StartValues values) {
        startValues = Optional.of(values);
    }

    @Override
    public Optional<StartValues> startValues() {
        return startValues;
    }

    @Override
    public Optional<DataDirectory> data() {
        return Optional.of(this);
    }

    @Override
    public void kill() {
        crash();
    }

    /** Shuts the engine down, which releases the waiting commits. */
    @Override
    public void stop(Duration grace) {
        if (alive) {
            simulateLatency(200);
            if (await(() -> !hanging, grace)) {
                releasePendingCommits();
                disk.sync();
            }
            crash();
        }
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
        if (alive) {
            throw new IllegalStateException("the engine was wiped while running");
        }
        disk.wipe();
    }

    @Override
    public void sync() {
        operator.sleep(Duration.ofMillis(random.nextInt(30)));
        disk.sync();
    }

    @Override
    public void close() {}

    // ---- administration

    @Override
    public EngineInfo info() {
        requireResponse();
        return new EngineInfo(family.product(), "1.0.0", 3306);
    }

    @Override
    public EngineState state() {
        simulateLatency(2);
        requireResponse();
        return new EngineState(
                family.parsePosition(disk.position()),
                Optional.of(disk.lastLogged())
                        .filter(transactionId -> !transactionId.isEmpty())
                        .map(family::parseTransactionId),
                following,
                followError,
                !writable);
    }

    @Override
    public void prepare() {
        simulateLatency(10);
        requireResponse();
        stopApplier();
        closing = true;
        boolean closed = await(pendingCommits::isEmpty, Duration.ofSeconds(5));
        closing = false;
        requireResponse();
        if (!closed) {
            throw new EngineException("error 1205: Lock wait timeout exceeded");
        }
        writable = false;
        if (disk.partlyLoaded()) {
            throw new IncompleteSnapshotException("the loading of a copy was interrupted");
        }
    }

    private void stopApplier() {
        following = false;
        applierGeneration++;
        followError = Optional.empty();
    }

    @Override
    public void follow(RelayAddress relay, EnginePosition from) {
        simulateLatency(10);
        requireResponse();
        if (disk.partlyLoaded()) {
            throw new IncompleteSnapshotException("the loading of a copy was interrupted");
        }
        if (writable) {
            throw new IllegalStateException(name + " was told to follow while writable");
        }
        stopApplier();
        origin = FOLLOWER_ORIGIN;
        String lastLocalGtid = disk.lastLogged();
        boolean endsBeforeStart = ModelTransaction.number(lastLocalGtid) < ModelTransaction.number(from.text());
        if (!lastLocalGtid.isEmpty() && !lastLocalGtid.equals(from.text()) && !endsBeforeStart) {
            throw new DivergedException(
                    "the binlog ends with " + lastLocalGtid + ", which is not at or before " + from.text());
        }
        if (!disk.position().equals(from.text())) {
            disk.setPosition(from.text());
        }
        following = true;
        onFollow.run();
    }

    @Override
    public void stopFollowing() {
        simulateLatency(20);
        requireResponse(LEADER_READ_TIMEOUT);
        stopApplier();
    }

    @Override
    public boolean awaitApplied(EnginePosition position, Duration timeout) {
        boolean reached = await(
                () -> ModelTransaction.number(disk.position()) >= ModelTransaction.number(position.text()), timeout);
        requireResponse(LEADER_READ_TIMEOUT);
        return reached;
    }

    @Override
    public void prepareToLead(long epoch) {
        simulateLatency(10);
        requireResponse(LEADER_READ_TIMEOUT);
        if (following) {
            throw new IllegalStateException(name + " was prepared to lead while following");
        }
        origin = ToyFamily.origin(epoch);
        syncsEveryCommit = true;
    }

    @Override
    public void syncCommits(boolean everyCommit) {
        simulateLatency(2);
        requireResponse(LEADER_READ_TIMEOUT);
        syncsEveryCommit = everyCommit;
    }

    @Override
    public void openForWrites() {
        simulateLatency(5);
        requireResponse(LEADER_READ_TIMEOUT);
        if (following) {
            throw new IllegalStateException(name + " was opened for writes while following");
        }
        writable = true;
    }

    @Override
    public boolean closeForWrites(Duration timeout) {
        simulateLatency(5);
        requireResponse(CLOSE_READ_TIMEOUT.plus(timeout));
        closing = true;
        boolean closed = await(pendingCommits::isEmpty, timeout);
        closing = false;
        requireResponse(CLOSE_READ_TIMEOUT);
        writable &= !closed;
        return closed;
    }

    @Override
    public void applyInParallel(boolean parallel) {
        requireResponse(LEADER_READ_TIMEOUT);
    }

    @Override
    public void expectWriters(int writers) {
        requireResponse(LEADER_READ_TIMEOUT);
    }

    // ---- snapshots

    @Override
    public SnapshotSource snapshotSource() {
        throw new UnsupportedOperationException("snapshots are taken with takeSnapshot()");
    }

    /**
     * Returns a serialized snapshot of all committed transactions. It excludes DDL statements that are already visible
     * but still wait for an acknowledgement.
     */
    String takeSnapshot() {
        Set<String> pendingGtids = new HashSet<>();
        pendingCommits.forEach(commit -> pendingGtids.add(commit.transaction().transactionId()));
        List<ModelTransaction> transactions = disk.transactions().stream()
                .filter(transaction -> !pendingGtids.contains(transaction.transactionId()))
                .toList();
        String last = transactions.stream()
                .max(Comparator.comparingLong(ModelTransaction::number))
                .map(ModelTransaction::transactionId)
                .orElse(disk.position());
        return new ModelSnapshot(last, transactions).serialize();
    }

    @Override
    public Optional<FileSnapshots> fileSnapshots() {
        return Optional.ofNullable(files);
    }

    /**
     * Deletes the data directory and moves the received one into its place. The operator may terminate between the two
     * steps.
     */
    private void replaceFiles(ModelSnapshot snapshot) {
        if (alive) {
            throw new IllegalStateException("the engine's files were replaced while it was running");
        }
        disk.wipe();
        simulateLatency(20);
        disk.initialize();
        disk.finishLoading(snapshot.content(), snapshot.position());
    }

    @Override
    public SnapshotLoader snapshotLoader() {
        requireResponse();
        return (in, progress) -> {
            disk.beginLoading();
            String text = read(in);
            ModelSnapshot snapshot = ModelSnapshot.parse(text);
            requireResponse();
            disk.finishLoading(snapshot.content(), snapshot.position());
            return family.parsePosition(snapshot.position());
        };
    }

    private String read(InputStream in) throws IOException {
        StringBuilder text = new StringBuilder();
        byte[] buffer = new byte[1024];
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            requireResponse();
            text.append(new String(buffer, 0, count, StandardCharsets.US_ASCII));
        }
        return text.toString();
    }
}
