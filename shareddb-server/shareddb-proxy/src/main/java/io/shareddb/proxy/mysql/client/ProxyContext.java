package io.shareddb.proxy.mysql.client;

import io.shareddb.protocol.auth.AuthWorker;
import io.shareddb.proxy.CommitGate;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.core.NodeMemory;
import io.shareddb.proxy.core.PoisonQueryGuard;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.auth.ApiLogin;
import io.shareddb.proxy.mysql.auth.FailedLogins;
import io.shareddb.proxy.mysql.auth.PeerCredentials;
import io.shareddb.proxy.mysql.backend.BackendPool;
import io.shareddb.proxy.mysql.backend.EngineConnector;
import io.shareddb.proxy.mysql.cluster.ClusterAccess;
import io.shareddb.proxy.mysql.cluster.EngineCache;
import io.shareddb.proxy.mysql.sql.ClassificationCache;
import io.shareddb.proxy.stats.ProxyMetrics;
import io.shareddb.proxy.stats.StatementStatistics;
import java.security.SecureRandom;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The objects that all sessions of one proxy share.
 *
 * @param configuration supplies the configuration, which may change at any time
 */
public record ProxyContext(
        Supplier<ProxyConfig> configuration,
        ClusterAccess cluster,
        EngineCache engine,
        EngineConnector connector,
        ClassificationCache classifications,
        CommitGate gate,
        Accounts accounts,
        PeerCredentials peers,
        ApiLogin api,
        ProxyMetrics metrics,
        StatementStatistics statistics,
        SessionRegistry sessions,
        NodeMemory memory,
        AppliedWatermark watermark,
        PoisonQueryGuard poisonQueries,
        BackendPool pool,
        IdleReaper idleReaper,
        FailedLogins failedLogins,
        BinlogReaders binlogReaders,
        AuthWorker authWorker,
        Executor checkExecutor,
        SecureRandom random) {
    /** Returns the current configuration. */
    public ProxyConfig config() {
        return configuration.get();
    }
}
