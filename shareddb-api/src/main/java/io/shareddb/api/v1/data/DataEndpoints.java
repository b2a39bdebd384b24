package io.shareddb.api.v1.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.shareddb.api.admin.Json;
import io.shareddb.api.admin.query.CsvResultWriter;
import io.shareddb.api.admin.query.JsonResultWriter;
import io.shareddb.api.admin.query.QueryExecution;
import io.shareddb.api.admin.query.QueryRequest;
import io.shareddb.api.admin.query.ResultWriter;
import io.shareddb.api.admin.query.RowEditor;
import io.shareddb.api.admin.query.RowFilter;
import io.shareddb.api.admin.query.RowKey;
import io.shareddb.api.admin.query.RowOrder;
import io.shareddb.api.admin.query.RowPage;
import io.shareddb.api.admin.query.Values;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.sql.SqlConnections;
import io.shareddb.engine.sql.SqlDialect;
import io.shareddb.engine.sql.SqlSession;
import io.shareddb.engine.sql.TablePath;
import io.shareddb.engine.sql.TableStructure;
import java.io.IOException;
import java.io.OutputStream;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The endpoints for databases, tables, rows and queries. They run on the node that receives the request. Thread-safe.
 */
public final class DataEndpoints implements EndpointGroup {
    private static final String TABLE_PATH = "/v1/databases/{database}/tables/{table}";
    private static final String ROW_PATH = TABLE_PATH + "/rows/{row}";

    private static final Set<String> ROW_FIELDS = Set.of("values", "expected");

    private static final int DEFAULT_PAGE_ROWS = 100;
    private static final int MAX_PAGE_ROWS = 10_000;
    private static final int DEFAULT_QUERY_ROWS = 1000;

    /**
     * The size limit of a JSON document, which is buffered completely before it is sent. Larger results must be
     * streamed line by line.
     */
    private static final long MAX_DOCUMENT_BYTES = 64 << 20;

    private final SqlConnections connections;
    private final Function<String, SqlConnections> pointInTimeConnections;

    /**
     * Creates the endpoints.
     *
     * @param connections opens connections to the current data
     * @param pointInTimeConnections returns connections to the data as of a sequence number
     */
    public DataEndpoints(SqlConnections connections, Function<String, SqlConnections> pointInTimeConnections) {

        this.pointInTimeConnections = pointInTimeConnections;
        this.connections = connections;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("/v1/databases", Scope.ACCOUNT, this::databases),
                Endpoint.get(TABLE_PATH, Scope.ACCOUNT, reading(this::structure)),
                Endpoint.get(TABLE_PATH + "/rows", Scope.ACCOUNT, onRows(SqlConnections.Options::readOnly, this::rows)),
                Endpoint.post(
                        TABLE_PATH + "/rows", Scope.WRITE, onRows(SqlConnections.Options::readWrite, this::insert)),
                Endpoint.of("PATCH", ROW_PATH, Scope.WRITE, onRows(SqlConnections.Options::readWrite, this::update)),
                Endpoint.delete(ROW_PATH, Scope.WRITE, onRows(SqlConnections.Options::readWrite, this::delete)),
                Endpoint.post("/v1/query", Scope.ACCOUNT, this::query));
    }

    private interface Task {
        Response execute(SqlSession session, Request request) throws SQLException, IOException;
    }

    private Endpoint.Handler reading(Task task) {
        return request ->
                withSession(connections, SqlConnections.Options.readOnly(sessionDatabase(request)), request, task);
    }

    private interface RowTask {
        Response execute(SqlSession session, TableStructure table, Request request) throws SQLException, IOException;
    }

    /** Reads the table's structure as the caller, and runs {@code task} as the account that the dialect chooses. */
    private Endpoint.Handler onRows(Function<String, SqlConnections.Options> access, RowTask task) {
        return request -> {
            SqlConnections.Options options = access.apply(sessionDatabase(request));
            SqlDialect dialect = connections.dialect();
            return withSession(connections, options, request, (session, ignored) -> {
                TableStructure table = table(session, request, options.write());
                Optional<String> account = dialect.prepareRowAccess(session.connection(), table);
                if (account.isEmpty()) {
                    return task.execute(session, table, request);
                }
                session.close(); // Requests that hold two sessions could block each other.
                SqlConnections other = (caller, same) -> connections.openAs(account.get(), caller, same);
                return withSession(other, options, request, (second, _) -> {
                    if (dialect.prepareRowAccess(second.connection(), table).isPresent()) {
                        throw new ProblemException(Problem.conflict("the table's owner has changed; try again"));
                    }
                    return task.execute(second, table, request);
                });
            });
        };
    }

    private String sessionDatabase(Request request) {
        String database = request.path("database");
        SqlDialect dialect = connections.dialect();
        return dialect.isolatesDatabases() || dialect.isSystemDatabase(database) ? database : "";
    }

    private Response databases(Request request) {
        try {
            return Response.json(connections.dialect().readDatabases(connections, request.caller()));
        } catch (SQLException e) {
            throw connections.dialect().toProblem(e);
        }
    }

    private Response withSession(SqlConnections source, SqlConnections.Options options, Request request, Task task)
            throws IOException {
        try (SqlSession session = open(source, options, request)) {
            try {
                return task.execute(session, request);
            } catch (SQLException e) {
                throw toProblem(session, options, e);
            }
        }
    }

    private SqlConnections connectionsFor(QueryRequest query) {
        return query.atSeq().isEmpty() ? connections::openForQuery : pointInTimeConnections.apply(query.atSeq());
    }

    private SqlSession open(SqlConnections source, SqlConnections.Options options, Request request) {
        try {
            return source.open(request.caller(), options);
        } catch (SQLException e) {
            throw connections.dialect().toProblem(e);
        }
    }

    private ProblemException toProblem(SqlSession session, SqlConnections.Options options, SQLException error) {
        return session.isExpired()
                ? new ProblemException(new Problem(
                        504,
                        "time-limit",
                        "The statement took longer than " + options.timeout().toSeconds() + " s",
                        "the statement was killed",
                        "Reduce the number of rows that the statement reads, for example with an index, or"
                                + " raise timeoutSeconds."))
                : connections.dialect().toProblem(error);
    }

    /**
     * Rejects a restricted action by an API token without the admin scope. The engine also denies such a token the
     * system tables, but this check gives a clearer error.
     */
    private static void checkTokenAccess(Request request, boolean allowed, String subject) {
        Caller caller = request.caller();
        if (caller.login() == null && !caller.scope().includes(Scope.ADMIN) && !allowed) {
            throw new ProblemException(
                    Problem.forbidden(subject + " requires a database account or an API token with the scope admin"));
        }
    }

    private TableStructure table(SqlSession session, Request request, boolean edit) throws SQLException {
        String database = request.path("database");
        TablePath path = new TablePath(database, request.query("schema").orElse(""), request.path("table"));
        checkTokenAccess(
                request,
                !connections.dialect().isSystemDatabase(database),
                "the database " + database.toLowerCase(Locale.ROOT));
        SqlDialect dialect = connections.dialect();
        // An ordinary account may lack the privilege for the lock.
        boolean missing =
                edit && !request.caller().hasOrdinaryAccount() && !dialect.lockDefinition(session.connection(), path);
        return (missing ? Optional.<TableStructure>empty() : dialect.readTable(session.connection(), path))
                .orElseThrow(() -> new ProblemException(new Problem(
                        404,
                        "no-such-table",
                        "Table " + path + " does not exist",
                        "the table may have been dropped or renamed, or the account has no privileges on it")));
    }

    private Response structure(SqlSession session, Request request) throws SQLException {
        TableStructure table = table(session, request, false);
        return Response.json(table.withForeignKeys(connections.dialect().readForeignKeys(session.connection(), table)));
    }

    private static JsonNode objectField(JsonNode body, String name) {
        body.fieldNames().forEachRemaining(field -> {
            if (!ROW_FIELDS.contains(field)) {
                throw new ProblemException(Problem.badRequest(field + " (expected: one of " + ROW_FIELDS + ")"));
            }
        });
        JsonNode value = body.path(name);
        if (value.isMissingNode() || value.isNull()) {
            return JsonNodeFactory.instance.objectNode();
        }
        if (!value.isObject()) {
            throw new ProblemException(Problem.badRequest(name + " (expected: {\"column\": value})"));
        }
        return value;
    }

    private Response rows(SqlSession session, TableStructure table, Request request) throws SQLException, IOException {
        RowPage page = page(table, request);
        return cancelOnDisconnect(request, session, () -> SpooledDocument.of(out -> page.write(session, out)));
    }

    private Response insert(SqlSession session, TableStructure table, Request request) throws SQLException {
        return toResponse(new RowEditor(session, table, request.dryRun())
                .insert(objectField(Values.read(request.body()), "values"), connections.dialect()));
    }

    private Response update(SqlSession session, TableStructure table, Request request)
            throws SQLException, IOException {
        JsonNode body = Values.read(request.body());
        return toResponse(new RowEditor(session, table, request.dryRun())
                .update(
                        RowKey.of(table, request.encodedPath("row"), Request::percentDecode),
                        objectField(body, "values"),
                        objectField(body, "expected")));
    }

    private Response delete(SqlSession session, TableStructure table, Request request)
            throws SQLException, IOException {
        return toResponse(new RowEditor(session, table, request.dryRun())
                .delete(RowKey.of(table, request.encodedPath("row"), Request::percentDecode)));
    }

    private Response query(Request request) throws IOException {
        checkTokenAccess(request, false, "a statement");
        // Media types listed after JSON are ignored, because the first one wins.
        String accepted = request.accept().toLowerCase(Locale.ROOT).replaceFirst("application/json.*", "");
        if (accepted.contains("application/x-ndjson")) {
            return stream(request, "application/x-ndjson", out -> new JsonResultWriter(out, true, Long.MAX_VALUE));
        }
        if (accepted.contains("text/csv")) {
            boolean formulas = request.flag("formulas");
            return stream(request, "text/csv; charset=utf-8", out -> new CsvResultWriter(out, formulas));
        }
        QueryRequest query =
                QueryRequest.of(request.caller(), request.body(), DEFAULT_QUERY_ROWS, connections.dialect());
        return withSession(connectionsFor(query), query.options(), request, (session, ignored) -> {
            SpooledDocument.Content result = out -> new QueryExecution(session, connections.dialect(), query)
                    .execute()
                    .writeTo(new JsonResultWriter(out, false, MAX_DOCUMENT_BYTES));
            return cancelOnDisconnect(request, session, () -> SpooledDocument.of(result));
        });
    }

    private interface Execution<T> {
        T execute() throws SQLException, IOException;
    }

    /** Runs {@code execution} and cancels its statement if the client disconnects. */
    private static <T> T cancelOnDisconnect(Request request, SqlSession session, Execution<T> execution)
            throws SQLException, IOException {
        Runnable unregister = request.client().onDisconnect(session::cancel);
        try {
            return execution.execute();
        } finally {
            unregister.run();
        }
    }

    private interface Format {
        ResultWriter writer(OutputStream out) throws IOException;
    }

    /**
     * Streams the result of a query. An error before the first row produces a problem response, and a later error
     * aborts the response.
     */
    private Response stream(Request request, String mediaType, Format format) throws IOException {
        QueryRequest query = QueryRequest.of(request.caller(), request.body(), 0, connections.dialect());
        SqlSession session = open(connectionsFor(query), query.options(), request);
        try {
            QueryExecution.PendingResult pendingResult = cancelOnDisconnect(
                    request, session, () -> new QueryExecution(session, connections.dialect(), query).execute());
            return new Response.Streamed(mediaType, Map.of(), out -> {
                try (session) {
                    pendingResult.writeTo(format.writer(out));
                } catch (SQLException e) {
                    throw new IOException(e.getMessage(), e);
                }
            });
        } catch (SQLException e) {
            ProblemException problem = toProblem(session, query.options(), e);
            session.close();
            throw problem;
        } catch (IOException | RuntimeException e) {
            session.close();
            throw e;
        }
    }

    private static RowPage page(TableStructure table, Request request) {
        Optional<String> column = request.query("column");
        if (column.isPresent()) {
            RowKey key = RowKey.of(table, request.query("row").orElse(""), Request::percentDecode);
            return RowPage.ofValue(table, key, column.get());
        }
        RowOrder order = RowOrder.of(table, request.query("sort").orElse(""));
        return new RowPage(
                table,
                request.query("filter").map(filter -> RowFilter.of(table, filter)),
                order,
                request.query("after").map(order::after),
                request.query("offset", 0, 0, Integer.MAX_VALUE),
                request.query("limit", DEFAULT_PAGE_ROWS, 1, MAX_PAGE_ROWS),
                request.query("maxValueBytes", 0, 0, Integer.MAX_VALUE));
    }

    private static Response toResponse(RowEditor.Result result) {
        if (result instanceof RowEditor.DryRun dryRun) {
            return Response.preview(dryRun.effect());
        }
        if (result instanceof RowEditor.Conflict conflict) {
            ObjectNode body = ClusterJson.mapper().valueToTree(conflict.problem());
            body.set("current", conflict.current());
            return new Response.Buffered(conflict.problem().status(), Problem.MEDIA_TYPE, Json.toBytes(body), Map.of());
        }
        return Response.json(result instanceof RowEditor.Inserted ? 201 : 200, result);
    }
}
