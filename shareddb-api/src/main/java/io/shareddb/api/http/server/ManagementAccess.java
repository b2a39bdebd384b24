package io.shareddb.api.http.server;

import io.shareddb.api.admin.Caller;
import io.shareddb.api.admin.Scope;
import io.shareddb.api.admin.audit.AuditWriter;
import io.shareddb.api.http.auth.IdempotencyKeys;
import io.shareddb.api.http.endpoint.Authenticator;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;

/**
 * Who may ask the management API.
 *
 * @param authenticator finds out who asks
 * @param others clients of other machines that get more than probes and metrics
 * @param tls is required of clients on other machines; empty for plain HTTP only
 * @param audit keeps who changed what; empty: nobody does
 * @param keys keeps responses for requests that are repeated; empty: nobody does
 * @param openMetrics whether {@code /metrics} answers everybody without a login
 */
public record ManagementAccess(
        Authenticator authenticator,
        Predicate<InetAddress> others,
        Optional<SSLContext> tls,
        Optional<AuditWriter> audit,
        Optional<IdempotencyKeys> keys,
        boolean openMetrics) {
    /** For tests: everybody on this machine may do everything. */
    public static ManagementAccess ofThisMachine() {
        Authenticator local = exchange ->
                new Caller("local", Scope.ADMIN, exchange.getSourceAddress().getHostString(), null);
        return new ManagementAccess(
                local, address -> false, Optional.empty(), Optional.empty(), Optional.empty(), true);
    }
}
