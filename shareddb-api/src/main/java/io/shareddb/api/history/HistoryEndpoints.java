package io.shareddb.api.history;

import io.shareddb.api.data.SqlConnections;
import io.shareddb.api.data.SqlSession;
import io.shareddb.api.endpoint.Endpoint;
import io.shareddb.api.endpoint.EndpointGroup;
import io.shareddb.api.endpoint.Request;
import io.shareddb.api.endpoint.Response;
import io.shareddb.api.endpoint.Scope;
import io.shareddb.api.http.Problem;
import io.shareddb.api.http.ProblemException;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.replication.archive.TransactionRecord;
import io.shareddb.replication.history.HistoryBucket;
import io.shareddb.replication.history.HistoryFilter;
import io.shareddb.replication.history.HistoryPage;
import io.shareddb.replication.history.TransactionDecoder;
import io.shareddb.replication.history.TransactionHistory;
import io.shareddb.replication.history.TransactionOverview;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Transactions of the history. They hold rows of all tables, so whoever asks must be allowed to operate the cluster.
 * Thread-safe.
 */
public final class HistoryEndpoints implements EndpointGroup {
    private static final Instant LATEST = Instant.parse("9999-12-31T23:59:59Z");
    private static final int BUCKETS = 120;
    private static final int WAIT_SECONDS = 15;
    private static final int PAGE_BYTES = 2 << 20;

    private final Supplier<Optional<TransactionHistory>> history;
    private final SqlConnections connections;
    private final Clock clock;
    private final Semaphore readers = new Semaphore(2, true);

    /**
     * Of this node's history.
     *
     * @param history empty before it is a member
     * @param connections to change rows on behalf of callers
     */
    public HistoryEndpoints(Supplier<Optional<TransactionHistory>> history, SqlConnections connections, Clock clock) {
        this.history = history;
        this.connections = connections;
        this.clock = clock;
    }

    /**
     * The answer to {@code GET /v1/transactions}.
     *
     * @param items the newest first
     * @param before for the next page, {@code ?before=}; null if there are no older ones
     * @param complete false if the time was up before enough were found; {@code before} goes on
     * @param oldest sequence number of the oldest transaction that is kept
     */
    record Page(List<TransactionView> items, @Nullable String before, boolean complete, String oldest) {}

    /** The answer to {@code GET /v1/transactions/histogram}. */
    record Chart(String from, double bucketSeconds, List<HistoryBucket> buckets) {}

    private record Period(Instant from, Instant to) {}

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.of("GET", "/v1/transactions", Scope.OPERATE, limited(this::list)),
                Endpoint.of("GET", "/v1/transactions/histogram", Scope.OPERATE, limited(this::chart)),
                Endpoint.of("GET", "/v1/transactions/{seq}", Scope.OPERATE, limited(this::one)),
                Endpoint.of("POST", "/v1/transactions/{seq}/revert", Scope.OPERATE, limited(this::revert)));
    }

    @Override
    public String document() {
        return "history";
    }

    /** Decoded rows take much of a small heap, so only two requests read at a time. */
    private Endpoint.Handler limited(Endpoint.Handler handler) {
        return request -> {
            if (!readers.tryAcquire(WAIT_SECONDS, TimeUnit.SECONDS)) {
                throw new ProblemException(Problem.busy("other requests read the history; try again"));
            }
            try {
                return handler.handle(request);
            } finally {
                readers.release();
            }
        };
    }

    private TransactionHistory history() {
        return history.get()
                .orElseThrow(() -> new ProblemException(
                        Problem.unavailable("this node is no member of a cluster yet, and has no history")));
    }

    private Response list(Request request) throws InterruptedException {
        TransactionHistory known = history();
        HistoryFilter filter = new HistoryFilter(request.query("table"), kind(request), request.query("text"));
        Period period = period(request);
        long before = request.query("before").map(HistoryEndpoints::seq).orElse(Long.MAX_VALUE);
        if (request.query("to").isPresent()) {
            before = Math.min(before, known.firstSince(period.to().toEpochMilli()));
        }
        HistoryPage page =
                known.newest(filter, before, period.from().toEpochMilli(), request.query("limit", 50, 1, 1000));
        return Response.json(new Page(
                page.transactions().stream()
                        .map(transaction -> TransactionView.of(transaction, null))
                        .toList(),
                page.before() == 0 ? null : String.valueOf(page.before()),
                page.complete(),
                String.valueOf(known.first())));
    }

    private Response chart(Request request) throws InterruptedException {
        Period period = period(request);
        long from = period.from().toEpochMilli();
        long to = period.to().toEpochMilli();
        return Response.json(new Chart(
                period.from().toString(),
                (to - from) / 1000.0 / BUCKETS,
                history().chart(from, to, BUCKETS, request.query("table"))));
    }

    private Response one(Request request) throws InterruptedException {
        TransactionRecord transaction = find(history(), seq(request.path("seq")));
        int offset = request.query("offset", 0, 0, Integer.MAX_VALUE);
        int limit = request.query("limit", 200, 0, 10_000);
        try {
            TransactionOverview overview = TransactionDecoder.overview(transaction, 64 << 20);
            return Response.json(TransactionView.of(
                    overview,
                    TransactionDecoder.changes(transaction, offset, limit, PAGE_BYTES).stream()
                            .filter(change -> request.caller().scope() == Scope.ADMIN || !Reversal.isOfSystem(change))
                            .map(ChangeView::of)
                            .toList()));
        } catch (MalformedPacketException e) {
            throw new ProblemException(new Problem(
                    501,
                    "unknown-events",
                    "Transaction " + transaction.seq() + " cannot be shown",
                    "its events are of a form that this version does not know: " + e.getMessage()));
        }
    }

    private Response revert(Request request) throws InterruptedException, SQLException {
        TransactionRecord transaction = find(history(), seq(request.path("seq")));
        String asked = request.json().path("onConflict").asText("refuse");
        OnConflict onConflict = OnConflict.of(asked)
                .orElseThrow(() -> new ProblemException(
                        Problem.badRequest("onConflict: " + asked + " (expected: refuse, keep or overwrite)")));
        try (SqlSession session = connections.open(request.caller(), SqlConnections.Options.writing())) {
            Reversal reversal = new Reversal(session, transaction, onConflict);
            return Response.json(request.dryRun() ? reversal.preview() : reversal.execute());
        }
    }

    static TransactionRecord find(TransactionHistory history, long seq) throws InterruptedException {
        return history.find(seq)
                .orElseThrow(() -> new ProblemException(new Problem(
                        404,
                        "no-such-transaction",
                        "There is no transaction " + seq,
                        "the history holds " + history.first() + " to " + history.last())));
    }

    static long seq(String text) {
        try {
            long seq = Long.parseLong(text);
            if (seq > 0) {
                return seq;
            }
        } catch (NumberFormatException e) {
            // told below
        }
        throw new ProblemException(Problem.badRequest("sequence number: " + text + " (expected: a number from 1 on)"));
    }

    private static Optional<HistoryFilter.Kind> kind(Request request) {
        return request.query("kind").map(text -> {
            try {
                return HistoryFilter.Kind.valueOf(text.toUpperCase(Locale.ROOT));
            } catch (IllegalArgumentException e) {
                throw new ProblemException(
                        Problem.badRequest("kind: " + text + " (expected: insert, update, delete or schema)"));
            }
        });
    }

    /** {@code from} and {@code to}, or {@code range} before {@code to}. */
    private Period period(Request request) {
        Instant to = request.query("to").map(HistoryEndpoints::time).orElseGet(clock::instant);
        Instant from = request.query("from").map(HistoryEndpoints::time).orElseGet(() -> request.query("range")
                .map(text -> to.minus(range(text)))
                .orElse(Instant.EPOCH));
        if (!from.isBefore(to)) {
            throw new ProblemException(Problem.badRequest("from: " + from + " (expected: before " + to + ")"));
        }
        return new Period(from, to);
    }

    private static Instant time(String text) {
        try {
            Instant time = Instant.parse(text);
            if (time.isBefore(Instant.EPOCH) || time.isAfter(LATEST)) {
                throw new ProblemException(
                        Problem.badRequest("time: " + text + " (expected: a year from 1970 to 9999)"));
            }
            return time;
        } catch (java.time.format.DateTimeParseException e) {
            throw new ProblemException(Problem.badRequest(text + " (expected: a time such as 2026-12-01T10:00:00Z)"));
        }
    }

    private static Duration range(String text) {
        String unit = text.isEmpty() ? "" : text.substring(text.length() - 1);
        try {
            long number = Long.parseLong(text.substring(0, Math.max(0, text.length() - 1)));
            if (number > 0 && number < 100_000) {
                return switch (unit) {
                    case "s" -> Duration.ofSeconds(number);
                    case "m" -> Duration.ofMinutes(number);
                    case "h" -> Duration.ofHours(number);
                    case "d" -> Duration.ofDays(number);
                    default -> throw new NumberFormatException(unit);
                };
            }
        } catch (NumberFormatException e) {
            // told below
        }
        throw new ProblemException(Problem.badRequest("range: " + text + " (expected: such as 15m, 6h or 7d)"));
    }
}
