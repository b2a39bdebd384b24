package io.shareddb.api.v1.activity;

import io.shareddb.api.admin.activity.StatementSource;
import io.shareddb.api.admin.activity.StatementSource.DigestTotals;
import io.shareddb.api.admin.activity.StatementSource.NodeSlowStatement;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.Endpoint.Routing;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The endpoints for the statement statistics of all nodes. Thread-safe. */
public final class StatementEndpoints implements EndpointGroup {
    private static final String DEFAULT_RANGE = "1h";
    private static final Duration MAX_RANGE = Duration.ofDays(7);
    private static final Pattern RANGE = Pattern.compile("(\\d{1,4})([mhd])");

    private final StatementSource source;
    private final ItemGatherer gatherer;

    public StatementEndpoints(StatementSource source, ItemGatherer gatherer) {
        this.source = source;
        this.gatherer = gatherer;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("/v1/statements", Scope.ACCOUNT, request -> Response.json(statements(request))),
                Endpoint.get("/v1/statements/slow", Scope.ACCOUNT, request -> Response.json(slowStatements(request))),
                Endpoint.get(
                                "/v1/nodes/{node}/statements",
                                Scope.ACCOUNT,
                                request -> Response.items(source.statements(request.caller(), parseRange(request))))
                        .routedTo(Routing.INTERNAL),
                Endpoint.get(
                                "/v1/nodes/{node}/statements/slow",
                                Scope.ACCOUNT,
                                request -> Response.items(source.slowStatements(request.caller(), parseRange(request))))
                        .routedTo(Routing.INTERNAL));
    }

    private StatementList statements(Request request) throws IOException {
        Duration range = parseRange(request);
        return gatherer.gather(
                request.caller(),
                "/statements",
                rangeQuery(request),
                () -> source.statements(request.caller(), range),
                DigestTotals.class,
                StatementList::merge);
    }

    private SlowStatementList slowStatements(Request request) throws IOException {
        Duration range = parseRange(request);
        return gatherer.gather(
                request.caller(),
                "/statements/slow",
                rangeQuery(request),
                () -> source.slowStatements(request.caller(), range),
                NodeSlowStatement.class,
                SlowStatementList::merge);
    }

    private static Map<String, String> rangeQuery(Request request) {
        return Map.of("range", request.query("range").orElse(DEFAULT_RANGE));
    }

    private static Duration parseRange(Request request) {
        String text = request.query("range").orElse(DEFAULT_RANGE);
        Matcher range = RANGE.matcher(text);
        if (range.matches()) {
            long count = Long.parseLong(range.group(1));
            Duration duration = switch (range.group(2)) {
                case "m" -> Duration.ofMinutes(count);
                case "h" -> Duration.ofHours(count);
                default -> Duration.ofDays(count);
            };
            if (!duration.isZero() && duration.compareTo(MAX_RANGE) <= 0) {
                return duration;
            }
        }
        throw new ProblemException(Problem.badRequest("range: " + text + " (expected: 1m to 7d, such as 30m or 24h)"));
    }
}
