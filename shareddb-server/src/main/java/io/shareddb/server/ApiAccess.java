package io.shareddb.server;

import io.netty.util.NetUtil;
import io.shareddb.api.access.AccessControl;
import io.shareddb.api.access.ApiTokens;
import io.shareddb.api.access.IdempotencyKeys;
import io.shareddb.api.access.LocalToken;
import io.shareddb.api.access.LoginEndpoints;
import io.shareddb.api.access.TokenEndpoints;
import io.shareddb.api.audit.AuditEndpoints;
import io.shareddb.api.audit.AuditLog;
import io.shareddb.api.audit.AuditWriter;
import io.shareddb.api.data.SqlConnections;
import io.shareddb.api.endpoint.EndpointGroup;
import io.shareddb.api.endpoint.NodeRequests;
import io.shareddb.api.management.ManagementAccess;
import io.shareddb.api.monitoring.ClusterMonitor;
import io.shareddb.api.secret.SecretEndpoints;
import io.shareddb.api.secret.SecretStore;
import io.shareddb.api.store.ClusterTables;
import io.shareddb.cluster.member.ClusterSecret.Purpose;
import io.shareddb.server.access.ClientAddresses;
import io.shareddb.server.config.NodeConfig;
import io.shareddb.server.config.TlsConfig;
import io.shareddb.server.layout.NodeLayout;
import io.shareddb.server.management.EndpointAccounts;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;

/**
 * Who may ask the management API of a node, and the features about that.
 *
 * @param access for the server
 * @param endpoints logins, tokens, secrets and the audit log
 */
record ApiAccess(ManagementAccess access, List<EndpointGroup> endpoints) {
    ApiAccess {
        endpoints = List.copyOf(endpoints);
    }

    /**
     * As the node's settings say.
     *
     * @param data sessions at the node's own MySQL endpoint
     * @param clients who may connect there
     * @param tls for {@code UI_TLS=on}
     * @param leads whether this node leads now
     * @param accountsSeq the last change of accounts in the history
     * @param monitor records events
     * @param cleanup gets what has to be closed
     */
    static ApiAccess of(
            NodeConfig config,
            NodeTrust trust,
            SqlConnections data,
            NodeRequests nodes,
            ClientAddresses clients,
            Optional<SSLContext> tls,
            BooleanSupplier leads,
            LongSupplier accountsSeq,
            ClusterMonitor monitor,
            Cleanup cleanup)
            throws IOException {
        NodeLayout layout = new NodeLayout(config.dataDirectory());
        ClusterTables tables = cleanup.add("cluster tables", new ClusterTables(data));
        ApiTokens tokens = new ApiTokens(tables, Clock.systemUTC());
        SecretStore secrets = new SecretStore(tables, trust.sealer(Purpose.SECRET_STORE), Clock.systemUTC());
        AuditLog audit = new AuditLog(tables, trust.sealer(Purpose.AUDIT_LOG));
        cleanup.add("renewal of secrets", new Renewal(trust, leads, secrets, audit, monitor));
        AccessControl control = new AccessControl(
                LocalToken.make(layout.apiToken(), config.ports().ui()),
                tokens,
                trust.sealer(Purpose.BROWSER_SESSIONS),
                tables,
                new EndpointAccounts(data, accountsSeq));
        Predicate<InetAddress> others =
                config.access().tls().ui() == TlsConfig.Ui.OFF ? client -> false : clients::allows;
        Predicate<String> readers = address -> config.access().secretsByAddress()
                && Optional.ofNullable(NetUtil.createInetAddressFromIpAddressString(address))
                        .filter(clients::allows)
                        .isPresent();
        AuditWriter writer = cleanup.add("audit log", new AuditWriter(audit, config.nodeName(), layout.auditSpool()));
        IdempotencyKeys keys = new IdempotencyKeys(tables, trust.sealer(Purpose.IDEMPOTENCY_KEYS), Clock.systemUTC());
        return new ApiAccess(
                new ManagementAccess(
                        control,
                        others,
                        tls,
                        Optional.of(writer),
                        Optional.of(keys),
                        !config.access().metricsLogin()),
                List.of(
                        new LoginEndpoints(control, nodes),
                        new TokenEndpoints(tokens),
                        new SecretEndpoints(secrets, readers),
                        new AuditEndpoints(audit)));
    }
}
