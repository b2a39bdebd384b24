package io.shareddb.api.http.server;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.admin.Caller;
import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.Scope;
import io.shareddb.api.admin.audit.AuditEntry;
import io.shareddb.api.admin.audit.AuditWriter;
import io.shareddb.api.http.endpoint.BodyFields;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.RequestListener;
import io.shareddb.cluster.member.ClusterJson;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Records requests in the audit log. Thread-safe; blocks on local disk I/O. */
public final class AuditTrail implements RequestListener {
    private static final String VERIFY = "POST /v1/audit/verify";
    private static final Set<String> READ_SECRET = Set.of(
            "GET /v1/secrets/{name}", "GET /secret/{key}", "GET /v1/backups/{id}/file", "GET /getbackupfile/{id}");
    private static final String SETTINGS = "PATCH /v1/settings";
    private static final Set<String> LOGOUT = Set.of("DELETE /v1/login", "GET /logout");
    private static final Pattern FIRST_WORD =
            Pattern.compile("(?:[\\s(]++|/\\*.*?\\*/|(?:--|#)[^\\n]*+){0,20}+([A-Za-z]{1,20})", Pattern.DOTALL);
    private static final String QUERY = "POST /v1/query";

    private static final int MAX_TEXT = 300;

    /** The only body fields that are recorded. None of them ever holds a secret. */
    private static final List<String> TOLD = List.of(
            "user",
            "to",
            "node",
            "on",
            "force",
            "address",
            "name",
            "scope",
            "days",
            "setting",
            "onConflict",
            "toSeq",
            "toTime",
            "at",
            "seqNo",
            "filename");

    /** Repeated attempts, such as password guesses from one address, produce one entry per interval. */
    private static final Duration ONCE_IN = Duration.ofMinutes(1);

    /** Reads of a secret use a longer interval, because applications may read it frequently. */
    private static final Duration READ_ONCE_IN = Duration.ofDays(1);

    private static final int MAX_REMEMBERED = 1000;

    private final AuditWriter writer;
    private final Map<String, String> actions = new HashMap<>();
    private final Map<String, Instant> remembered = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Instant> eldest) {
            return size() > MAX_REMEMBERED;
        }
    }; // Guarded by itself.

    /**
     * Creates an audit trail.
     *
     * @param openApi the OpenAPI document, which provides the names of the operations
     */
    public AuditTrail(AuditWriter writer, JsonNode openApi) {
        this.writer = writer;
        openApi.path("paths").properties().forEach(path -> path.getValue()
                .properties()
                .forEach(method -> actions.put(
                        method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(),
                        words(method.getValue().path("operationId").asText()))));
    }

    /** Converts an operation id to words, for example {@code drainNode} to {@code Drain node}. */
    private static String words(String operation) {
        String words = operation.replaceAll("([A-Z])", " $1").toLowerCase(Locale.ROOT);
        return words.isEmpty() ? words : words.substring(0, 1).toUpperCase(Locale.ROOT) + words.substring(1);
    }

    @Override
    public void answered(
            Caller caller, String client, Endpoint endpoint, String request, byte[] body, @Nullable Problem refusal) {
        String operation = endpoint.method() + " " + endpoint.path();
        JsonNode fields = fields(body);
        Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        if (!isRecorded(caller, operation, request, fields, refusal, now)) {
            return;
        }
        String user = caller.name().isEmpty() ? fields.path("user").asText() : caller.name();
        String result = refusal == null ? "done" : refusal.status() < 500 ? "refused" : "failed";
        writer.add(new AuditEntry(
                0,
                now.toString(),
                shortened(user),
                caller.address(),
                client,
                writer.node(),
                shortened(action(operation, fields, refusal == null)),
                result,
                Optional.ofNullable(refusal).map(AuditTrail::reason).orElse(null),
                shortened(request)));
    }

    private boolean isRecorded(
            Caller caller, String operation, String request, JsonNode fields, @Nullable Problem refusal, Instant now) {
        String who = caller.name() + " " + caller.address() + " ";
        if (refusal != null && caller.scope() == Scope.NONE) {
            return isFirst(who, ONCE_IN, now);
        }
        if (refusal != null && refusal.code().equals("scope")) {
            return !operation.startsWith("GET ") && isFirst(who + operation, ONCE_IN, now);
        }
        if (READ_SECRET.contains(operation)) {
            return refusal == null ? isFirst(who + request, READ_ONCE_IN, now) : isFirst(who + operation, ONCE_IN, now);
        }
        if (LOGOUT.contains(operation)) {
            return caller.scope() != Scope.NONE;
        }
        return operation.equals(QUERY)
                ? fields.path("write").asBoolean()
                : !operation.startsWith("GET ") && !operation.equals(VERIFY);
    }

    private boolean isFirst(String what, Duration in, Instant now) {
        synchronized (remembered) {
            Instant last = remembered.get(what);
            if (last != null && last.plus(in).isAfter(now)) {
                return false;
            }
            remembered.remove(what); // Reinsert the key so that it is evicted last.
            remembered.put(what, now);
            return true;
        }
    }

    /**
     * Returns the reason to record. For invalid input and database errors this is only the code, because their details
     * quote values.
     */
    private static String reason(Problem refusal) {
        return refusal.status() == 400 || refusal.code().startsWith("ERROR ")
                ? refusal.code()
                : shortened(refusal.detail());
    }

    private static JsonNode fields(byte[] body) {
        try {
            return BodyFields.of(body);
        } catch (ProblemException e) { // The request was rejected because of its body.
            return ClusterJson.mapper().createObjectNode();
        }
    }

    private String action(String operation, JsonNode fields, boolean done) {
        StringBuilder action = new StringBuilder(actions.getOrDefault(operation, operation));
        if (operation.equals(QUERY)) { // Record only the first keyword, because statements contain passwords and data.
            Matcher first = FIRST_WORD.matcher(fields.path("sql").asText());
            return first.lookingAt() ? action + ": " + first.group(1).toUpperCase(Locale.ROOT) : action.toString();
        }
        boolean settings = done && operation.equals(SETTINGS); // No setting that can be changed at run time is secret.
        Iterable<String> names = settings ? fields::fieldNames : TOLD;
        for (String name : names) {
            JsonNode value = fields.path(name);
            if (value.isValueNode() && (settings || !value.isNull())) {
                action.append(' ').append(name).append('=').append(shortened(value.asText()));
            }
        }
        return action.toString();
    }

    /**
     * Truncates the middle of a long text, so that padding cannot hide either end. Also replaces control characters,
     * which could forge log lines.
     */
    private static String shortened(String text) {
        String kept = text.length() > MAX_TEXT
                ? text.substring(0, MAX_TEXT / 2) + "…" + text.substring(text.length() - MAX_TEXT / 2)
                : text;
        return kept.replaceAll("[\\p{Cc}\\p{Cs}]", "?");
    }
}
