package io.shareddb.server;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.shareddb.api.audit.AuditLog;
import io.shareddb.api.monitoring.ClusterMonitor;
import io.shareddb.api.secret.SecretStore;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * While the cluster's secret is changed, the leader encrypts again what is encrypted with the previous one. Thread-safe.
 */
final class Renewal implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Renewal.class);
    private static final int LOOK_SECONDS = 10;

    private final BooleanSupplier leads;
    private final SecretStore secrets;
    private final AuditLog audit;
    private final ClusterMonitor monitor;
    private boolean announced; // its thread only
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("renewal", true));

    Renewal(NodeTrust trust, BooleanSupplier leads, SecretStore secrets, AuditLog audit, ClusterMonitor monitor) {
        this.monitor = monitor;
        this.leads = leads;
        this.secrets = secrets;
        this.audit = audit;
        if (trust.secrets().size() > 1) {
            var unused = thread.scheduleWithFixedDelay(this::look, LOOK_SECONDS / 2, LOOK_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void look() {
        try {
            if (leads.getAsBoolean()) {
                secrets.renew();
                audit.renew();
                announce();
            }
        } catch (RuntimeException e) { // leadership moves, say
            log.info("what is encrypted with the cluster's previous secret stays so for now: {}", e.getMessage());
        }
    }

    private void announce() {
        if (!announced) {
            announced = true;
            monitor.happened(
                    "settings",
                    "info",
                    null,
                    "Secrets are encrypted with the present CLUSTER_SECRET",
                    "CLUSTER_SECRET_PREVIOUS can be removed once all nodes use the new secret.");
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
