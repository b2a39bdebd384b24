package io.shareddb.proxy.mysql.simulation;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.util.concurrent.Future;
import io.shareddb.protocol.auth.AuthWorker;
import io.shareddb.protocol.auth.Credential;
import io.shareddb.protocol.auth.LoginSecret;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.protocol.command.ComQuery;
import io.shareddb.protocol.command.Command;
import io.shareddb.protocol.command.StatementCommand;
import io.shareddb.protocol.handshake.Authenticator;
import io.shareddb.protocol.handshake.LoginAttempt;
import io.shareddb.protocol.handshake.ServerLogin;
import io.shareddb.protocol.handshake.ServerLoginConfig;
import io.shareddb.protocol.packet.ColumnDefinition;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.PrepareOk;
import io.shareddb.protocol.packet.SessionChange;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.packet.TextResult;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.protocol.wire.Payload;
import io.shareddb.protocol.wire.PayloadEncoder;
import io.shareddb.proxy.mysql.auth.ClientCapabilities;
import io.shareddb.proxy.mysql.simulation.SimulatedLog.Row;
import io.shareddb.proxy.mysql.simulation.SimulatedSocket.Connection;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One connection of a {@link ScriptedEngine}. A statement that {@link #SCRIPT} lacks fails the test. */
@SuppressWarnings("FutureReturnValueIgnored") // A write to a closed socket is lost, as on a network.
final class EngineSession extends SimpleChannelInboundHandler<ByteBuf> implements Authenticator {
    /** The only query of the clients, without its table. It returns the visible rows, one setting and the database. */
    private static final String READ_FROM = "SELECT GROUP_CONCAT(v), @@sort_buffer_size, DATABASE() FROM ";

    static final String READ = READ_FROM + "t";
    static final ErrPacket DENIED = new ErrPacket(1142, "42000", "SELECT command denied");
    static final ErrPacket UNKNOWN_DATABASE = new ErrPacket(1049, "42000", "Unknown database");

    private static final String ANY_DEFINITION = "(?:" + String.join("|", Contents.DEFINITIONS) + ")";
    private static final SecureRandom NONCES = new SecureRandom();
    private static final Pattern VARIABLE = Pattern.compile("@@(?:GLOBAL\\.)?(\\w+)");
    private static final Map<String, String> DEFAULTS = Map.of(
            "wait_timeout", "28800",
            "interactive_timeout", "28800",
            "max_connections", "151",
            "autocommit", "ON",
            "completion_type", "NO_CHAIN",
            "session_track_system_variables", "",
            "session_track_transaction_info", "OFF");

    private record Rule(Pattern pattern, BiConsumer<EngineSession, Matcher> action) {
        Rule(String regex, BiConsumer<EngineSession, Matcher> action) {
            this(Pattern.compile(regex), action);
        }
    }

    private static final List<Rule> SCRIPT = List.of(
            // The clients' statements.
            new Rule("(?:/\\*.*\\*/ )?" + Pattern.quote(READ_FROM) + "(\\w+)", EngineSession::read),
            new Rule("INSERT INTO (\\w+) VALUES \\((\\d+)\\)", EngineSession::insert),
            new Rule("UPDATE t SET v = 0 WHERE v = -1", (session, sql) -> session.sendOk()),
            new Rule(
                    "UPDATE t SET v = 1",
                    (session, sql) -> session.sendError(new ErrPacket(1062, "23000", "Duplicate"))),
            new Rule("UPDATE t SET v = v", (session, sql) -> session.sendOk(1)), // Finds a row, and logs nothing.
            new Rule("CALL p\\((\\d+)\\)", (session, sql) -> session.commitImplicitly(sql, "t", "")),
            new Rule("CREATE TABLE t(\\d+).*", EngineSession::define),
            new Rule(ANY_DEFINITION + " /\\* (\\d+) \\*/", EngineSession::define),
            new Rule("LOCK TABLES (\\w+) (READ|WRITE)", EngineSession::lock),
            new Rule("UNLOCK TABLES", (session, sql) -> session.unlock()),
            new Rule("SET SESSION TRANSACTION ISOLATION LEVEL (.*)", EngineSession::changeIsolation),
            new Rule("BEGIN|START TRANSACTION(?: READ ONLY)?", (session, sql) -> session.begin()),
            new Rule("COMMIT", (session, sql) -> session.commit(0, "")),
            new Rule("ROLLBACK(?: AND NO CHAIN NO RELEASE)?", (session, sql) -> session.rollBack()),
            new Rule("SET (?:SESSION )?sort_buffer_size ?= ?(?:0 \\+ )?(\\d+)", EngineSession::changeSetting),
            new Rule("USE `?(\\w+)`?", EngineSession::use),
            new Rule("KILL SOFT (QUERY|CONNECTION) (\\d+)", EngineSession::kill),
            // The proxy's statements.
            new Rule("SELECT CONCAT_WS\\(CHAR\\(0\\), CURRENT_USER.*", EngineSession::showDefaults),
            new Rule("SET autocommit = 1, transaction_read_only = 1", (session, sql) -> session.becomeReadOnly()),
            new Rule("SELECT MASTER_GTID_WAIT\\('(.*)', ([\\d.]+)\\)", EngineSession::awaitApplied),
            new Rule("SAVEPOINT shareddb_\\w+", EngineSession::mark),
            new Rule("SELECT @@SESSION.sort_buffer_size LIMIT 1", (session, sql) -> session.showSetting()),
            new Rule("SELECT (?:CAST\\()?LAST_INSERT_ID.*", (session, sql) -> session.sendRow("1")),
            new Rule("SELECT BINARY CONVERT\\(CONCAT_WS.*", (session, sql) -> session.sendRow("GLOBAL_ZONE")),
            new Rule("SELECT CAST\\(COUNT.*information_schema.schemata.*", (session, sql) -> session.sendRow("0")),
            new Rule("SHOW WARNINGS", (session, sql) -> session.showNoWarnings()),
            new Rule("SELECT 1 FROM \\(SELECT 1\\) t", (session, sql) -> session.sendRow("1")),
            new Rule("SET SESSION (session_track_|last_insert_id).*|DO .*", (session, sql) -> session.sendOk()),
            new Rule("SET TRANSACTION .*", (session, sql) -> session.sendOk()));

    private final Scheduler scheduler;
    private final ScriptedEngine engine;
    private final Connection connection;
    private final int id;
    private final long reign;
    private final Scheduler.Lane work;
    private final Map<Long, String> prepared = new HashMap<>();
    private final List<Row> uncommitted = new ArrayList<>();
    private Capabilities capabilities = Capabilities.NONE;
    private long lastStatementId;
    private boolean running; // Whether a statement has arrived and has no response yet.
    private boolean inTransaction;
    private boolean readOnly;
    private String savepoint = "";
    private String setting = "0";
    private String database = "";
    private String lockedTable = ""; // The table that the session has locked for writing.
    private boolean readsUncommitted;
    private @Nullable GtidWait wait;
    private @Nullable LateCommit lateCommit;

    private record LateCommit(String gtid, long insertId) {}

    private record GtidWait(String gtid, Future<?> timeout) {}

    /** Creates a session that sends its greeting. {@code reign} is 0 unless the engine accepts writes. */
    EngineSession(Scheduler scheduler, ScriptedEngine engine, Connection connection, int id, long reign) {
        this.scheduler = scheduler;
        this.engine = engine;
        this.connection = connection;
        this.id = id;
        this.reign = reign;
        this.work = scheduler.newLane(connection + " runs");
        ServerLoginConfig config =
                ServerLoginConfig.of(ScriptedEngine.VERSION, id).withCapabilities(ClientCapabilities.offered(true));
        ServerLogin.addTo(connection.server().pipeline(), config, this, new AuthWorker(Runnable::run), NONCES)
                .session()
                .thenRun(() -> connection.server().pipeline().addLast(this));
        connection.server().closeFuture().addListener(closed -> abortStatement());
    }

    /** Returns the query of the clients for a table or view. */
    static String readOf(String table) {
        return READ_FROM + table;
    }

    /** Adds the number by which the log identifies one of the {@link Contents#DEFINITIONS}. */
    static String numbered(String definition, int value) {
        return definition + " /* " + value + " */";
    }

    int id() {
        return id;
    }

    boolean isReadOnly() {
        return readOnly;
    }

    long reign() {
        return reign;
    }

    Connection connection() {
        return connection;
    }

    @Override
    public CompletionStage<Optional<Credential>> credential(LoginAttempt attempt) {
        return CompletableFuture.completedFuture(Optional.of(new Credential.PlainPassword(ScriptedClient.PASSWORD)));
    }

    @Override
    public CompletionStage<OkPacket> accept(LoginAttempt attempt, Optional<LoginSecret> secret) {
        capabilities = attempt.capabilities();
        database = Optional.ofNullable(attempt.login().database()).orElse("");
        readsUncommitted = engine.global("transaction_isolation").equals(Optional.of("READ-UNCOMMITTED"));
        return engine.loginError()
                .or(() -> engine.hasDatabase(database) ? Optional.empty() : Optional.of(UNKNOWN_DATABASE))
                .map(error -> CompletableFuture.<OkPacket>failedFuture(new SqlException(error)))
                .orElseGet(() -> CompletableFuture.completedFuture(OkPacket.of(status())));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf payload) {
        Command command = Command.read(payload, capabilities, StandardCharsets.UTF_8);
        scheduler.require(!running || command instanceof Command.ComQuit, () -> connection + " is busy: " + command);
        switch (command) {
            case ComQuery query -> start(query.sql().text());
            case StatementCommand.ComStmtExecute execute ->
                start(prepared.getOrDefault(execute.statementId(), "unknown statement " + execute.statementId()));
            case Command.ComStmtPrepare prepare -> {
                prepared.put(++lastStatementId, prepare.sql().text());
                respond(List.of(new PrepareOk(lastStatementId, 0, 0, 0, true)));
            }
            case StatementCommand.ComStmtClose close -> {
                prepared.remove(close.statementId());
                respond(List.of());
            }
            case Command.ComResetConnection _ -> reset();
            case Command.ComPing _ -> sendOk();
            default -> {
                scheduler.require(command instanceof Command.ComQuit, () -> "the script lacks " + command);
                context.close();
            }
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        scheduler.require(false, () -> connection + " has failed: " + cause);
    }

    private void start(String sql) {
        running = true;
        work.post(
                () -> sql,
                () -> !engine.isBlocked(sql) && !waitsForLock(sql),
                () -> engine.onExecuting(sql).ifPresentOrElse(this::sendError, () -> execute(sql)));
    }

    private boolean waitsForLock(String sql) {
        return sql.contains(READ_FROM)
                && engine.otherSessions(this).anyMatch(other -> sql.endsWith(readOf(other.lockedTable)));
    }

    private void execute(String sql) {
        for (Rule rule : SCRIPT) {
            Matcher matcher = rule.pattern().matcher(sql);
            if (matcher.matches()) {
                rule.action().accept(this, matcher);
                return;
            }
        }
        scheduler.require(false, () -> "the script lacks " + sql);
        sendError(new ErrPacket(1064, "42000", "syntax error"));
    }

    private void read(Matcher sql) {
        Contents contents = engine.contents();
        String name = sql.group(1);
        if (!contents.allowsReading(name)) {
            sendError(DENIED);
            return;
        }
        List<Row> open = new ArrayList<>(uncommitted);
        if (readsUncommitted) {
            engine.otherSessions(this).forEach(other -> open.addAll(other.uncommitted));
        }
        String rows = Stream.concat(contents.rows(name).stream(), Row.valuesIn(contents.sourceOf(name), open).stream())
                .map(String::valueOf)
                .collect(Collectors.joining(","));
        sendRow(rows, setting, database);
    }

    private void insert(Matcher sql) {
        int value = Integer.parseInt(sql.group(2));
        if (readOnly) {
            sendError(new ErrPacket(1792, "25006", "Cannot execute statement in a READ ONLY transaction"));
            return;
        }
        uncommitted.add(new Row(sql.group(1), value));
        if (inTransaction) {
            sendOk(value);
        } else {
            commit(value, "");
        }
    }

    private void define(Matcher sql) {
        commitImplicitly(sql, "", sql.group());
    }

    private void commitImplicitly(Matcher sql, String table, String statement) {
        scheduler.require(!readOnly, () -> "a reader has received " + sql.group());
        uncommitted.add(new Row(table, Integer.parseInt(sql.group(1))));
        commit(0, statement);
    }

    private void lock(Matcher sql) {
        lockedTable = sql.group(2).equals("WRITE") ? sql.group(1) : "";
        sendOk();
    }

    private void unlock() {
        lockedTable = "";
        sendOk();
    }

    private void changeIsolation(Matcher sql) {
        readsUncommitted = sql.group(1).equals("READ UNCOMMITTED");
        sendOk(0, new SessionChange.StateChange(true));
    }

    private void begin() {
        scheduler.require(uncommitted.isEmpty(), () -> "a BEGIN has committed " + uncommitted);
        inTransaction = true;
        sendOk();
    }

    private void commit(long insertId, String statement) {
        if (uncommitted.isEmpty()) {
            rollBack();
            return;
        }
        String gtid = engine.commit(uncommitted, statement, savepoint);
        endTransaction();
        if (engine.commitsLate()) {
            lateCommit = new LateCommit(gtid, insertId);
        } else {
            sendCommitted(gtid, insertId);
        }
    }

    private void sendCommitted(String gtid, long insertId) {
        sendOk(insertId, new SessionChange.SystemVariable("last_gtid", gtid));
    }

    private void rollBack() {
        endTransaction();
        sendOk();
    }

    private void endTransaction() {
        uncommitted.clear();
        savepoint = "";
        inTransaction = false;
    }

    private void reset() {
        prepared.clear();
        lockedTable = "";
        setting = "0";
        readOnly = false;
        rollBack();
    }

    private void mark(Matcher sql) {
        savepoint = sql.group();
        sendOk();
    }

    private void changeSetting(Matcher sql) {
        setting = sql.group(1);
        sendOk(0, new SessionChange.StateChange(true));
    }

    private void showSetting() {
        respond(new TextResult(List.of(ColumnDefinition.number("setting")), List.of(TextRow.of(setting)))
                .payloads(capabilities, status()));
    }

    private void showNoWarnings() {
        List<ColumnDefinition> columns = Stream.of("Level", "Code", "Message")
                .map(ColumnDefinition::text)
                .toList();
        respond(new TextResult(columns, List.of()).payloads(capabilities, status()));
    }

    private void use(Matcher sql) {
        if (!engine.hasDatabase(sql.group(1))) {
            sendError(UNKNOWN_DATABASE);
            return;
        }
        database = sql.group(1);
        sendOk(0, new SessionChange.Schema(database));
    }

    private void becomeReadOnly() {
        readOnly = true;
        sendOk();
    }

    /** Answers with the account, its role, and a value for each variable that the query names. */
    private void showDefaults(Matcher sql) {
        Stream<String> variables = VARIABLE.matcher(sql.group())
                .results()
                .map(name -> engine.global(name.group(1)).orElse(DEFAULTS.getOrDefault(name.group(1), "0")));
        sendRow(Stream.concat(Stream.of(ScriptedClient.USER + "@%", "NONE"), variables)
                .collect(Collectors.joining("\0")));
    }

    private void awaitApplied(Matcher sql) {
        long timeoutMillis = Math.round(Double.parseDouble(sql.group(2)) * 1000);
        wait = new GtidWait(
                sql.group(1), scheduler.loop().schedule(() -> endWait("-1"), timeoutMillis, TimeUnit.MILLISECONDS));
        onApplied();
    }

    void onApplied() {
        if (wait != null && engine.hasApplied(wait.gtid())) {
            endWait("0");
        }
        LateCommit finished = lateCommit;
        if (finished != null && engine.hasApplied(finished.gtid())) {
            lateCommit = null;
            sendCommitted(finished.gtid(), finished.insertId());
        }
    }

    private void endWait(String result) {
        abortStatement();
        sendRow(result);
    }

    private void kill(Matcher sql) {
        Optional<EngineSession> victim = engine.session(Long.parseLong(sql.group(2)));
        if (victim.isEmpty()) {
            sendError(new ErrPacket(1094, "HY000", "Unknown thread id: " + sql.group(2)));
            return;
        }
        if (sql.group(1).equals("CONNECTION")) {
            victim.get().connection.server().close();
        } else if (victim.get().running && victim.get().lateCommit == null) { // A logged commit is irrevocable.
            victim.get().abortStatement();
            victim.get().sendError(new ErrPacket(1317, "70100", "Query execution was interrupted"));
        }
        sendOk();
    }

    private void abortStatement() {
        work.clear();
        if (wait != null) {
            wait.timeout().cancel(false);
            wait = null;
        }
    }

    private ServerStatus status() {
        return inTransaction ? ServerStatus.AUTOCOMMIT.with(StatusFlag.IN_TRANSACTION) : ServerStatus.AUTOCOMMIT;
    }

    private void sendOk() {
        sendOk(0);
    }

    private void sendOk(long insertId, SessionChange... changes) {
        ServerStatus status = changes.length == 0 ? status() : status().with(StatusFlag.SESSION_STATE_CHANGED);
        respond(List.of(new OkPacket(false, insertId == 0 ? 0 : 1, insertId, status, 0, "", List.of(changes), true)));
    }

    private void sendError(ErrPacket error) {
        respond(List.of(error));
    }

    private void sendRow(String... values) {
        List<ColumnDefinition> columns =
                Stream.of(values).map(value -> ColumnDefinition.text("c")).toList();
        List<Payload> payloads = new TextResult(columns, List.of(TextRow.of(values))).payloads(capabilities, status());
        if (values.length > 1) { // A fault can then interrupt a client's result after its first part.
            connection.server().writeAndFlush(payloads.remove(0));
        }
        respond(payloads);
    }

    private void respond(List<Payload> payloads) {
        running = false;
        SimulatedSocket socket = connection.server();
        payloads.forEach(socket::write);
        socket.flush();
        Optional.ofNullable(socket.pipeline().get(PayloadEncoder.class))
                .ifPresent(encoder -> encoder.sequence().reset());
    }
}
