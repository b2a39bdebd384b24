package io.shareddb.api.admin.audit;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import org.jspecify.annotations.Nullable;

/**
 * An action that a user performed or attempted.
 *
 * @param number the position in the audit log, starting at 1 and without gaps
 * @param at the time, in ISO 8601 format and UTC
 * @param user the database account, the name of the API token, or {@code local}
 * @param address the address that the request came from
 * @param client a human-readable name of the client program
 * @param node the node that received the request
 * @param action a human-readable description of the action
 * @param result {@code done}, {@code refused}, {@code failed}, or {@code started} for a background operation
 * @param reason the reason why the action was refused or failed
 * @param request the HTTP method and path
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
    private static final int MAX_TEXT_LENGTH = 300;

    AuditEntry withNumber(long newNumber) {
        return new AuditEntry(newNumber, at, user, address, client, node, action, result, reason, request);
    }

    /**
     * Truncates the middle of a long text, so that padding cannot hide either end. Also replaces control characters,
     * which could forge log lines.
     */
    public static String sanitize(String text) {
        String truncated = text.length() > MAX_TEXT_LENGTH
                ? text.substring(0, MAX_TEXT_LENGTH / 2) + "…" + text.substring(text.length() - MAX_TEXT_LENGTH / 2)
                : text;
        return truncated.replaceAll("[\\p{Cc}\\p{Cs}]", "?");
    }
}
