package io.shareddb.api.v1.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.api.v1.history.HistoryParameters.Period;
import io.shareddb.api.v1.history.TransactionView.OriginView;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.history.changes.ChangeDecoder;
import io.shareddb.engine.history.changes.RowChange;
import io.shareddb.engine.history.changes.TransactionOverview;
import io.shareddb.engine.history.origin.Purpose;
import io.shareddb.engine.history.search.HistoryFilter;
import io.shareddb.engine.history.search.TransactionHistory;
import io.shareddb.engine.history.search.TransactionHistory.HistoryBucket;
import io.shareddb.engine.history.search.TransactionHistory.HistoryPage;
import io.shareddb.engine.history.search.TransactionHistory.StatementMatches;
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
import java.util.ArrayList;
import java.util.List;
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
    private static final int BUCKETS = 120;
    private static final Duration MIN_CHART_PERIOD = Duration.ofMinutes(2);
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
     * @param newest the sequence number of the newest transaction
     * @param current false if this node could not confirm that it has the cluster's latest commits
     * @param numbered the transaction whose number is the search text, whatever the other filters are; otherwise null
     * @param statementsRecorded whether the history records the statements that change rows, which a search needs
     * @param missing the nodes that did not report the origins of their transactions
     */
    record Page(
            List<TransactionView> items,
            @Nullable String before,
            boolean complete,
            String oldest,
            String newest,
            boolean current,
            @Nullable TransactionView numbered,
            boolean statementsRecorded,
            Set<String> missing) {}

    /**
     * The response to {@code GET /v1/transactions/histogram}.
     *
     * @param estimated whether any bucket is estimated
     */
    record Chart(String from, double bucketSeconds, boolean estimated, List<HistoryBucket> buckets) {}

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
        return history.get().orElseThrow(HistoryParameters::notJoined);
    }

    /**
     * Waits until the history has the latest commits, and returns whether it does. The history stays readable without a
     * quorum, to help explain an outage.
     */
    private boolean awaitCurrent() throws InterruptedException {
        try {
            catchUp.get().toCompletableFuture().get(CATCH_UP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            log.debug("the history may lack the latest commits: {}", FailureText.of(e));
            return false;
        }
    }

    private HistoryFilter filter(Request request) {
        Optional<String> table = table(request);
        Optional<String> key = request.query("key");
        if (table.filter(name -> !name.contains(".")).isPresent()) {
            throw new ProblemException(Problem.invalid("table", table.get(), "database.table"));
        }
        if (table.filter(name -> name.endsWith(".*")).isPresent()) {
            throw new ProblemException(Problem.invalid("table", table.get(), "one table, without a wildcard")
                    .withRemedy("To find the changes of a whole database, search for its name as text."));
        }
        if (key.isPresent() && table.isEmpty()) {
            throw new ProblemException(Problem.badRequest("the parameter key requires the parameter table"));
        }
        if (key.isPresent() && !maySeeRows(request, table.get())) {
            throw new ProblemException(Problem.forbidden("only administrators can see the rows of " + table.get()));
        }
        Optional<HistoryFilter.Kind> kind = request.query("kind")
                .map(text -> HistoryParameters.parseChoice("kind", text, HistoryFilter.Kind.class));
        return new HistoryFilter(table, kind, request.query("text"), key);
    }

    private Optional<String> table(Request request) {
        return request.query("table").map(name -> history().decoder().storedNames(name));
    }

    private boolean maySeeRows(Request request, String table) {
        return request.caller().scope() == Scope.ADMIN || !history().decoder().isSystemTable(table);
    }

    private boolean maySeeStatements(Request request, TransactionOverview transaction) {
        return request.caller().scope() == Scope.ADMIN
                || (transaction.complete()
                        && transaction.tables().stream().allMatch(table -> maySeeRows(request, table.name())));
    }

    private Response list(Request request) throws InterruptedException, IOException {
        TransactionHistory localHistory = history();
        boolean current = awaitCurrent();
        HistoryFilter filter = filter(request);
        Period period = HistoryParameters.period(request, clock.instant());
        long endOfPeriod = request.query("to").isPresent()
                ? localHistory.statesAt(period.to().toEpochMilli() - 1).last() + 1
                : Long.MAX_VALUE;
        long before = Math.min(HistoryParameters.before(request), endOfPeriod);
        Set<String> missing = new TreeSet<>();
        TransactionHistory.Selection selection = request.query("account")
                .map(account -> origins.selectByAccount(account.replaceFirst("@(%|[\\d.]+)$", ""), before, missing))
                .orElse(seq -> seq);
        StatementMatches statements = filter.text()
                .map(text -> new StatementMatches(
                        origins.selectByStatement(text, before, missing),
                        transaction -> maySeeStatements(request, transaction)))
                .orElse(StatementMatches.NONE);
        HistoryPage page = localHistory.findNewest(
                filter,
                selection,
                statements,
                before,
                period.from().toEpochMilli(),
                request.query("limit", 50, 1, 1000));
        List<TransactionView> items = views(page.transactions(), filter, missing);
        long next = items.size() < page.transactions().size()
                ? page.transactions().get(items.size() - 1).seq()
                : page.before();
        return Response.json(new Page(
                items,
                next == 0 ? null : String.valueOf(next),
                page.complete(),
                String.valueOf(localHistory.firstSeq()),
                String.valueOf(localHistory.lastSeq()),
                current,
                numbered(filter, missing),
                origins.recordsStatements(),
                missing));
    }

    private @Nullable TransactionView numbered(HistoryFilter filter, Set<String> missing)
            throws InterruptedException, IOException {
        Optional<Long> seq = filter.text().flatMap(HistoryParameters::asSeq);
        Optional<TransactionOverview> transaction =
                seq.isEmpty() ? Optional.empty() : history().overview(seq.get());
        if (transaction.isEmpty()) {
            return null;
        }
        long number = transaction.get().seq();
        return TransactionView.of(
                transaction.get(), origins.find(Set.of(number), false, missing).get(number), null, null);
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
            views.add(TransactionView.of(transaction, originsBySeq.get(transaction.seq()), changeViews, null));
            if (bytes > MAX_PAGE_BYTES) {
                break;
            }
        }
        return views;
    }

    private Response chart(Request request) throws InterruptedException {
        TransactionHistory localHistory = history();
        Period period = HistoryParameters.period(request, clock.instant());
        awaitCurrent();
        long to = period.to().toEpochMilli();
        long from = period.from().toEpochMilli();
        if (request.query("from").isEmpty() && request.query("range").isEmpty()) {
            long oldest = localHistory
                    .overview(localHistory.firstSeq())
                    .map(TransactionOverview::timestampMillis)
                    .orElse(to);
            from = Math.min(oldest, to - MIN_CHART_PERIOD.toMillis());
        }
        List<HistoryBucket> buckets = localHistory.chart(from, to, BUCKETS, table(request));
        return Response.json(new Chart(
                Instant.ofEpochMilli(from).toString(),
                (to - from) / 1000.0 / BUCKETS,
                buckets.stream().anyMatch(HistoryBucket::estimated),
                buckets));
    }

    private Response showTransaction(Request request) throws InterruptedException, IOException {
        TransactionRecord transaction = find(request);
        ChangeDecoder decoder = history().decoder();
        int offset = request.query("offset", 0, 0, Integer.MAX_VALUE);
        int limit = request.query("limit", 200, 0, 10_000);
        try {
            TransactionOverview overview = decoder.overview(transaction, 64 << 20);
            Set<String> missing = new TreeSet<>();
            return Response.json(TransactionView.of(
                    overview,
                    origins.find(Set.of(overview.seq()), maySeeStatements(request, overview), missing)
                            .get(overview.seq()),
                    decoder.changes(transaction, offset, limit, MAX_PAGE_BYTES).stream()
                            .filter(change -> maySeeRows(request, change.table()))
                            .map(ChangeView::of)
                            .toList(),
                    missing));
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
        TransactionRecord transaction = find(request);
        Undo.Options options = undoOptions(request.json());
        String program = Purpose.undoProgram(transaction.seq());
        try (SqlSession catalog = connections.openForReplay(request.caller(), UNDO_OPTIONS, program);
                SqlSession session = connections.openForReplay(request.caller(), UNDO_OPTIONS, program)) {
            // An abandoned preview must release its locks. An undo continues, so that a retry gets its result.
            Runnable unregister = request.dryRun() ? request.client().onDisconnect(() -> abandon(session)) : () -> {};
            try {
                return Response.json(supportedUndo.run(new Undo.Request(
                        transaction,
                        history().formatOf(transaction),
                        options,
                        request.dryRun(),
                        session,
                        catalog.connection())));
            } finally {
                unregister.run();
            }
        } catch (Undo.OutdatedPreviewException e) {
            throw new ProblemException(new Problem(
                    409,
                    "preview-outdated",
                    "The data has changed since the preview",
                    String.valueOf(e.getMessage()),
                    "Check a new preview, and confirm it."));
        } catch (Undo.RefusedException e) {
            throw new ProblemException(toProblem(e, transaction.seq()));
        } catch (SQLException e) {
            throw connections.dialect().toProblem(e);
        }
    }

    /** An engine does not notice a closed connection while it waits for a lock. */
    private static void abandon(SqlSession session) {
        session.cancel();
        session.abort();
    }

    private static Undo.Options undoOptions(JsonNode body) {
        return new Undo.Options(
                HistoryParameters.parseChoice(
                        "onConflict", body.path("onConflict").asText("refuse"), OnConflict.class),
                HistoryParameters.parseChoice("columns", body.path("columns").asText("all"), Undo.Columns.class),
                Optional.ofNullable(body.path("fingerprint").textValue()));
    }

    private static Problem toProblem(Undo.RefusedException refusal, long seq) {
        String reason = String.valueOf(refusal.getMessage());
        if (refusal.conflicts() == 0) {
            return new Problem(409, "cannot-undo", "Transaction " + seq + " cannot be undone", reason);
        }
        return new Problem(
                409,
                "changed-since",
                (refusal.conflicts() == 1 ? "1 row has" : refusal.conflicts() + " rows have")
                        + " changed since transaction " + seq,
                reason,
                "A dry run lists the conflicts. Set \"columns\" to \"changed\" to ignore later changes to other"
                        + " columns. Set \"onConflict\" to \"keep\" to skip these rows, or to \"overwrite\" to undo"
                        + " them too.");
    }

    private TransactionRecord find(Request request) throws InterruptedException {
        return find(history(), HistoryParameters.parseSeq("sequence number", request.path("seq")));
    }

    static TransactionRecord find(TransactionHistory history, long seq) throws InterruptedException {
        return history.find(seq)
                .orElseThrow(() -> new ProblemException(new Problem(
                        404,
                        "no-such-transaction",
                        "Transaction " + seq + " does not exist",
                        "the history contains transactions " + history.firstSeq() + " to " + history.lastSeq())));
    }
}
