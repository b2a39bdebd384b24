package io.shareddb.engine.postgresql.managed;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineInfo;
import io.shareddb.engine.EngineState;
import io.shareddb.engine.RelayAddress;
import io.shareddb.engine.RelayEngine;
import io.shareddb.engine.managed.EngineFiles;
import io.shareddb.engine.managed.EngineResources;
import io.shareddb.engine.managed.LastGoodOptions;
import io.shareddb.engine.postgresql.process.Postmaster;
import io.shareddb.engine.postgresql.process.Programs;
import io.shareddb.engine.postgresql.process.ServerHome;
import io.shareddb.engine.postgresql.process.ServerSettings;
import io.shareddb.engine.postgresql.replication.WalCapture;
import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.engine.postgresql.wal.Timeline;
import io.shareddb.engine.postgresql.wal.TimelineHistory;
import io.shareddb.engine.postgresql.wal.WalDirectory;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.engine.spi.EngineReplication;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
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

    private enum Phase {
        STANDBY,
        /** The promotion has begun. The engine can no longer follow. */
        PRIMARY,
        /** The server shuts down or has shut down for a switchover, which is not a failure. */
        HANDED_OVER,
        KILLED
    }

    private final ServerHome home;
    private final ServerSettings settings;
    private final EngineReplication.Context context;
    private final CommittedWal committed;
    private final WalDirectory wal;
    private final CompletableFuture<Integer> exited = new CompletableFuture<>();

    // Written under this, so that a killed engine can neither launch a server nor promote its successor's server.
    private volatile Phase phase = Phase.STANDBY;
    private volatile @Nullable RunningServer server;
    private volatile Timeline ownTimeline = Timeline.NONE;

    /** Runs one confirmation at a time. Its thread ends when it is idle. */
    private final Executor confirmer = new ThreadPoolExecutor(
            0, 1, 5, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), DaemonThreads.factory("shareddb-confirm"));

    private final AtomicReference<@Nullable CompletableFuture<Boolean>> nextConfirmation = new AtomicReference<>();

    PostgresEngine(ServerHome home, ServerSettings settings, EngineReplication.Context context) {
        this.home = home;
        this.settings = settings;
        this.context = context;
        this.committed = new CommittedWal(context.archive());
        this.wal = new WalDirectory(home.data());
    }

    /** Starts the server as a standby, and blocks until it has replayed its own WAL up to {@code position}. */
    void launch(WalPosition position) throws IOException {
        RunningServer started;
        synchronized (this) {
            requireNotKilled();
            EngineResources.requireFreePort(settings.port());
            started = new RunningServer(home, settings, context, position);
            server = started;
        }
        started.postmaster().whenExited().thenAccept(code -> {
            if (!hasHandedOver()) {
                exited.complete(code);
            }
        });
        Files.writeString(
                home.directory().resolve("engine.pid"), started.postmaster().pid() + "\n");
        started.awaitRecovery();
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
                settings.port(),
                position);
    }

    /** Promotes the server, and returns the history of its new timeline. Blocks. */
    TimelineHistory promote() throws IOException {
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
            TimelineHistory history = wal.tag(replayed().timeline().number() + 1);
            if (!history.fork().equals(replayed())) {
                throw new EngineException(
                        "the engine was promoted at " + history.fork() + " (expected: " + replayed() + ")");
            }
            ownTimeline = history.timeline();
            return history;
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
        try {
            long lsn = running().call(Sql::commitBarrier);
            WalPosition end = committed.end();
            return end.timeline().equals(ownTimeline) && end.lsn() >= lsn;
        } catch (EngineException e) {
            log.debug("cannot confirm the engine's commits: {}", FailureText.of(e));
            return false;
        }
    }

    /** Blocks until the history contains a position of this engine. A standby has only committed WAL. */
    void requireCommitted(WalPosition position) throws IOException {
        if (phase != Phase.STANDBY && !confirmCommits()) {
            throw new IOException("the leadership changed before a quorum had " + position);
        }
    }

    @Override
    public EngineInfo info() {
        return new EngineInfo(Programs.PRODUCT, home.programs().version().toString(), pid(), settings.port());
    }

    @Override
    public EngineState state() {
        maintain();
        // The query also shows that the server responds.
        String recovery = server().filter(
                        running -> !hasHandedOver() && running.postmaster().isReady())
                .map(running -> running.value(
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
            running.relay().follow();
        });
    }

    /** Bounds the delay of the replay and the engine's use of the disk. Runs whenever the role polls the engine. */
    private void maintain() {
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
        server().ifPresent(running -> running.relay().stop());
    }

    @Override
    public boolean awaitApplied(EnginePosition position, Duration timeout) {
        try {
            boolean applied = running().relay().progress().await(WalPosition.of(position), timeout);
            if (!applied) {
                maintain(); // A promotion does not poll the state.
            }
            return applied;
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
        checkpoint();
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
