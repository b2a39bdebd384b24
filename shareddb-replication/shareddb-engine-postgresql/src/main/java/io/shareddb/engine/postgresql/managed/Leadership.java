package io.shareddb.engine.postgresql.managed;

import io.shareddb.engine.DivergedException;
import io.shareddb.engine.postgresql.process.DataSetup;
import io.shareddb.engine.postgresql.replication.WalCapture;
import io.shareddb.engine.postgresql.server.InternalLogging;
import io.shareddb.engine.postgresql.server.SessionOptions;
import io.shareddb.engine.postgresql.server.SuperuserAccess;
import io.shareddb.engine.postgresql.wal.TimelineHistory;
import io.shareddb.engine.postgresql.wal.WalDirectory;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.engine.role.CaptureSession;
import io.shareddb.engine.spi.EngineReplication;
import io.shareddb.log.history.OpenEpochRequest;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One term in which a node's engine is the primary. Thread-safe.
 *
 * <p>The epoch opens before the promotion. The node that opened the last epoch may append its engine's extra WAL later,
 * so a series of failed promotions always leaves one engine that can lead.
 */
final class Leadership implements CaptureSession {
    private static final Logger log = LoggerFactory.getLogger(Leadership.class);

    private final long epoch;
    private final PostgresEngine engine;
    private final DataSetup setup;
    private final EngineReplication.Context context;
    private final CommittedWal committed;
    private final WalCapture capture;
    private final WalDirectory wal;
    private final Object dataLock;
    private final boolean throttles;

    /**
     * Creates a session without starting it.
     *
     * @param dataLock held while the first database is created, so that the next start waits for an abandoned attempt
     * @param throttles whether to run a {@link WalThrottle}
     */
    Leadership(
            long epoch,
            PostgresEngine engine,
            DataSetup setup,
            EngineReplication.Context context,
            WalCapture capture,
            Object dataLock,
            boolean throttles) {
        this.epoch = epoch;
        this.engine = engine;
        this.setup = setup;
        this.context = context;
        this.committed = new CommittedWal(context.history());
        this.capture = capture;
        this.wal = new WalDirectory(setup.home().data());
        this.dataLock = dataLock;
        this.throttles = throttles;
    }

    /** Returns a stage that completes when the engine is a primary and a quorum has all of its earlier WAL. */
    @Override
    public CompletionStage<Void> openEpoch() {
        CompletableFuture<Void> opened = new CompletableFuture<>();
        DaemonThreads.start(context.nodeName() + "-promotion", () -> {
            try {
                lead();
                engine.recordSlots(capture);
                applySuperuserAccess();
                allowSessionDefaults();
                opened.complete(null);
                if (throttles) {
                    DaemonThreads.start(
                            context.nodeName() + "-throttle",
                            new WalThrottle(
                                    engine.running(), capture, setup.home().directory()));
                }
                // The server would spread its first checkpoint over minutes. Until that has finished, pg_rewind 15
                // reads the former timeline from these files, and fails if this node is deposed.
                engine.checkpoint();
            } catch (IOException | RuntimeException e) {
                capture.fail(e);
                opened.completeExceptionally(e);
            }
        });
        return opened;
    }

    private void lead() throws IOException {
        WalPosition own = engine.replayed();
        // An adopted database starts the history at its own position.
        WalPosition base = context.history().committed().epoch() == 0 ? own : committed.end();
        if (!own.contains(base) || !wal.history(own.timeline().number()).passesThrough(base)) {
            throw new DivergedException("the engine is at " + own + ", which does not continue " + base);
        }
        capture.open(new OpenEpochRequest(
                epoch,
                System.currentTimeMillis(),
                PostgresFamily.NAME,
                context.localId(),
                engine.info().version(),
                base,
                ByteBuffer.allocate(0)));
        if (base.isEmpty()) {
            createDatabase();
        } else {
            // A primary starts its subscriptions at once, and they confirm all changes that the engine has.
            capture.appendFiles(wal, base.lsn(), own);
        }
        TimelineHistory promoted = engine.promote();
        capture.stream(engine.running().postmaster().socket(), promoted);
        capture.await(() -> committed.end().timeline().equals(promoted.timeline()));
    }

    /** Only reports a failure, because an administrator needs a leader to remove its cause. */
    private void applySuperuserAccess() {
        boolean granted = context.config().superuserAccess();
        try (Connection operator = engine.running().connection()) {
            List<String> changed = granted
                    ? SuperuserAccess.grant(operator, setup.account().user())
                    : SuperuserAccess.revoke(operator);
            if (!changed.isEmpty()) {
                log.info("applied SUPERUSER_ACCESS={}: roles={}", granted, changed);
            }
        } catch (SQLException e) {
            log.warn(
                    "cannot apply SUPERUSER_ACCESS={} until the next change of leader: {}", granted, FailureText.of(e));
        }
    }

    /** Updates a database that an earlier version has set up. The cluster also works after a failure. */
    private void allowSessionDefaults() {
        try (Connection operator = engine.running().connection()) {
            SessionOptions.allowDefaults(operator);
            InternalLogging.turnOff(operator);
        } catch (SQLException e) {
            log.warn("cannot update the defaults of sessions until the next change of leader: {}", FailureText.of(e));
        }
    }

    /** Creates the cluster's database. The files go through the log, so they survive the loss of this node. */
    private void createDatabase() throws IOException {
        synchronized (dataLock) {
            capture.requireOpen();
            Staging staging = new Staging(setup.home());
            setup.create(staging.clear());
            WalPosition position = new WalDirectory(staging.path()).findEnd();
            capture.appendImage(staging.path(), position, fragment -> {});
            staging.install();
            engine.launch(position);
        }
    }

    @Override
    public void close() {
        capture.close();
    }
}
