package io.shareddb.node.member;

import io.netty.channel.EventLoopGroup;
import io.shareddb.engine.CommitTimings;
import io.shareddb.engine.mysql.capture.Capture;
import io.shareddb.engine.mysql.capture.CaptureConfig;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.role.CaptureSession;
import io.shareddb.engine.role.CaptureSessionFactory;
import io.shareddb.log.NodeId;
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.archive.CommitPoint;
import io.shareddb.log.archive.LogArchive;
import io.shareddb.log.position.EnginePosition;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Connects this node's engine to the Raft log while the node is the leader. Thread-safe. */
final class CaptureConnector implements CaptureSessionFactory {
    private static final long CONNECT_TIMEOUT_SECONDS = 5;

    private final NodeId localId;
    private final MySqlProcess process;
    private final EventLoopGroup eventLoops;
    private final ReplicatedLog log;
    private final LogArchive archive;
    private volatile @Nullable CommitTimings timings;

    /**
     * Creates the connector.
     *
     * @param eventLoops the event loops, of which one is used at a time; ideally the log's own loop
     */
    CaptureConnector(
            NodeId localId, MySqlProcess process, EventLoopGroup eventLoops, ReplicatedLog log, LogArchive archive) {
        this.localId = localId;
        this.process = process;
        this.eventLoops = eventLoops;
        this.log = log;
        this.archive = archive;
    }

    /** Returns the timings of the latest capture session, or empty before the first session. */
    Optional<CommitTimings> timings() {
        return Optional.ofNullable(timings);
    }

    @Override
    public CaptureSession connect(long epoch, Consumer<Throwable> onLost) {
        MySqlFlavor flavor = process.family();
        EngineAccess access = process.access();
        CommitPoint committed = archive.committed();
        // The engine's initial data was validated before this node could become the leader.
        EnginePosition basePosition =
                committed.epoch() == 0 ? flavor.administer(access).state().applied() : committed.position();
        AtomicBoolean connected = new AtomicBoolean();
        Capture capture = new Capture(CaptureConfig.of(flavor, access), eventLoops, log, archive, cause -> {
            if (connected.get()) {
                onLost.accept(cause);
            }
        });
        CompletableFuture<Void> connecting = capture.connect(basePosition)
                .thenRun(() -> {
                    connected.set(true);
                    timings = capture.timings();
                })
                .toCompletableFuture()
                .orTimeout(CONNECT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return new CaptureSession() {
            @Override
            public CompletionStage<Void> openEpoch() {
                return connecting
                        .thenCompose(done -> capture.open(epoch, localId, basePosition))
                        .thenAccept(position -> {});
            }

            @Override
            public void close() {
                capture.close();
            }
        };
    }
}
