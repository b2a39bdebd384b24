package io.shareddb.api.admin.audit;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import org.jspecify.annotations.Nullable;

/**
 * What somebody did, or tried.
 *
 * @param number from 1, without gaps
 * @param at ISO 8601, UTC
 * @param user database account, name of a token, or {@code local}
 * @param address where it came from
 * @param client the program, for people
 * @param node the one that was asked
 * @param action for people
 * @param result {@code done}, {@code refused} or {@code failed}
 * @param reason why it was not done
 * @param request method and path
 */
@JsonPropertyOrder({"number", "at", "user", "address", "client", "node", "action", "result", "reason", "request"})
public record AuditEntry(
        long number,
        String at,
        String user,
        String address,
        String client,
        String node,
        String action,
        String result,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String reason,
        String request) {
    AuditEntry numbered(long next) {
        return new AuditEntry(next, at, user, address, client, node, action, result, reason, request);
    }
}
