package io.shareddb.cluster.simulation;

import io.shareddb.cluster.role.ToyFamily;
import io.shareddb.engine.DivergedException;
import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineFamily;
import io.shareddb.engine.EngineInfo;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.EngineState;
import io.shareddb.engine.IncompleteCopyException;
import io.shareddb.engine.RelayAddress;
import io.shareddb.engine.snapshot.FileCopies;
import io.shareddb.engine.snapshot.SnapshotLoader;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.Gtid;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A simulated managed engine that behaves like MariaDB. A commit writes its transaction to the binlog and then waits
 * for an acknowledgement. The applier stores its position in the tables, and a start truncates unacknowledged
 * transactions.
 *
 * <p>The engine outlives the operator process. Calls to it consume virtual time.
 */
final class ModelEngine implements EngineProcess, Engine {
    private static final String FOLLOWER = "0-1";
    private static final int DEFINITION_EVERY = 5;

    /** The time after which a connection attempt fails. */
    private static final Duration CONNECTING = Duration.ofSeconds(5);

    /**
     * The optional behaviours of an engine.
     *
     * @param files whether its files can be replaced with those of another engine
     * @param definitions whether some of its transactions are DDL statements
     * @param hanging whether it occasionally hangs, either temporarily or until it is killed
     */
    record Kind(boolean files, boolean definitions, boolean hanging) {
        /** An engine without optional behaviours. */
        static final Kind PLAIN = new Kind(false, false, false);
    }

    /** A commit that waits for its acknowledgement. */
    private record Waiting(ModelTransaction transaction, Consumer<Result> told) {}

    /** A message that arrived while the engine was hanging. */
    private record Unread(Runnable resumed, Runnable lost) {}

    /** The outcome of a commit as the session sees it. */
    sealed interface Result {
        /** The engine responded with OK. */
        record Done(Gtid gtid) implements Result {}

        /** The engine rolled the transaction back before it became visible. */
        record Refused() implements Result {}

        /** The connection was lost. */
        record Lost() implements Result {}
    }

    private final EngineFamily family = new ToyFamily();
    private final String name;
    private final ModelDisk disk = new ModelDisk();
    private final Random random;
    private final Kind kind;
    private final @Nullable ModelFiles files;
    private Life operator;

    // Volatile state.
    private boolean alive;
    private boolean following;
    private boolean open;
    private boolean closing;
    private boolean syncsEach = true;
    private String origin = FOLLOWER;
    private Optional<String> followError = Optional.empty();
    private boolean hangs;
    private final Deque<Unread> unread = new ArrayDeque<>();
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private @Nullable ModelCapture capture;
    private CompletableFuture<Integer> exited = new CompletableFuture<>();
    private int applierRuns; // Incremented to cancel the previous applier.
    private Runnable onFollow = () -> {};

    ModelEngine(String name, Life operator, Random random, Kind kind) {
        this.name = name;
        this.operator = operator;
        this.random = random;
        this.kind = kind;
        this.files = kind.files() ? new ModelFiles(family, this::replaceBy) : null;
    }

    /** Attaches the engine to a new operator process. */
    void administeredBy(Life life, Runnable follows) {
        operator = life;
        onFollow = follows;
    }

    ModelDisk disk() {
        return disk;
    }

    // ---- faults and clock

    /** Simulates a crash or a kill of the engine process. */
    void die() {
        if (!alive) {
            return;
        }
        alive = false;
        following = false;
        open = false;
        closing = false;
        hangs = false;
        applierRuns++;
        List<Unread> unheard = List.copyOf(unread);
        unread.clear();
        unheard.forEach(message -> message.lost().run());
        List<Waiting> lost = List.copyOf(waiting);
        waiting.clear();
        lost.forEach(commit -> commit.told().accept(new Result.Lost()));
        ModelCapture connected = capture;
        capture = null;
        if (connected != null) {
            connected.disconnected();
        }
        exited.complete(137);
    }

    /** Makes the engine unresponsive while its process stays alive. */
    void hang() {
        hangs = alive;
    }

    /** Ends a hang and processes the messages that arrived during it. */
    void resume() {
        hangs = false;
        while (!hangs && !unread.isEmpty()) {
            unread.remove().resumed().run();
        }
        ModelCapture connected = capture;
        if (connected != null) {
            connected.wake();
        }
    }

    /** Simulates a power loss of the machine. */
    void losePower() {
        die();
        disk.losePower(random);
    }

    /** Simulates the loss of the data directory. */
    void loseFiles() {
        die();
        disk.wipe();
    }

    /** Runs the engine's periodic background sync. */
    void tick() {
        if (works()) {
            disk.settle();
        }
    }

    // ---- sessions

    /**
     * Commits a transaction for a session. The callback receives the result once the engine has the acknowledgement.
     */
    void commit(List<String> keys, Consumer<Result> told) {
        if (!alive) {
            told.accept(new Result.Lost());
            return;
        }
        if (hangs) {
            unread.add(new Unread(() -> commit(keys, told), () -> told.accept(new Result.Lost())));
            return;
        }
        if (!open || closing) {
            told.accept(new Result.Refused());
            return;
        }
        ModelTransaction transaction = new ModelTransaction(origin + "-" + disk.nextNumber(), List.copyOf(keys));
        if (kind.definitions() && transaction.number() % DEFINITION_EVERY == 0) {
            disk.defined(transaction);
        } else {
            disk.logged(transaction);
        }
        waiting.add(new Waiting(transaction, told));
        ModelCapture connected = capture;
        if (connected != null) {
            connected.wake();
        }
    }

    /** Acknowledges all binlog transactions up to and including {@code gtid}. */
    void acknowledge(ModelCapture from, String gtid) {
        if (from != capture) {
            return;
        }
        if (hangs) {
            unread.add(new Unread(() -> acknowledge(from, gtid), () -> {}));
            return;
        }
        long number = ModelTransaction.number(gtid);
        while (!waiting.isEmpty() && waiting.element().transaction().number() <= number) {
            release(waiting.remove());
        }
    }

    private void release(Waiting commit) {
        disk.committed(commit.transaction());
        if (syncsEach) {
            disk.settle();
        } else {
            disk.leftUnsynced();
        }
        commit.told().accept(new Result.Done(family.gtid(commit.transaction().gtid())));
    }

    /** Simulates {@code KILL} of all waiting sessions, whose commits then complete without an acknowledgement. */
    void releaseAll() {
        while (!waiting.isEmpty()) {
            release(waiting.remove());
        }
    }

    // ---- capture and applier

    /** Returns whether the engine is running and not hanging. */
    boolean works() {
        return alive && !hangs;
    }

    /**
     * Blocks for the duration of a connection attempt.
     *
     * @return whether the attempt succeeded
     */
    boolean connects() {
        return await(() -> !hangs, CONNECTING) && alive;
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
    ModelTransaction after(long number) {
        for (ModelTransaction transaction : disk.binlog()) {
            if (transaction.number() > number) {
                return transaction;
            }
        }
        return null;
    }

    /** Returns the generation of the running applier, or 0 if none is running. */
    int applier() {
        return alive && following ? applierRuns : 0;
    }

    /** Applies a replicated transaction. Returns false if the applier stops at it. */
    boolean apply(ModelTransaction transaction) {
        String conflict = disk.conflict(transaction);
        if (conflict != null) {
            fail("error 1062: Duplicate entry '" + conflict + "' in " + transaction.gtid());
            return false;
        }
        disk.applied(transaction);
        return true;
    }

    void fail(String problem) {
        following = false;
        applierRuns++;
        followError = Optional.of(problem);
    }

    // ---- process

    private boolean await(BooleanSupplier condition, Duration limit) {
        return operator.await(() -> !alive || condition.getAsBoolean(), limit);
    }

    private void takes(int maxMillis) {
        operator.sleep(Life.micros(50 + random.nextInt(maxMillis * 1_000)));
    }

    private void answers() {
        answers(SILENCE);
    }

    private void answers(Duration silence) {
        if (hangs && !await(() -> !hangs, random.nextBoolean() ? CONNECTING : silence)) {
            throw new EngineException("the engine says nothing");
        }
        if (!alive) {
            throw new EngineException("connection refused");
        }
    }

    @Override
    public void knowCommitted(Supplier<EnginePosition> known) {}

    @Override
    public boolean start() {
        die(); // Kills the process that a previous operator left running.
        operator.sleep(Duration.ofMillis(100 + random.nextInt(500)));
        if (random.nextInt(40) == 0) {
            throw new EngineException("the port is in use");
        }
        boolean anew = disk.isEmpty();
        disk.initialize();
        disk.recover();
        alive = true;
        following = false;
        open = false;
        syncsEach = true;
        origin = FOLLOWER;
        followError = Optional.empty();
        exited = new CompletableFuture<>();
        return anew;
    }

    @Override
    public boolean managed() {
        return true;
    }

    @Override
    public void kill() {
        die();
    }

    /** Shuts the engine down, which releases the waiting commits. */
    @Override
    public void stop(Duration grace) {
        if (alive) {
            takes(200);
            if (await(() -> !hangs, grace)) {
                releaseAll();
                disk.sync();
            }
            die();
        }
    }

    @Override
    public CompletionStage<Integer> exited() {
        return exited;
    }

    @Override
    public boolean alive() {
        return alive;
    }

    @Override
    public long pid() {
        return alive ? 4711 : 0;
    }

    @Override
    public Engine administer() {
        return this;
    }

    @Override
    public EngineFamily family() {
        return family;
    }

    @Override
    public void wipe() {
        if (alive) {
            throw new IllegalStateException("wiped while it runs");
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
        answers();
        return new EngineInfo(family.product(), "1.0.0", 4711, 3306);
    }

    @Override
    public EngineState state() {
        takes(2);
        answers();
        return new EngineState(
                family.position(disk.position()),
                Optional.of(disk.lastLogged()).filter(gtid -> !gtid.isEmpty()).map(family::gtid),
                following,
                followError,
                !open);
    }

    @Override
    public void prepare() {
        takes(10);
        answers();
        stopApplier();
        closing = true;
        boolean closed = await(waiting::isEmpty, Duration.ofSeconds(5));
        closing = false;
        answers();
        if (!closed) {
            throw new EngineException("error 1205: Lock wait timeout exceeded");
        }
        open = false;
        if (disk.halfLoaded()) {
            throw new IncompleteCopyException("the loading of a copy was interrupted");
        }
    }

    private void stopApplier() {
        following = false;
        applierRuns++;
        followError = Optional.empty();
    }

    @Override
    public void follow(RelayAddress relay, EnginePosition from) {
        takes(10);
        answers();
        if (disk.halfLoaded()) {
            throw new IncompleteCopyException("the loading of a copy was interrupted");
        }
        if (open) {
            throw new IllegalStateException(name + " follows while open for writes");
        }
        stopApplier();
        origin = FOLLOWER;
        String own = disk.lastLogged();
        boolean before = ModelTransaction.number(own) < ModelTransaction.number(from.text());
        if (!own.isEmpty() && !own.equals(from.text()) && !before) {
            throw new DivergedException("the binlog ends with " + own + ", which is not at or before " + from.text());
        }
        if (!disk.position().equals(from.text())) {
            disk.setPosition(from.text());
        }
        following = true;
        onFollow.run();
    }

    @Override
    public void stopFollowing() {
        takes(20);
        answers(SILENCE_OF_LEADER);
        stopApplier();
    }

    @Override
    public boolean awaitApplied(EnginePosition position, Duration timeout) {
        boolean there = await(
                () -> ModelTransaction.number(disk.position()) >= ModelTransaction.number(position.text()), timeout);
        answers(SILENCE_OF_LEADER);
        return there;
    }

    @Override
    public void prepareToLead(long epoch) {
        takes(10);
        answers(SILENCE_OF_LEADER);
        if (following) {
            throw new IllegalStateException(name + " is prepared to lead while it follows");
        }
        origin = ToyFamily.origin(epoch);
        syncsEach = true;
    }

    @Override
    public void syncCommits(boolean each) {
        takes(2);
        answers(SILENCE_OF_LEADER);
        syncsEach = each;
    }

    @Override
    public void openForWrites() {
        takes(5);
        answers(SILENCE_OF_LEADER);
        if (following) {
            throw new IllegalStateException(name + " is opened while it follows");
        }
        open = true;
    }

    @Override
    public boolean closeForWrites(Duration timeout) {
        takes(5);
        answers(SILENCE_OF_CLOSING.plus(timeout));
        closing = true;
        boolean closed = await(waiting::isEmpty, timeout);
        closing = false;
        answers(SILENCE_OF_CLOSING);
        open &= !closed;
        return closed;
    }

    @Override
    public void applyInParallel(boolean parallel) {
        answers(SILENCE_OF_LEADER);
    }

    @Override
    public void expectWriters(int writers) {
        answers(SILENCE_OF_LEADER);
    }

    // ---- snapshots

    @Override
    public SnapshotSource snapshotSource() {
        throw new UnsupportedOperationException("copies are taken with copy()");
    }

    /**
     * Returns a serialized snapshot of all committed transactions. It excludes DDL statements that are already visible
     * but still wait for an acknowledgement.
     */
    String copy() {
        Set<String> waits = new HashSet<>();
        waiting.forEach(commit -> waits.add(commit.transaction().gtid()));
        List<ModelTransaction> transactions = disk.transactions().stream()
                .filter(transaction -> !waits.contains(transaction.gtid()))
                .toList();
        String last = transactions.stream()
                .max(Comparator.comparingLong(ModelTransaction::number))
                .map(ModelTransaction::gtid)
                .orElse(disk.position());
        return new ModelCopy(last, transactions).text();
    }

    @Override
    public Optional<FileCopies> files() {
        return Optional.ofNullable(files);
    }

    /**
     * Deletes the data directory and moves the received one into its place. The operator may terminate between the two
     * steps.
     */
    private void replaceBy(ModelCopy copy) {
        if (alive) {
            throw new IllegalStateException("its files are replaced while it runs");
        }
        disk.wipe();
        takes(20);
        disk.initialize();
        disk.finishLoading(copy.content(), copy.position());
    }

    @Override
    public SnapshotLoader snapshotLoader() {
        answers();
        return (in, progress) -> {
            disk.beginLoading();
            String text = read(in);
            ModelCopy copy = ModelCopy.parse(text);
            answers();
            disk.finishLoading(copy.content(), copy.position());
            return family.position(copy.position());
        };
    }

    private String read(InputStream in) throws IOException {
        StringBuilder text = new StringBuilder();
        byte[] piece = new byte[1024];
        for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
            answers();
            text.append(new String(piece, 0, count, StandardCharsets.US_ASCII));
        }
        return text.toString();
    }
}
