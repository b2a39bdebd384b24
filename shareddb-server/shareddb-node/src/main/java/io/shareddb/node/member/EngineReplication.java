package io.shareddb.node.member;

import io.netty.channel.EventLoopGroup;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.log.NodeId;
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.archive.LogArchive;
import io.shareddb.node.config.NodeConfig;
import io.shareddb.protocol.transport.EventLoops;
import java.util.concurrent.TimeUnit;

/** A node's engine and its connections to the log: the capture on a leader and the relay on a follower. Thread-safe. */
final class EngineReplication implements AutoCloseable {
    private final MySqlProcess engine;
    private final EventLoopGroup eventLoops;
    private final RelayLink relay;
    private final CaptureConnector captures;

    /**
     * Creates the components without starting replication.
     *
     * @param engine closed by {@link #close}
     * @param logLoop the log's event loop, on which the capture runs
     */
    EngineReplication(
            NodeConfig config,
            MySqlProcess engine,
            NodeId localId,
            ReplicatedLog log,
            LogArchive archive,
            EventLoopGroup logLoop) {
        this.engine = engine;
        eventLoops = EventLoops.start(1, config.nodeName() + "-relay");
        engine.setCommittedPositionSource(() -> archive.knownPosition(engine.family()));
        relay = new RelayLink(engine, config.engine().relayHost(), archive, eventLoops);
        captures = new CaptureConnector(localId, engine, logLoop, log, archive);
    }

    MySqlProcess engine() {
        return engine;
    }

    RelayLink relay() {
        return relay;
    }

    CaptureConnector captures() {
        return captures;
    }

    /** Closes the relay and its connections to the engine. The log keeps running. */
    void closeRelay() {
        relay.close();
    }

    @Override
    public void close() {
        engine.close();
        eventLoops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(3, TimeUnit.SECONDS);
    }
}
