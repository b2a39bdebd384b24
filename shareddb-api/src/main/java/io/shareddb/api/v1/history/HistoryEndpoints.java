package io.shareddb.api.v1.history;

import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.api.v1.history.TransactionView.OriginView;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.history.changes.ChangeDecoder;
import io.shareddb.engine.history.changes.RowChange;
import io.shareddb.engine.history.changes.TransactionOverview;
import io.shareddb.engine.history.search.HistoryFilter;
import io.shareddb.engine.history.search.TransactionHistory;
import io.shareddb.engine.history.search.TransactionHistory.HistoryBucket;
import io.shareddb.engine.history.search.TransactionHistory.HistoryPage;
import io.shareddb.engine.sql.SqlConnections;
import io.shareddb.engine.sql.SqlSession;
import io.shareddb.engine.sql.Undo;
import io.shareddb.engine.sql.Undo.OnConflict;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The endpoints for the transaction history. They require the operate scope, because transactions contain rows of all
 * tables. Thread-safe.
 */
public final class HistoryEndpoints implements EndpointGroup {
    private static final Logger log = LoggerFactory.getLogger(HistoryEndpoints.class);
    private static final Instant MAX_TIME = Instant.parse("9999-12-31T23:59:59Z");
    private static final int BUCKETS = 120;
    private static final int PERMIT_TIMEOUT_SECONDS = 15;
    private static final int CATCH_UP_TIMEOUT_SECONDS = 2;
    private static final int MAX_PAGE_BYTES = 2 << 20;
    private static final int MAX_ROW_BYTES = 64 << 10;
    private static final SqlConnections.Options UNDO_OPTIONS =
            new SqlConnections.Options("", true, "strong", Duration.ofMinutes(2));

    private final Supplier<Optional<TransactionHistory>> history;
    private final Supplier<CompletionStage<?>> catchUp;
    private final SqlConnections connections;
    private final Optional<Undo> undo;
    private final OriginEndpoints origins;
    private final Clock clock;
    private final Semaphore readerPermits = new Semaphore(2, true);

    /**
     * Creates the endpoints for this node's history.
     *
     * @param history supplies the history; empty until the node has joined a cluster
     * @param catchUp returns a stage that completes when the history has every commit that a client has seen
     * @param connections opens the connections that change rows on behalf of callers
     * @param undo empty if the engine family cannot undo transactions
     */
    public HistoryEndpoints(
            Supplier<Optional<TransactionHistory>> history,
            Supplier<CompletionStage<?>> catchUp,
            OriginEndpoints origins,
            SqlConnections connections,
            Optional<Undo> undo,
            Clock clock) {
        this.origins = origins;
        this.history = history;
        this.catchUp = catchUp;
        this.connections = connections;
        this.undo = undo;
        this.clock = clock;
    }

    /**
     * The response to {@code GET /v1/transactions}.
     *
     * @param items the transactions, newest first
     * @param before the value of {@code ?before=} for the next page; null if there are no older transactions
     * @param complete false if the search timed out before the page was full; {@code before} continues the search
     * @param oldest the sequence number of the oldest retained transaction
     * @param missing the nodes that did not report the origins of their transactions
     */
    record Page(
            List<TransactionView> items,
            @Nullable String before,
            boolean complete,
            String oldest,
            Set<String> missing) {}

    /** The response to {@code GET /v1/transactions/histogram}. */
    record Chart(String from, double bucketSeconds, List<HistoryBucket> buckets) {}

    private record Period(Instant from, Instant to) {}

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("/v1/transactions", Scope.OPERATE, withConcurrencyLimit(this::list)),
                Endpoint.get("/v1/transactions/histogram", Scope.OPERATE, withConcurrencyLimit(this::chart)),
                Endpoint.get("/v1/transactions/{seq}", Scope.OPERATE, withConcurrencyLimit(this::showTransaction)),
                Endpoint.post("/v1/transactions/{seq}/undo", Scope.OPERATE, withConcurrencyLimit(this::undo)));
    }

    /**
     * Wraps {@code handler} so that only two requests read the history at a time. Decoded rows can take up much of a
     * small heap.
     */
    private Endpoint.Handler withConcurrencyLimit(Endpoint.Handler handler) {
        return request -> {
            if (!readerPermits.tryAcquire(PERMIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new ProblemException(
                        Problem.busy("too many requests are reading the transaction history; try again"));
            }
            try {
                return handler.handle(request);
            } finally {
                readerPermits.release();
            }
        };
    }

    private TransactionHistory history() {
        return history.get().orElseThrow(HistoryEndpoints::notJoined);
    }

    /** Returns the history once it is current. It stays readable without a quorum, to help explain an outage. */
    private TransactionHistory currentHistory() throws InterruptedException {
        TransactionHistory localHistory = history();
        try {
            catchUp.get().toCompletableFuture().get(CATCH_UP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            log.debug("the history may lack the latest commits: {}", FailureText.of(e));
        }
        return localHistory;
    }

    static ProblemException notJoined() {
        return new ProblemException(
                Problem.unavailable("this node has not joined a cluster yet, so it has no transaction history"));
    }

    private HistoryFilter filter(Request request) {
        Optional<String> table = table(request);
        Optional<String> key = request.query("key");
        if (table.filter(name -> !name.contains(".")).isPresent()) {
            throw new ProblemException(Problem.badRequest("table: " + table.get() + " (expected: database.table)"));
        }
        if (key.isPresent() && table.isEmpty()) {
            throw new ProblemException(Problem.badRequest("the parameter key requires the parameter table"));
        }
        if (key.isPresent() && !maySeeRows(request, table.get())) {
            throw new ProblemException(Problem.forbidden("only administrators can see the rows of " + table.get()));
        }
        return new HistoryFilter(table, kind(request), request.query("text"), key);
    }

    private Optional<String> table(Request request) {
        return request.query("table").map(name -> history().decoder().storedNames(name));
    }

    private boolean maySeeRows(Request request, String table) {
        return request.caller().scope() == Scope.ADMIN || !history().decoder().isSystemTable(table);
    }

    private Response list(Request request) throws InterruptedException, IOException {
        TransactionHistory localHistory = currentHistory();
        HistoryFilter filter = filter(request);
        Period period = period(request);
        long before = request.query("before").map(HistoryEndpoints::parseSeq).orElse(Long.MAX_VALUE);
        if (request.query("to").isPresent()) {
            before = Math.min(
                    before,
                    localHistory.statesAt(period.to().toEpochMilli() - 1).last() + 1);
        }
        Set<String> missing = new TreeSet<>();
        TransactionHistory.Selection selection = request.query("account")
                .map(account -> origins.selectByAccount(account.replaceFirst("@(%|[\\d.]+)$", ""), missing))
                .orElse(seq -> seq);
        HistoryPage page = localHistory.findNewest(
                filter, selection, before, period.from().toEpochMilli(), request.query("limit", 50, 1, 1000));
        List<TransactionView> items = views(page.transactions(), filter, missing);
        long next = items.size() < page.transactions().size()
                ? page.transactions().get(items.size() - 1).seq()
                : page.before();
        return Response.json(new Page(
                items,
                next == 0 ? null : String.valueOf(next),
                page.complete(),
                String.valueOf(localHistory.firstSeq()),
                missing));
    }

    /**
     * Converts transactions to views, including the changes to the row that {@code filter} selects, if any. The list is
     * truncated if these changes are large.
     */
    private List<TransactionView> views(
            List<TransactionOverview> transactions, HistoryFilter filter, Set<String> missing)
            throws InterruptedException, IOException {
        Map<Long, OriginView> originsBySeq = origins.find(
                transactions.stream().map(TransactionOverview::seq).collect(Collectors.toSet()), false, missing);
        List<TransactionView> views = new ArrayList<>();
        long bytes = 0;
        for (TransactionOverview transaction : transactions) {
            List<ChangeView> changeViews = null;
            if (filter.key().isPresent()) {
                List<RowChange> changes = history()
                        .decoder()
                        .changesOfRow(
                                find(history(), transaction.seq()),
                                filter.table().orElseThrow(),
                                filter.key().get(),
                                MAX_ROW_BYTES);
                bytes += changes.stream().mapToLong(RowChange::heapBytes).sum();
                changeViews = changes.stream().map(ChangeView::of).toList();
            }
            views.add(TransactionView.of(transaction, originsBySeq.get(transaction.seq()), changeViews));
            if (bytes > MAX_PAGE_BYTES) {
                break;
            }
        }
        return views;
    }

    private Response chart(Request request) throws InterruptedException {
        Period period = period(request);
        long from = period.from().toEpochMilli();
        long to = period.to().toEpochMilli();
        return Response.json(new Chart(
                period.from().toString(),
                (to - from) / 1000.0 / BUCKETS,
                currentHistory().chart(from, to, BUCKETS, table(request))));
    }

    private Response showTransaction(Request request) throws InterruptedException, IOException {
        TransactionRecord transaction = find(history(), parseSeq(request.path("seq")));
        ChangeDecoder decoder = history().decoder();
        int offset = request.query("offset", 0, 0, Integer.MAX_VALUE);
        int limit = request.query("limit", 200, 0, 10_000);
        try {
            TransactionOverview overview = decoder.overview(transaction, 64 << 20);
            boolean includeStatements = request.caller().scope() == Scope.ADMIN
                    || (overview.complete()
                            && overview.tables().stream().allMatch(table -> maySeeRows(request, table.name())));
            return Response.json(TransactionView.of(
                    overview,
                    origins.find(Set.of(overview.seq()), includeStatements, new TreeSet<>())
                            .get(overview.seq()),
                    decoder.changes(transaction, offset, limit, MAX_PAGE_BYTES).stream()
                            .filter(change -> maySeeRows(request, change.table()))
                            .map(ChangeView::of)
                            .toList()));
        } catch (ChangeDecoder.UnknownFormatException e) {
            throw new ProblemException(new Problem(
                    501,
                    "unknown-events",
                    "Transaction " + transaction.seq() + " cannot be shown",
                    String.valueOf(e.getMessage())));
        }
    }

    private Response undo(Request request) throws InterruptedException {
        Undo supportedUndo = undo.orElseThrow(() -> new ProblemException(Problem.notSupported("undo")));
        TransactionRecord transaction = find(history(), parseSeq(request.path("seq")));
        String requested = request.json().path("onConflict").asText("refuse");
        OnConflict onConflict = OnConflict.of(requested)
                .orElseThrow(() -> new ProblemException(
                        Problem.badRequest("onConflict: " + requested + " (expected: refuse, keep or overwrite)")));
        try (SqlSession catalog = connections.openForReplay(request.caller(), UNDO_OPTIONS);
                SqlSession session = connections.openForReplay(request.caller(), UNDO_OPTIONS)) {
            return Response.json(supportedUndo.run(new Undo.Request(
                    transaction,
                    history().formatOf(transaction),
                    onConflict,
                    request.dryRun(),
                    session,
                    catalog.connection())));
        } catch (Undo.RefusedException e) {
            throw new ProblemException(toProblem(e, transaction.seq()));
        } catch (SQLException e) {
            throw connections.dialect().toProblem(e);
        }
    }

    private static Problem toProblem(Undo.RefusedException refusal, long seq) {
        String reason = String.valueOf(refusal.getMessage());
        if (refusal.conflicts() == 0) {
            return new Problem(409, "cannot-undo", "Transaction " + seq + " cannot be undone", reason);
        }
        return new Problem(
                409,
                "changed-since",
                refusal.conflicts() + " rows have changed since transaction " + seq,
                reason,
                "Use ?dryRun=true to list all conflicts. Set \"onConflict\" to \"keep\" to skip these"
                        + " rows, or to \"overwrite\" to undo them too.");
    }

    static TransactionRecord find(TransactionHistory history, long seq) throws InterruptedException {
        return history.find(seq)
                .orElseThrow(() -> new ProblemException(new Problem(
                        404,
                        "no-such-transaction",
                        "Transaction " + seq + " does not exist",
                        "the history contains transactions " + history.firstSeq() + " to " + history.lastSeq())));
    }

    static long parseSeq(String text) {
        try {
            long seq = Long.parseLong(text);
            if (seq > 0) {
                return seq;
            }
        } catch (NumberFormatException e) {
            // Reported by the exception below.
        }
        throw new ProblemException(Problem.badRequest("sequence number: " + text + " (expected: a positive integer)"));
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

    /**
     * Returns the period that the query parameters select: {@code from} until {@code to}, or the {@code range} before
     * {@code to}.
     */
    private Period period(Request request) {
        Instant to = request.query("to").map(HistoryEndpoints::parseTime).orElseGet(clock::instant);
        Instant from = request.query("from")
                .map(HistoryEndpoints::parseTime)
                .orElseGet(() -> request.query("range")
                        .map(text -> to.minus(parseRange(text)))
                        .orElse(Instant.EPOCH));
        if (!from.isBefore(to)) {
            throw new ProblemException(Problem.badRequest("from: " + from + " (expected: before " + to + ")"));
        }
        return new Period(from, to);
    }

    private static Instant parseTime(String text) {
        try {
            Instant time = Instant.parse(text);
            if (time.isBefore(Instant.EPOCH) || time.isAfter(MAX_TIME)) {
                throw new ProblemException(
                        Problem.badRequest("time: " + text + " (expected: a year from 1970 to 9999)"));
            }
            return time;
        } catch (DateTimeParseException e) {
            throw new ProblemException(Problem.badRequest(text + " (expected: a time such as 2026-12-01T10:00:00Z)"));
        }
    }

    private static Duration parseRange(String text) {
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
            // Reported by the exception below.
        }
        throw new ProblemException(
                Problem.badRequest("range: " + text + " (expected: a duration such as 15m, 6h or 7d)"));
    }
}
