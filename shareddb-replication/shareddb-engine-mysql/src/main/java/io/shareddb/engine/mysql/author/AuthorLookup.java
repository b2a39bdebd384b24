package io.shareddb.engine.mysql.author;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.sql.DdlSetting;
import io.shareddb.log.io.DaemonThreads;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the {@link DdlContext} of a statement on the leader's engine. Event loop only; the queries run on a thread of
 * their own.
 *
 * <p>The statement's session waits for the capture's acknowledgement, so the process list still shows its effective
 * user, which is the definer within a routine or an event. MySQL also shows the session's variables. MariaDB does not,
 * so the proxy writes them into a {@code SET STATEMENT} prefix. The log also gets the user's privileges, because the
 * engine of a replay lacks the accounts.
 */
public final class AuthorLookup implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AuthorLookup.class);

    /** Later commits wait for the lookup. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** The largest value that the engines accept on every platform. */
    private static final int MAX_WAIT_TIMEOUT_SECONDS = 2_147_483;

    private static final String SESSIONS =
            "SELECT id, user, LEFT(info, 65535) AS info FROM information_schema.processlist WHERE info IS NOT NULL";

    private static final Pattern CREATES_COPY = Pattern.compile("(?i)LIKE");

    private final DataSource engine;
    private final boolean mariaDb;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(DaemonThreads.factory("ddl-author"));
    private final AccountReader accounts;
    private @Nullable AdminSession connection; // Confined to the thread.

    /** A row of the process list. */
    private record Session(long id, String user, String text) {
        static final Session UNKNOWN = new Session(0, "", "");
    }

    public AuthorLookup(DataSource engine, boolean mariaDb) {
        this.engine = engine;
        this.mariaDb = mariaDb;
        this.accounts = new AccountReader(engine);
    }

    /**
     * Connects in the background. A lookup cannot wait until then, because MySQL admits no login while a change of an
     * account waits for the capture.
     */
    public void open() {
        thread.execute(() -> {
            try {
                var _ = connection();
            } catch (EngineException e) {
                log.debug("cannot connect for the authors of schema changes: {}", e.toString());
            }
        });
    }

    private AdminSession connection() {
        if (connection == null) {
            connection = AdminSession.open(engine, TIMEOUT);
            connection.discardOnClose();
            connection.execute("SET wait_timeout=" + MAX_WAIT_TIMEOUT_SECONDS);
        }
        return connection;
    }

    private void disconnect() {
        AdminSession former = connection;
        connection = null;
        if (former != null) {
            former.close();
        }
    }

    /** Disconnects in the background. */
    @Override
    public void close() {
        if (!thread.isShutdown()) {
            thread.execute(this::disconnect);
            thread.execute(accounts::close);
            thread.shutdown();
        }
    }

    /**
     * Starts a lookup, unless the text shows that appliers need no context. Does not block.
     *
     * @param event a query event without its checksum, which stays the caller's
     * @param truncated whether {@code event} is only the beginning of the event
     * @return the context, which is empty if appliers need none after all; the future never fails
     */
    public Optional<CompletableFuture<Optional<DdlContext>>> start(ByteBuf event, boolean truncated) {
        DdlHead head = new LoggedStatement(event, truncated, mariaDb).head();
        if (head.form() == DdlHead.Form.OTHER || thread.isShutdown()) { // A closed capture discards the event.
            return Optional.empty();
        }
        LoggedStatement statement = new LoggedStatement(Unpooled.copiedBuffer(event), truncated, mariaDb);
        Optional<DdlContext> withoutAuthor = context(statement, head, Session.UNKNOWN, statedSettings(head));
        if (withoutAuthor.isEmpty() && !readsSettings(statement, head)) {
            return Optional.empty();
        }
        Optional<String> grantor = statement.grantor(head);
        if (grantor.isPresent()) {
            return Optional.of(CompletableFuture.completedFuture(grantor.map(user -> new DdlContext(user, Map.of()))));
        }
        return Optional.of(CompletableFuture.supplyAsync(() -> lookUp(statement, head), thread)
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    log.warn("cannot find the author of a schema change: {}", failure.toString());
                    return withoutAuthor;
                }));
    }

    private static Optional<DdlContext> context(
            LoggedStatement statement, DdlHead head, Session author, Map<DdlSetting, String> settings) {
        return statement.needsAuthorsRights(head, author.text()) || !settings.isEmpty()
                ? Optional.of(new DdlContext(author.user(), settings))
                : Optional.empty();
    }

    private static Map<DdlSetting, String> statedSettings(DdlHead head) {
        Map<DdlSetting, String> settings = new EnumMap<>(DdlSetting.class);
        head.settings()
                .forEach((variable, value) -> DdlSetting.named(variable)
                        .filter(setting -> head.buildsTable() && DdlSetting.REPLICATED_ON_MARIADB.contains(setting))
                        .ifPresent(setting -> settings.put(setting, value)));
        return settings;
    }

    /** A new table has no rows, so few definitions depend on a variable. Other statements may rebuild any table. */
    private boolean readsSettings(LoggedStatement statement, DdlHead head) {
        if (mariaDb || !(head.buildsTable() || head.definesView()) || statement.isFollowedByRows()) {
            return false;
        }
        String text = statement.rawText();
        return (head.buildsTable()
                        && (!head.is("CREATE", "TABLE")
                                || CREATES_COPY.matcher(text).find()))
                || DdlSetting.REPLICATED_ON_MYSQL.stream().anyMatch(setting -> setting.affects(text));
    }

    private Optional<DdlContext> lookUp(LoggedStatement statement, DdlHead head) {
        try {
            return lookUp(statement, head, connection());
        } catch (EngineException e) { // An administrator may have killed the connection.
            disconnect();
            return lookUp(statement, head, connection());
        }
    }

    private Optional<DdlContext> lookUp(LoggedStatement statement, DdlHead head, AdminSession session) {
        List<Session> found = running(statement, head, session, " AND id=" + statement.threadId());
        if (found.isEmpty() && !head.objects().isEmpty()) { // The replay of a binlog logs another thread ID.
            found = running(statement, head, session, "");
        }
        if (found.size() != 1) {
            return context(statement, head, Session.UNKNOWN, statedSettings(head));
        }
        Session author = found.getFirst();
        Map<DdlSetting, String> settings = readsSettings(statement, head)
                ? accounts.read(session, author.id(), reader -> MySqlSessionSettings.read(reader, author.id()))
                        .orElse(Map.of())
                : statedSettings(head);
        return context(statement, head, author, settings)
                .map(_ -> new DdlContext(author.user(), settings, grantsOf(author, head, session)));
    }

    /** A change of privileges holds the lock on the accounts itself, and no replay without accounts applies it. */
    private List<String> grantsOf(Session author, DdlHead head, AdminSession session) {
        if (head.changesPrivileges()) {
            return List.of();
        }
        return accounts.read(session, author.id(), reader -> Privileges.of(author.user(), reader))
                .flatMap(privileges -> privileges.map(Privileges::toLines))
                .orElse(List.of());
    }

    /** Returns the sessions that run the statement. A {@code KILL} ends the wait, so a session may have moved on. */
    private static List<Session> running(
            LoggedStatement statement, DdlHead head, AdminSession session, String condition) {
        return session.rows(SESSIONS + condition).stream()
                .map(row -> new Session(
                        Long.parseLong(AdminSession.text(row, "id")),
                        AdminSession.text(row, "user"),
                        AdminSession.text(row, "info")))
                .filter(candidate -> head.resembles(statement.parse(candidate.text())))
                .toList();
    }
}
