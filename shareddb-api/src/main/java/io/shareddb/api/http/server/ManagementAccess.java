package io.shareddb.api.http.server;

import io.shareddb.api.admin.audit.AuditWriter;
import io.shareddb.api.http.auth.IdempotencyKeys;
import io.shareddb.api.http.endpoint.Authenticator;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;

/**
 * The access policy of the management API.
 *
 * @param authenticator identifies callers
 * @param allowedRemoteClients selects the remote clients that may access more than probes and metrics
 * @param tls the TLS context that remote clients must use; empty for plain HTTP only
 * @param audit records changes and their authors; empty to disable auditing
 * @param idempotencyKeys stores responses for retried requests; empty to store none
 * @param openMetrics whether {@code /metrics} is available to all clients without a login
 */
public record ManagementAccess(
        Authenticator authenticator,
        Predicate<InetAddress> allowedRemoteClients,
        Optional<SSLContext> tls,
        Optional<AuditWriter> audit,
        Optional<IdempotencyKeys> idempotencyKeys,
        boolean openMetrics) {}
