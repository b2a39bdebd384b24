package io.shareddb.proxy.mysql.local;

import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.protocol.packet.ColumnDefinition;
import io.shareddb.protocol.packet.TextResult;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.client.OneShotQueries;
import io.shareddb.proxy.mysql.client.ProcessEntry;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.client.SessionHandle;
import io.shareddb.proxy.mysql.client.SessionRegistry;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the sessions of all nodes that the requesting account may see: its own, or all with the {@code PROCESS}
 * privilege. Each node reports its own sessions and reads the states of their statements from its engine as that
 * account. Event loop only.
 */
final class ProcessList {
    /** The query with which a node fetches the sessions of another node. */
    static final String PEER_QUERY = "SHOW SHAREDDB SESSIONS";

    private static final int TIMEOUT_SECONDS = 3;
    private static final int MAX_INFO_CHARS = 100; // The limit applies without FULL.

    /** Selects the states of the engine's connections, plus a row with id 0 if the account may see all sessions. */
    private static final String STATES_QUERY = "SELECT ID, STATE FROM information_schema.PROCESSLIST"
            + " UNION ALL SELECT 0, '' FROM information_schema.USER_PRIVILEGES WHERE PRIVILEGE_TYPE = 'PROCESS'"
            + " AND GRANTEE = CONCAT('''', REPLACE(CURRENT_USER(), '@', '''@'''), '''')"
            // Detects the privilege if it was granted through a role.
            + " UNION ALL SELECT 0, '' FROM information_schema.PROCESSLIST"
            + " WHERE USER = '" + EngineAccess.OPERATOR + "'";

    /** The additional columns of MariaDB. The proxy has a value only for the first one. */
    private static final String MARIADB_COLUMNS = Stream.of(
                    "STAGE TINYINT",
                    "MAX_STAGE TINYINT",
                    "PROGRESS DECIMAL(7,3)",
                    "MEMORY_USED BIGINT",
                    "MAX_MEMORY_USED BIGINT",
                    "EXAMINED_ROWS BIGINT",
                    "SENT_ROWS BIGINT",
                    "QUERY_ID BIGINT")
            .map(column -> ", " + column + " PATH '$[9]'")
            .collect(Collectors.joining(
                    "",
                    ", TIME_MS DECIMAL(22,3) PATH '$[8]'",
                    ", INFO_BINARY BLOB PATH '$[7]', TID BIGINT PATH '$[9]'"));

    private final Session session;
    private final SessionRegistry sessions;
    private final OneShotQueries queries;
    private final @Nullable String requestingSql;

    /**
     * Creates the list for one query.
     *
     * @param requestingSql the statement with which {@code session} requests the list, one character per byte
     */
    ProcessList(Session session, SessionRegistry sessions, OneShotQueries queries, String requestingSql) {
        this.session = session;
        this.sessions = sessions;
        this.queries = queries;
        this.requestingSql = ProcessEntry.info(requestingSql.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Returns the sessions of the whole cluster, ordered by id. Nodes that do not respond in time are omitted. */
    CompletionStage<List<ProcessEntry>> clusterEntries() {
        return localEntries()
                .thenCombineAsync(
                        queries.broadcast(session, PEER_QUERY, Duration.ofSeconds(TIMEOUT_SECONDS)),
                        (local, rows) -> merge(Stream.concat(
                                local.stream(),
                                rows.stream()
                                        .filter(row -> row.values().size() == ProcessEntry.COLUMNS)
                                        .map(ProcessEntry::of))),
                        session.channel().eventLoop())
                .thenCombine(engineIds(), ProcessList::withEngineIds);
    }

    private CompletionStage<Map<Long, Long>> engineIds() {
        return EngineIds.areInUse(session, queries)
                .thenCompose(inUse -> inUse
                        ? WriterConnections.findAll(session, sessions, queries).thenApply(WriterConnections::engineIds)
                        : CompletableFuture.completedFuture(Map.of()));
    }

    private static List<ProcessEntry> withEngineIds(List<ProcessEntry> entries, Map<Long, Long> engineIds) {
        return entries.stream()
                .map(entry -> entry.withId(engineIds.getOrDefault(entry.id(), entry.id())))
                .sorted(Comparator.comparingLong(ProcessEntry::id))
                .toList();
    }

    /**
     * Gives each client session the state of the peer session that executes its statement, because only the executing
     * node knows that state.
     */
    private List<ProcessEntry> merge(Stream<ProcessEntry> entries) {
        Map<Long, String> states = new HashMap<>();
        List<ProcessEntry> clients = new ArrayList<>();
        entries.forEach(entry -> {
            if (entry.peer()) {
                states.put(entry.id(), entry.state());
            } else {
                clients.add(entry.id() == session.id() ? entry.asRequester(requestingSql) : entry);
            }
        });
        return clients.stream()
                .map(entry -> entry.withState(states.getOrDefault(entry.executedBy(), entry.state())))
                .toList();
    }

    /** Returns the sessions of this node, including peer sessions. */
    CompletionStage<List<ProcessEntry>> localEntries() {
        String user = session.account().map(account -> account.user()).orElse("");
        return sessions.collect(SessionHandle::processEntry)
                .thenCombine(
                        engineStates(),
                        (entries, states) -> entries.stream()
                                .filter(entry ->
                                        states.containsKey(0L) || entry.user().equals(user))
                                .map(entry -> entry.withState(states.getOrDefault(entry.executedBy(), entry.state())))
                                .toList());
    }

    private CompletionStage<Map<Long, String>> engineStates() {
        Optional<LocalEngine> engine = session.engine().current();
        Optional<SessionLogin> login = session.login();
        if (engine.isEmpty() || login.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        return queries.toEngine(login.get(), engine.get())
                .query(session.channel().eventLoop(), STATES_QUERY)
                .thenApply(rows -> {
                    Map<Long, String> states = new HashMap<>();
                    for (TextRow row : rows) {
                        String state = row.text(1);
                        states.put(Long.parseLong(String.valueOf(row.text(0))), state == null ? "" : state);
                    }
                    return states;
                })
                .toCompletableFuture()
                .completeOnTimeout(Map.of(), TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .exceptionally(failure -> Map.of());
    }

    /** Formats the entries as an engine's result of {@code SHOW PROCESSLIST}. */
    static TextResult result(List<ProcessEntry> entries, boolean full, boolean mariaDb) {
        List<ColumnDefinition> columns = new ArrayList<>(List.of(
                ColumnDefinition.number("Id"),
                ColumnDefinition.text("User"),
                ColumnDefinition.text("Host"),
                ColumnDefinition.text("db"),
                ColumnDefinition.text("Command"),
                ColumnDefinition.number("Time"),
                ColumnDefinition.text("State"),
                ColumnDefinition.text("Info")));
        if (mariaDb) {
            columns.add(ColumnDefinition.text("Progress"));
        }
        List<TextRow> rows = new ArrayList<>(entries.size());
        for (ProcessEntry entry : entries) {
            String info = entry.info();
            String displayedInfo =
                    info == null || full || info.length() <= MAX_INFO_CHARS ? info : info.substring(0, MAX_INFO_CHARS);
            String[] row = {
                Long.toString(entry.id()),
                entry.user(),
                entry.host(),
                entry.database(),
                entry.command(),
                Long.toString(entry.millis() / 1000),
                entry.state(),
                displayedInfo,
                "0.000"
            };
            rows.add(TextRow.of(mariaDb ? row : Arrays.copyOf(row, row.length - 1)));
        }
        return new TextResult(columns, rows);
    }

    /** Returns a {@code SELECT} that has the same result as {@code SHOW PROCESSLIST}. */
    static String query(boolean full, boolean mariaDb) {
        return "SELECT ID AS Id, USER AS User, HOST AS Host, DB AS db, COMMAND AS Command, TIME AS Time, STATE"
                + " AS State, "
                + (full ? "INFO" : "LEFT(INFO, " + MAX_INFO_CHARS + ")") + " AS Info"
                + (mariaDb ? ", 0.000 AS Progress" : "") + " FROM information_schema.PROCESSLIST";
    }

    /**
     * Returns a table expression with the entries, which replaces {@code information_schema.PROCESSLIST} in a query.
     */
    static String table(List<ProcessEntry> entries, boolean mariaDb) {
        StringBuilder json = new StringBuilder("[");
        for (ProcessEntry entry : entries) {
            json.append(json.length() == 1 ? "[" : ",[").append(entry.id());
            for (String text : new String[] {entry.user(), entry.host(), entry.database(), entry.command()}) {
                appendText(json.append(','), text);
            }
            json.append(',').append(entry.millis() / 1000);
            appendText(json.append(','), entry.state());
            appendText(json.append(','), entry.info());
            json.append(',').append(entry.millis()).append(",0]");
        }
        String bytes = HexFormat.of().formatHex(json.append(']').toString().getBytes(StandardCharsets.UTF_8));
        return "JSON_TABLE(CONVERT(X'" + bytes + "' USING utf8mb4), '$[*]' COLUMNS (ID BIGINT PATH '$[0]',"
                + " USER VARCHAR(128) PATH '$[1]', HOST VARCHAR(261) PATH '$[2]', DB VARCHAR(64) PATH '$[3]',"
                + " COMMAND VARCHAR(16) PATH '$[4]', TIME INT PATH '$[5]', STATE VARCHAR(64) PATH '$[6]',"
                + " INFO LONGTEXT PATH '$[7]'" + (mariaDb ? MARIADB_COLUMNS : "") + "))";
    }

    private static void appendText(StringBuilder json, @Nullable String text) {
        if (text == null) {
            json.append("null");
            return;
        }
        json.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\' || c < ' ') {
                json.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
            } else {
                json.append(c);
            }
        }
        json.append('"');
    }
}
