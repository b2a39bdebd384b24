package io.shareddb.node.member;

import io.shareddb.api.peer.HttpPeerClient;
import io.shareddb.cluster.discovery.Discovery;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.ReplicaSetProcess;
import io.shareddb.engine.role.Clients;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.IdleDetector;
import io.shareddb.log.tls.NodeTls;
import io.shareddb.log.transport.SharedPort;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.layout.NodeLayout;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The parts of a node that exist before it has joined a cluster, from which a {@link ClusterMember} is assembled.
 *
 * @param engine the engine, which is closed with the member; empty for a witness
 * @param clients the client sessions that use this engine
 * @param refusesSetting tells whether the engine refuses a value that affects results; must not block
 * @param onFailure receives the cause if the log fails permanently; called on any thread, and must not block
 */
public record MemberContext(
        NodeConfig config,
        Membership membership,
        Member self,
        LocalNode local,
        StateStore store,
        Discovery discovery,
        HttpPeerClient peers,
        Optional<NodeTls> tls,
        SharedPort port,
        Optional<EngineProcess> engine,
        Clients clients,
        BooleanSupplier refusesSetting,
        IdleDetector idleDetector,
        Consumer<Throwable> onFailure) {
    private static final int HEARTBEATS_PER_TIMEOUT = 5;

    NodeId id() {
        return self.id();
    }

    NodeLayout layout() {
        return new NodeLayout(config.dataDirectory());
    }

    Optional<ReplicaSetProcess> replicaSet() {
        return engine.filter(ReplicaSetProcess.class::isInstance).map(ReplicaSetProcess.class::cast);
    }

    Duration heartbeatInterval() {
        return config.cluster().leaderTimeout().dividedBy(HEARTBEATS_PER_TIMEOUT);
    }

    /** Creates a daemon thread, which the caller must shut down. */
    ScheduledExecutorService newScheduler(String purpose) {
        return Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory(config.nodeName() + "-" + purpose));
    }
}
