package io.shareddb.node.management;

import io.netty.util.NetUtil;
import io.shareddb.api.admin.access.ApiTokens;
import io.shareddb.api.admin.access.LocalToken;
import io.shareddb.api.admin.audit.AuditLog;
import io.shareddb.api.admin.audit.AuditWriter;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.admin.secret.SecretStore;
import io.shareddb.api.http.auth.AccessControl;
import io.shareddb.api.http.auth.IdempotencyKeys;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.server.ManagementAccess;
import io.shareddb.api.v1.security.AuditEndpoints;
import io.shareddb.api.v1.security.LoginEndpoints;
import io.shareddb.api.v1.security.SecretEndpoints;
import io.shareddb.api.v1.security.TokenEndpoints;
import io.shareddb.cluster.member.ClusterSecret.Purpose;
import io.shareddb.engine.admin.Freshness;
import io.shareddb.engine.metadata.MetadataStore;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.node.lifecycle.Closer;
import io.shareddb.node.tls.NodeTrust;
import io.shareddb.proxy.AdminClient;
import io.shareddb.proxy.Topology;
import io.shareddb.proxy.config.ClientAddresses;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The access control of a node's management API, and the endpoints related to it.
 *
 * @param access the access rules for the HTTP server
 * @param endpoints the endpoints for logins, API tokens, application secrets and the audit log
 * @param rotation the rotation of the cluster secret, which protects these data
 */
record ApiAccess(ManagementAccess access, List<EndpointGroup> endpoints, SecretRotation rotation) {
    /** An engine that lags more may lack an old revocation. A client can provoke such a lag with a lock. */
    private static final Duration MAX_LAG = Duration.ofSeconds(5);

    ApiAccess {
        endpoints = List.copyOf(endpoints);
    }

    /**
     * Creates the access control from the node's settings.
     *
     * @param client opens sessions through the node's own client port
     * @param monitor records events
     * @param closer receives the resources to close
     */
    static ApiAccess of(
            ManagementApi.Node node, AdminClient client, NodeRequests nodes, ClusterMonitor monitor, Closer closer)
            throws IOException {
        NodeConfig config = node.config();
        NodeTrust trust = node.trust();
        ClientAddresses clients = node.clients();
        NodeLayout layout = new NodeLayout(config.dataDirectory());
        MetadataStore metadata = closer.register("metadata store", client.newMetadataStore());
        ApiTokens tokens = new ApiTokens(metadata.tokens(), Clock.systemUTC());
        SecretStore secrets =
                new SecretStore(metadata.secrets(), trust.sealer(Purpose.SECRET_STORE), Clock.systemUTC());
        AuditLog audit = new AuditLog(metadata.audit(), trust.sealer(Purpose.AUDIT_LOG));
        var cluster = new RotationCluster(node.service(), node::members, node.peers(), secrets, audit, monitor);
        SecretRotation rotation =
                closer.register("secret rotation", new SecretRotation(config.nodeName(), trust, cluster));
        rotation.start();
        AccessControl accessControl = new AccessControl(
                LocalToken.create(layout.apiToken(), config.ports().admin()),
                tokens,
                trust.sealer(Purpose.BROWSER_SESSIONS),
                metadata.logouts(),
                client.accounts(),
                () -> freshness(node.view()));

        AuditWriter auditWriter =
                closer.register("audit log", new AuditWriter(audit, config.nodeName(), layout.auditSpool()));
        IdempotencyKeys idempotencyKeys = new IdempotencyKeys(
                metadata.idempotencyKeys(), trust.sealer(Purpose.IDEMPOTENCY_KEYS), Clock.systemUTC());
        return new ApiAccess(
                new ManagementAccess(
                        accessControl,
                        clients::allows,
                        node.tls(),
                        Optional.of(auditWriter),
                        Optional.of(idempotencyKeys),
                        !config.access().metricsLogin()),
                List.of(
                        new LoginEndpoints(accessControl, nodes),
                        new TokenEndpoints(tokens),
                        new SecretEndpoints(secrets, address -> mayReadSecrets(config, clients, address)),
                        new AuditEndpoints(audit)),
                rotation);
    }

    /** Returns whether a client at {@code address} may read application secrets without a login. */
    static boolean mayReadSecrets(NodeConfig config, ClientAddresses clients, String address) {
        return config.access().secretsByAddress()
                && Optional.ofNullable(NetUtil.createInetAddressFromIpAddressString(address))
                        .filter(clients::allows)
                        .isPresent();
    }

    /** Relies on this node's data only while the Raft log has no leader, and never because a check has failed. */
    private static Freshness freshness(Topology cluster) {
        return cluster.role().leader().isEmpty() && cluster.history().lag().compareTo(MAX_LAG) < 0
                ? Freshness.LOCAL
                : Freshness.CONFIRMED;
    }
}
