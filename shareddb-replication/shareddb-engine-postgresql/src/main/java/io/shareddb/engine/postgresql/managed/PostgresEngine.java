package io.shareddb.engine.postgresql.managed;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineInfo;
import io.shareddb.engine.EngineState;
import io.shareddb.engine.ReadEviction;
import io.shareddb.engine.RelayAddress;
import io.shareddb.engine.RelayEngine;
import io.shareddb.engine.managed.ChildProcess;
import io.shareddb.engine.managed.EngineFiles;
import io.shareddb.engine.managed.EngineResources;
import io.shareddb.engine.managed.LastGoodOptions;
import io.shareddb.engine.postgresql.process.Postmaster;
import io.shareddb.engine.postgresql.process.Programs;
import io.shareddb.engine.postgresql.process.ServerHome;
import io.shareddb.engine.postgresql.replication.WalCapture;
import io.shareddb.engine.postgresql.replication.WalRelay;
import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.engine.postgresql.settings.ConfigurationFile;
import io.shareddb.engine.postgresql.wal.Timeline;
import io.shareddb.engine.postgresql.wal.TimelineHistory;
import io.shareddb.engine.postgresql.wal.WalDirectory;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.engine.spi.EngineReplication;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.WorkerPools;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's engine from one start to the next. It follows first, and can be promoted once. An engine without data has no
 * process until it becomes the cluster's first leader. Thread-safe.
 */
final class PostgresEngine implements RelayEngine {
    private static final Logger log = LoggerFactory.getLogger(PostgresEngine.class);

    /** The time for the final checkpoint of a switchover. A slower engine is killed, and then needs a rewind. */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration RESTART_POLL_INTERVAL = Duration.ofMillis(10);
    private static final Duration SLOT_COPY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration CONVERSION_INTERVAL = Duration.ofSeconds(10);
    private static final Duration CONVERSION_WAIT = Duration.ofSeconds(2);
    private static final Duration BACKUP_CONVERSION_WAIT = CONVERSION_INTERVAL.multipliedBy(3);
    private static final Duration CONVERSION_POLL_INTERVAL = Duration.ofMillis(250);

    /** The time after which a flushed part of a record no longer waits for the engine to flush the rest by itself. */
    private static final Duration FLUSH_PATIENCE = Duration.ofMillis(100);

    private enum Phase {
        STANDBY,
        /** The promotion has begun. The engine can no longer follow. */
        PRIMARY,
        /** The server shuts down or has shut down for a switchover, which is not a failure. */
        HANDED_OVER,
        KILLED
    }

    private final ServerHome home;
    private final int port;
    private final ServerLauncher launcher;
    private final EngineReplication.Context context;
    private final CommittedWal committed;
    private final WalDirectory wal;
    private final CompletableFuture<Integer> exited = new CompletableFuture<>();

    // Written under this, so that a killed engine can neither launch a server nor promote its successor's server.
    private volatile Phase phase = Phase.STANDBY;
    private volatile @Nullable RunningServer server;
    private volatile Timeline ownTimeline = Timeline.NONE;
    private volatile boolean restarting; // The standby restarts to load slots, which the role does not notice.
    private boolean following; // Guarded by this.

    private final SlotCopies slotCopies;
    private final AtomicBoolean slotsQueued = new AtomicBoolean();
    private final Executor slotThread = WorkerPools.create(1, WorkerPools.UNBOUNDED, "shareddb-slots");
    private final Object slotLock = new Object(); // Excludes a promotion and the work on the copies.
    private WalPosition copiedPosition = WalPosition.EMPTY; // Guarded by slotLock.
    private long copyDueNanos = System.nanoTime(); // Guarded by slotLock.
    private volatile @Nullable Primary primary;

    private final Executor converter = WorkerPools.create(1, WorkerPools.UNBOUNDED, "shareddb-convert");
    private volatile CompletableFuture<Boolean> conversion = CompletableFuture.completedFuture(true);
    private volatile long conversionDueNanos = System.nanoTime();

    private record Primary(WalCapture capture, SlotRecorder slots) {}

    private final Executor confirmer = WorkerPools.create(1, WorkerPools.UNBOUNDED, "shareddb-confirm");
    private final AtomicReference<@Nullable CompletableFuture<Boolean>> nextConfirmation = new AtomicReference<>();

    PostgresEngine(ServerHome home, int port, ServerLauncher launcher, EngineReplication.Context context) {
        this.home = home;
        this.port = port;
        this.launcher = launcher;
        this.context = context;
        this.committed = new CommittedWal(context.history());
        this.wal = new WalDirectory(home.data());
        this.slotCopies = new SlotCopies(home.data(), committed);
    }

    /** Starts the server as a standby, and blocks until it has replayed its own WAL up to {@code position}. */
    void launch(WalPosition position) throws IOException {
        requireNotKilled();
        EngineResources.requireFreePort(port);
        try {
            var _ = launcher.launch(file -> spawn(file, position));
        } finally { // The exit of an earlier attempt is not the engine's.
            server().ifPresent(last -> last.postmaster().whenExited().thenAccept(code -> {
                if (!hasHandedOver() && !restarting && last.equals(server)) {
                    exited.complete(code);
                }
            }));
        }
        new LastGoodOptions(
                        home.directory(),
                        context.config().memoryMegabytes(),
                        context.config().options())
                .record();
        log.info(
                "engine started: product={} version={} pid={} port={} position={}",
                Programs.PRODUCT,
                home.programs().version(),
                pid(),
                port,
                position);
    }

    private RunningServer spawn(ConfigurationFile file, WalPosition position) throws IOException {
        RunningServer started;
        synchronized (this) {
            requireNotKilled();
            started = new RunningServer(home, file, context, position);
            server = started;
        }
        Files.writeString(
                home.directory().resolve("engine.pid"), started.postmaster().pid() + "\n");
        return started;
    }

    /** Promotes the server, and returns the history of its new timeline. Blocks. */
    TimelineHistory promote() throws IOException {
        prepareSlots();
        RunningServer running = running();
        synchronized (this) {
            requireNotKilled();
            running.postmaster().requestPromotion();
        }
        running.postmaster()
                .await(() -> running.postmaster().isReady()
                        && running.value("SELECT pg_is_in_recovery()::text").equals("false"));
        running.value("SELECT count(pg_create_physical_replication_slot('" + WalCapture.NAME + "', true))"
                + " WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = '" + WalCapture.NAME + "')");
        synchronized (this) {
            requireNotKilled();
            TimelineHistory timelines = wal.tag(replayed().timeline().number() + 1);
            if (!timelines.fork().equals(replayed())) {
                throw new EngineException(
                        "the engine was promoted at " + timelines.fork() + " (expected: " + replayed() + ")");
            }
            ownTimeline = timelines.timeline();
            return timelines;
        }
    }

    /** Loads the missing slots before a promotion, as far as the standby can read their table. */
    private void prepareSlots() {
        synchronized (slotLock) {
            try {
                for (int attempt = 0; attempt < 3 && running().postmaster().isReady(); attempt++) {
                    SlotCopies.Plan plan = slotCopies.update(running(), true);
                    if (plan.missing().isEmpty()) {
                        return;
                    }
                    restartWith(plan);
                }
            } catch (IOException | EngineException e) {
                log.info("cannot check the replication slots before the promotion: {}", FailureText.of(e));
            }
        }
    }

    /**
     * Starts to record the slots of the promoted server, whose WAL {@code capture} streams.
     *
     * @throws IOException if the server lacks a slot, so that another node should lead. This node's next start then has
     *     the slot as a lost one.
     */
    void recordSlots(WalCapture capture) throws IOException {
        List<String> absent = new ArrayList<>();
        for (SlotImage image : running().call(SlotTable::read)) {
            if (!SlotImage.localId(home.data(), image.name()).equals(image.id())) {
                image.asLost().write(home.data());
                absent.add(image.name());
            }
        }
        if (!absent.isEmpty()) {
            throw new IOException("the engine lacks the replication slots " + absent);
        }
        primary = new Primary(capture, new SlotRecorder(running(), capture, home, ownTimeline, this::checkpoint));
    }

    /** Describes a slot that needs attention, or returns an empty string. Does not block. */
    String warning() {
        return primary().map(current -> current.slots().warning()).orElse("");
    }

    private Optional<Primary> primary() {
        return Optional.ofNullable(primary).filter(current -> phase == Phase.PRIMARY);
    }

    private void syncSlots() {
        try {
            primary().ifPresent(current -> current.slots().update(false));
            synchronized (slotLock) {
                if (phase == Phase.STANDBY && System.nanoTime() - copyDueNanos >= 0) {
                    copySlots();
                }
            }
        } catch (IOException | RuntimeException e) {
            log.debug("cannot copy the replication slots yet: {}", FailureText.of(e));
        } finally {
            slotsQueued.set(false);
        }
    }

    private void copySlots() throws IOException {
        RunningServer running = running();
        WalPosition position = replayed();
        if (position.equals(copiedPosition)
                || !running.relay().progress().isFollowing()
                || !running.postmaster().isReady()) {
            return;
        }
        copyDueNanos = System.nanoTime() + SLOT_COPY_INTERVAL.toNanos();
        SlotCopies.Plan plan = slotCopies.update(running, false);
        copiedPosition = plan.settled() ? position : WalPosition.EMPTY;
        // A standby that is far behind could lose the slots again before it has caught up.
        if (!plan.missing().isEmpty() && awaitReplay(running, committed.end(), SLOT_COPY_INTERVAL)) {
            restartWith(slotCopies.update(running, false));
        }
    }

    /** Restarts the standby with the missing slots. A failure ends the engine, which its supervisor starts again. */
    private void restartWith(SlotCopies.Plan plan) throws IOException {
        synchronized (this) {
            requireNotKilled();
            restarting = true;
        }
        try {
            if (!running().stop(ChildProcess.UNLIMITED)) {
                throw new IOException("the engine did not shut down cleanly");
            }
            running().kill();
            WalPosition end;
            synchronized (this) { // A successor may be using the files as soon as this engine is killed.
                requireNotKilled();
                end = wal.findEnd();
                wal.eraseIncompleteRecord(end);
            }
            EngineFiles.IoRunnable install = slotCopies.stage(plan, end);
            synchronized (this) {
                requireNotKilled();
                install.run();
            }
            launch(end);
            synchronized (this) {
                restarting = false;
                if (following) {
                    running().relay().follow();
                }
            }
            if (!running().postmaster().isAlive()) {
                throw new IOException("the engine exited");
            }
        } catch (IOException | RuntimeException e) {
            log.warn("cannot restart the engine to copy its replication slots: {}", FailureText.of(e));
            kill();
            throw e;
        }
    }

    private void requireNotKilled() {
        if (phase == Phase.KILLED) {
            throw new EngineException("the engine was stopped");
        }
    }

    /** Returns the server, or empty if the engine has no data. */
    Optional<RunningServer> server() {
        return Optional.ofNullable(server);
    }

    RunningServer running() {
        return server().orElseThrow(() -> new EngineException("the engine has no data yet"));
    }

    /** Returns the position that the engine reached as a standby. */
    WalPosition replayed() {
        return server().map(running -> running.relay().progress().position()).orElse(WalPosition.EMPTY);
    }

    long pid() {
        return server().map(RunningServer::postmaster)
                .filter(Postmaster::isAlive)
                .map(Postmaster::pid)
                .orElse(0L);
    }

    /** Returns whether the server runs or is restarting to load slots. */
    boolean isAlive() {
        return (restarting && phase != Phase.KILLED) || pid() != 0;
    }

    boolean hasHandedOver() {
        return phase == Phase.HANDED_OVER;
    }

    CompletionStage<Integer> whenExited() {
        return exited.minimalCompletionStage();
    }

    /** Runs {@link #confirmCommits} in the background. Callers share a confirmation that has not started yet. */
    CompletionStage<Boolean> whenCommitsConfirmed() {
        CompletableFuture<Boolean> created = new CompletableFuture<>();
        CompletableFuture<Boolean> queued = nextConfirmation.compareAndExchange(null, created);
        if (queued != null) {
            return queued.copy();
        }
        return created.completeAsync(
                        () -> {
                            nextConfirmation.set(null);
                            return confirmCommits();
                        },
                        confirmer)
                .copy();
    }

    /** Blocks until a quorum has all of this primary's WAL so far. Returns false if that is unknown. */
    private boolean confirmCommits() {
        if (!primary().map(current -> current.slots().update(false)).orElse(true)) {
            return false; // The client may have created a slot that the next leader would lack.
        }
        try {
            long lsn = running().call(Sql::commitBarrier);
            WalPosition end = committed.end();
            return end.timeline().equals(ownTimeline) && end.lsn() >= lsn;
        } catch (EngineException e) {
            log.debug("cannot confirm the engine's commits: {}", FailureText.of(e));
            return false;
        }
    }

    /** Implements {@link io.shareddb.engine.postgresql.server.PostgresServer#confirmFlushed}. */
    CompletionStage<Boolean> whenFlushedConfirmed() {
        return CompletableFuture.supplyAsync(
                        () -> WalPosition.parseLsn(running().value("SELECT pg_current_wal_flush_lsn()")), confirmer)
                .thenCompose(lsn -> primary().orElseThrow().capture().whenAcknowledged(lsn))
                .completeOnTimeout(false, FLUSH_PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                .thenCompose(confirmed -> confirmed ? CompletableFuture.completedFuture(true) : whenCommitsConfirmed())
                .exceptionally(failure -> false);
    }

    /** Blocks until the history contains a position of this engine. A standby has only committed WAL. */
    void requireCommitted(WalPosition position) throws IOException {
        if (phase != Phase.STANDBY && !confirmCommits()) {
            throw new IOException("the leadership changed before a quorum had " + position);
        }
    }

    @Override
    public EngineInfo info() {
        return new EngineInfo(Programs.PRODUCT, home.programs().version().toString(), port, Programs.VARIANT);
    }

    @Override
    public EngineState state() {
        try {
            if (!restarting) {
                EngineState state = pollState();
                if (!restarting) {
                    return state;
                }
            }
        } catch (EngineException e) {
            if (!restarting) {
                throw e;
            }
        }
        return new EngineState(replayed(), Optional.empty(), true, Optional.empty(), true);
    }

    private EngineState pollState() {
        maintain();
        // The query also shows that the server responds.
        String recovery = server().filter(
                        running -> !hasHandedOver() && running.postmaster().isReady())
                .map(running -> running.poll(
                        "SELECT CASE WHEN pg_is_in_recovery() THEN pg_get_wal_replay_pause_state() ELSE 'ended' END"))
                .orElse("");
        if (phase != Phase.STANDBY) {
            return new EngineState(committed.end(), Optional.empty(), false, Optional.empty(), hasHandedOver());
        }
        if (recovery.equals("ended")) { // The engine writes its own WAL, which counts as an errant transaction.
            return new EngineState(
                    replayed(), Optional.of(replayed()), false, Optional.of("the engine was promoted by hand"), false);
        }
        Optional<String> error =
                recovery.equals("paused") ? Optional.of(RunningServer.HIGHER_LIMITS) : relayStopReason();
        return new EngineState(replayed(), Optional.empty(), error.isEmpty(), error, true);
    }

    private Optional<String> relayStopReason() {
        if (server == null && !committed.end().isEmpty()) {
            return Optional.of("another node has created the database");
        }
        return server().flatMap(running -> running.relay().stopReason());
    }

    /** Does nothing, because a standby is read-only and its relay waits for {@link #follow}. */
    @Override
    public void prepare() {}

    @Override
    public void follow(RelayAddress relay, EnginePosition from) {
        if (phase != Phase.STANDBY) {
            throw new EngineException("the engine has been promoted, and must restart before it can follow");
        }
        server().ifPresent(running -> {
            EngineFiles.run(
                    "cannot compare the engine's WAL with the Raft log",
                    () -> committed.compare(wal, WalPosition.of(from)));
            setFollowing(true);
        });
    }

    private synchronized void setFollowing(boolean value) {
        following = value;
        if (!restarting) {
            server().map(RunningServer::relay).ifPresent(value ? WalRelay::follow : WalRelay::stop);
        }
    }

    /** Bounds the delay of the replay and the engine's use of the disk. Runs whenever the role polls the engine. */
    private void maintain() {
        if (server != null && slotsQueued.compareAndSet(false, true)) {
            slotThread.execute(this::syncSlots);
        }
        if (primary().isPresent() && conversion.isDone() && System.nanoTime() - conversionDueNanos >= 0) {
            var _ = convertUnloggedRelations();
            converter.execute(() -> server().map(CatalogUpgrade::new).ifPresent(CatalogUpgrade::run));
        }
        try {
            server().ifPresent(running -> running.unblockReplay(committed.end()));
            dropUnusedSlot();
        } catch (EngineException e) {
            log.debug("cannot clean up after the engine yet: {}", FailureText.of(e));
        }
    }

    /** Drops the slot of a former leadership once the engine follows, because the slot would retain all WAL. */
    private void dropUnusedSlot() {
        server().filter(running -> running.relay().progress().isFollowing()
                        && running.postmaster().isReady())
                .filter(running ->
                        Files.exists(home.data().resolve("pg_replslot").resolve(WalCapture.NAME)))
                .ifPresent(running -> running.value(
                        "SELECT count(pg_drop_replication_slot('" + WalCapture.NAME + "')) WHERE pg_is_in_recovery()"));
    }

    @Override
    public boolean hasApplyModes() {
        return false;
    }

    /** Returns false, because a server ignores a change of {@code fsync} for as long as a statement runs. */
    @Override
    public boolean canSkipSyncs() {
        return false;
    }

    @Override
    public void stopFollowing() {
        setFollowing(false);
    }

    @Override
    public boolean awaitApplied(EnginePosition position, Duration timeout) {
        if (restarting) {
            LockSupport.parkNanos(Math.min(timeout.toNanos(), RESTART_POLL_INTERVAL.toNanos()));
            return false;
        }
        boolean applied = awaitReplay(running(), WalPosition.of(position), timeout);
        if (!applied) {
            maintain(); // A promotion does not poll the state.
        }
        return applied;
    }

    @Override
    public boolean unblockApplier(ReadEviction eviction, Duration minAge, ReadEviction.Readers readers) {
        return eviction == ReadEviction.ALL && running().endBlockers();
    }

    private static boolean awaitReplay(RunningServer running, WalPosition position, Duration timeout) {
        try {
            return running.relay().progress().await(position, timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EngineException("interrupted while waiting for the engine", e);
        }
    }

    /** Only marks the engine. {@link Leadership} promotes the server after the epoch has opened. */
    @Override
    public synchronized void prepareToLead(long epoch) {
        requireNotKilled();
        phase = Phase.PRIMARY;
    }

    /** Only checks the engine. A primary has no read-only mode that binds its clients, so the proxy admits writes. */
    @Override
    public void openForWrites() {
        if (phase != Phase.PRIMARY) {
            throw new EngineException("the engine has shut down");
        }
    }

    @Override
    public void prepareToClose() {
        primary().ifPresent(current -> slotThread.execute(() -> current.slots().update(true)));
        checkpoint();
    }

    @Override
    public Optional<String> replicateLocalState() {
        boolean converted = convertUnloggedRelations()
                .completeOnTimeout(false, CONVERSION_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        return converted
                ? Optional.empty()
                : Optional.of("all unlogged tables are logged (this node's log names them)");
    }

    /**
     * Blocks until the relations that are unlogged now have been converted or dropped. A primary converts them itself,
     * and a standby waits for its leader's next conversion.
     *
     * @param keepAlive is called during the wait, and can abort it with an exception
     * @throws IOException if a relation stays unlogged
     */
    void awaitLoggedRelations(EngineFiles.IoRunnable keepAlive) throws IOException {
        UnloggedRelations relations = new UnloggedRelations(running(), home.data());
        Set<String> pending = relations.list();
        if (!pending.isEmpty() && primary().isPresent()) {
            var _ = convertUnloggedRelations();
        }
        long deadlineNanos = System.nanoTime() + BACKUP_CONVERSION_WAIT.toNanos();
        while (!pending.isEmpty()) {
            if (System.nanoTime() - deadlineNanos > 0 || Thread.currentThread().isInterrupted()) {
                throw new IOException("a backup would omit the content of the unlogged "
                        + pending.iterator().next() + ", which the leader has not converted in "
                        + BACKUP_CONVERSION_WAIT.toSeconds() + " s; the leader's log gives the reason");
            }
            keepAlive.run();
            LockSupport.parkNanos(CONVERSION_POLL_INTERVAL.toNanos());
            pending.retainAll(relations.list());
        }
    }

    /** Starts a conversion in the background. Its result tells whether no unlogged relation remains. */
    private CompletableFuture<Boolean> convertUnloggedRelations() {
        conversionDueNanos = System.nanoTime() + CONVERSION_INTERVAL.toNanos();
        conversion =
                CompletableFuture.supplyAsync(() -> new UnloggedRelations(running(), home.data()).convert(), converter);
        return conversion.exceptionally(failure -> false);
    }

    /** Requests an immediate checkpoint, and waits a few seconds for it. A slower checkpoint continues. */
    void checkpoint() {
        try (Connection connection = running().connection()) {
            connection.setNetworkTimeout(Runnable::run, (int) LEADER_READ_TIMEOUT.toMillis());
            Sql.execute(connection, "CHECKPOINT");
        } catch (SQLException | EngineException e) {
            log.info("stopped waiting for a checkpoint: {}", FailureText.of(e));
        }
    }

    /** Shuts the server down. It exits after the capture has acknowledged all of its WAL, so it needs no rewind. */
    @Override
    public boolean closeForWrites(Duration timeout) {
        synchronized (this) {
            requireNotKilled();
            phase = Phase.HANDED_OVER;
        }
        return stop(SHUTDOWN_TIMEOUT);
    }

    /** Returns whether the server has shut down cleanly. */
    boolean stop(Duration grace) {
        return server().map(running -> running.stop(grace)).orElse(true);
    }

    void kill() {
        synchronized (this) {
            phase = Phase.KILLED;
        }
        server().ifPresent(RunningServer::kill);
        exited.complete(0);
    }
}
