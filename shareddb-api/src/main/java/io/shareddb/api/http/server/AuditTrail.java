package io.shareddb.api.http.server;

import static io.shareddb.api.admin.audit.AuditEntry.sanitize;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.admin.audit.AuditEntry;
import io.shareddb.api.admin.audit.AuditWriter;
import io.shareddb.api.http.endpoint.BodyFields;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.EndpointHandler.RequestListener;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Records requests in the audit log. Thread-safe; blocks on local disk I/O. */
public final class AuditTrail implements RequestListener {
    private static final String VERIFY = "POST /v1/audit/verify";
    private static final Set<String> SECRET_READS = Set.of("GET /v1/secrets/{name}", "GET /secret/{key}");
    private static final Set<String> DOWNLOADS = Set.of("GET /v1/backups/{id}/file", "GET /getbackupfile/{id}");
    private static final String SETTINGS = "PATCH /v1/settings";
    private static final String ENGINE_SETTINGS = "PATCH /v1/engine/settings";
    private static final Set<String> LOGOUT = Set.of("DELETE /v1/login", "GET /logout");
    private static final Pattern FIRST_WORD =
            Pattern.compile("(?:[\\s(]++|/\\*.*?\\*/|(?:--|#)[^\\n]*+){0,20}+([A-Za-z]{1,20})", Pattern.DOTALL);
    private static final String QUERY = "POST /v1/query";

    /** The only body fields that are recorded. None of them ever holds a secret. */
    private static final List<String> RECORDED_FIELDS = List.of(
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
            "only",
            "at",
            "seqNo",
            "filename");

    /** Repeated attempts, such as password guesses from one address, produce one entry per interval. */
    private static final Duration REPEAT_INTERVAL = Duration.ofMinutes(1);

    private static final int MAX_TRACKED_KEYS = 1000;

    private final AuditWriter writer;
    private final Supplier<JsonNode> openApi;
    private final Map<String, Instant> lastRecorded = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Instant> eldest) {
            return size() > MAX_TRACKED_KEYS;
        }
    }; // Guarded by itself.

    /**
     * Creates an audit trail.
     *
     * @param openApi the OpenAPI document, which provides the names of the operations
     */
    public AuditTrail(AuditWriter writer, Supplier<JsonNode> openApi) {
        this.writer = writer;
        this.openApi = openApi;
    }

    private JsonNode specification(Endpoint endpoint) {
        return openApi.get()
                .path("paths")
                .path(endpoint.path())
                .path(endpoint.method().toLowerCase(Locale.ROOT));
    }

    private String result(Endpoint endpoint, @Nullable Problem problem) {
        if (problem != null) {
            return problem.status() < 500 ? "refused" : "failed";
        }
        return specification(endpoint).path("responses").has("202") ? "started" : "done";
    }

    /** Returns the name of an endpoint's operation in words, or its method and path if it has no name. */
    private String actionName(Endpoint endpoint) {
        JsonNode id = specification(endpoint).path("operationId");
        return id.isMissingNode() ? endpoint.method() + " " + endpoint.path() : humanize(id.asText());
    }

    /** Converts an operation id to words, for example {@code drainNode} to {@code Drain node}. */
    private static String humanize(String operation) {
        String words = operation.replaceAll("([A-Z])", " $1").toLowerCase(Locale.ROOT);
        return words.isEmpty() ? words : words.substring(0, 1).toUpperCase(Locale.ROOT) + words.substring(1);
    }

    @Override
    public void onRequestHandled(
            Caller caller,
            String client,
            Endpoint endpoint,
            String request,
            byte[] body,
            String subject,
            @Nullable Problem problem) {
        String operation = endpoint.method() + " " + endpoint.path();
        JsonNode fields = parseFields(body);
        Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        if (!shouldRecord(caller, operation, fields, problem, now)) {
            return;
        }
        String user = caller.name().isEmpty() ? fields.path("user").asText() : caller.name();
        String action = describeAction(actionName(endpoint), operation, fields, problem == null);
        boolean recorded = writer.add(new AuditEntry(
                0,
                now.toString(),
                sanitize(user),
                caller.address(),
                client,
                writer.node(),
                sanitize(subject.isEmpty() ? action : action + " name=" + subject),
                result(endpoint, problem),
                Optional.ofNullable(problem).map(AuditTrail::reason).orElse(null),
                sanitize(request)));
        if (!recorded && problem == null && SECRET_READS.contains(operation)) {
            throw new ProblemException(
                    Problem.unavailable("the audit log cannot record this read, because too many entries are pending"));
        }
    }

    private boolean shouldRecord(
            Caller caller, String operation, JsonNode fields, @Nullable Problem problem, Instant now) {
        String callerKey = caller.name() + " " + caller.address() + " ";
        if (problem != null && caller.scope() == Scope.NONE) {
            return isFirstInInterval(callerKey, now);
        }
        if (problem != null && problem.code().equals("scope")) {
            return !operation.startsWith("GET ") && isFirstInInterval(callerKey + operation, now);
        }
        if (SECRET_READS.contains(operation) || DOWNLOADS.contains(operation)) {
            return problem == null || isFirstInInterval(callerKey + operation, now);
        }
        if (LOGOUT.contains(operation)) {
            return caller.scope() != Scope.NONE;
        }
        return operation.equals(QUERY)
                ? fields.path("write").asBoolean()
                : !operation.startsWith("GET ") && !operation.equals(VERIFY);
    }

    private boolean isFirstInInterval(String key, Instant now) {
        synchronized (lastRecorded) {
            Instant last = lastRecorded.get(key);
            if (last != null
                    && !last.isAfter(now.plusSeconds(1))
                    && last.plus(REPEAT_INTERVAL).isAfter(now)) {
                return false;
            }
            lastRecorded.remove(key); // Reinsert the key so that it is evicted last.
            lastRecorded.put(key, now);
            return true;
        }
    }

    /**
     * Returns the reason to record. For invalid input and database errors, only the problem code is recorded, because
     * the details may quote user data.
     */
    private static String reason(Problem problem) {
        return problem.status() == 400 || problem.code().startsWith("ERROR ")
                ? problem.code()
                : sanitize(problem.detail());
    }

    private static JsonNode parseFields(byte[] body) {
        try {
            return BodyFields.parse(body);
        } catch (ProblemException e) { // The request was rejected because of its body.
            return ClusterJson.mapper().createObjectNode();
        }
    }

    private static String describeAction(String actionName, String operation, JsonNode fields, boolean succeeded) {
        StringBuilder action = new StringBuilder(actionName);
        if (operation.equals(QUERY)) { // Record only the first keyword, because statements contain passwords and data.
            Matcher first = FIRST_WORD.matcher(fields.path("sql").asText());
            return first.lookingAt() ? action + ": " + first.group(1).toUpperCase(Locale.ROOT) : action.toString();
        }
        // No setting that can be changed at run time is secret.
        if (succeeded && operation.equals(ENGINE_SETTINGS)) {
            String node =
                    fields.hasNonNull("node") ? " on " + fields.path("node").asText() : "";
            return describeAction(actionName + node, SETTINGS, fields.path("values"), true);
        }
        boolean settingsChanged = succeeded && operation.equals(SETTINGS);
        Iterable<String> names = settingsChanged ? fields::fieldNames : RECORDED_FIELDS;
        for (String name : names) {
            JsonNode value = fields.path(name);
            if (value.isValueNode() && (settingsChanged || !value.isNull())) {
                action.append(' ')
                        .append(name)
                        .append('=')
                        .append(value.isNull() ? "(reset)" : sanitize(value.asText()));
            } else if (value.isArray() && !value.isEmpty()) {
                action.append(' ').append(name).append('=').append(sanitize(value.toString()));
            }
        }
        return action.toString();
    }
}
