package io.shareddb.server.session;

import io.shareddb.protocol.auth.AuthWorker;
import io.shareddb.server.access.Accounts;
import io.shareddb.server.access.ApiLogin;
import io.shareddb.server.access.FailedLogins;
import io.shareddb.server.access.PeerCredentials;
import io.shareddb.server.backend.BackendPool;
import io.shareddb.server.backend.EngineConnector;
import io.shareddb.server.cluster.ClusterAccess;
import io.shareddb.server.cluster.CommitGate;
import io.shareddb.server.cluster.EngineCache;
import io.shareddb.server.proxy.config.ProxyConfig;
import io.shareddb.server.proxy.config.ProxyMetrics;
import io.shareddb.server.routing.StatementShapes;
import io.shareddb.server.statistics.StatementStatistics;
import java.security.SecureRandom;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * What all sessions of one proxy share.
 *
 * @param configuration may change at any time
 */
public record ProxyContext(
        Supplier<ProxyConfig> configuration,
        ClusterAccess cluster,
        EngineCache engine,
        EngineConnector connector,
        StatementShapes shapes,
        CommitGate gate,
        Accounts accounts,
        PeerCredentials peers,
        ApiLogin api,
        ProxyMetrics metrics,
        StatementStatistics statistics,
        SessionRegistry sessions,
        NodeMemory memory,
        ReadProgress progress,
        CrashSuspects suspects,
        BackendPool pool,
        IdleWatch idle,
        FailedLogins failedLogins,
        BinlogReaders binlogReaders,
        AuthWorker authWorker,
        Executor checker,
        SecureRandom random) {
    /** As it is now. */
    public ProxyConfig config() {
        return configuration.get();
    }
}
