package io.shareddb.proxy.mysql.local;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.mysql.sql.ClientCharset;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.proxy.mysql.client.OneShotQueries;
import io.shareddb.proxy.mysql.client.ProcessEntry;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.client.SessionRegistry;
import io.shareddb.proxy.mysql.sql.KillStatement;
import io.shareddb.proxy.mysql.sql.ProxyStatement;
import io.shareddb.proxy.mysql.sql.SessionReferences;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.stats.ProxyCounter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Rewrites statements about sessions, which an engine would answer only for its own connections. The cluster-wide
 * values are substituted into the statement text. All texts have one character per byte. Event loop only.
 */
public final class SessionQueries {
    private final Session session;
    private final SessionRegistry sessions;
    private final OneShotQueries queries;
    private final KillHandler killHandler;

    /**
     * Describes how a statement is prepared.
     *
     * @param sql the text that the engine prepares
     * @param template the text to rewrite again before each execution, or empty if that is not needed
     */
    public record Preparation(String sql, String template) {}

    public SessionQueries(Session session, SessionRegistry sessions, OneShotQueries queries, KillHandler killHandler) {
        this.session = session;
        this.sessions = sessions;
        this.queries = queries;
        this.killHandler = killHandler;
    }

    /**
     * Quickly checks whether {@code text} may need rewriting. Returns false for peer sessions, because the forwarding
     * node has already rewritten their statements.
     */
    public boolean mayNeedRewrite(String text) {
        return !session.isPeer() && SessionReferences.mayOccurIn(text);
    }

    /** Rewrites {@code text}. Completes on the event loop with the statement to execute instead. */
    public CompletionStage<String> rewrite(String text) {
        return mayChangeId(text) ? chooseId().thenCompose(chosen -> substitute(text)) : substitute(text);
    }

    /**
     * Returns whether {@link #chooseId} must precede {@code text}. A query that only finds its own row in the process
     * list works with either ID.
     */
    public boolean mayChangeId(String text) {
        return mayNeedRewrite(text)
                && !session.state().showsEngineId()
                && session.clusterAccess().programs().isPresent()
                && SessionReferences.readsConnectionId(text, backslashEscapes())
                && !SessionReferences.readsProcessList(text, backslashEscapes())
                && KillStatement.parse(text).isEmpty();
    }

    /** Decides which ID {@code CONNECTION_ID()} returns. Completes on the event loop. */
    public CompletionStage<Void> chooseId() {
        return EngineIds.areInUse(session, queries).thenAccept(inUse -> {
            if (inUse) {
                session.state().showEngineId();
            }
        });
    }

    private CompletionStage<String> substitute(String text) {
        String sql = withTrackers(withSessionValues(text));
        boolean multiStatements = session.capabilities().has(Capability.MULTI_STATEMENTS);
        List<SessionReferences.Kill> embeddedKills =
                multiStatements ? SessionReferences.findKills(sql, backslashEscapes()) : List.of();
        CompletionStage<String> rewritten;
        if (!embeddedKills.isEmpty() && KillStatement.parse(sql).isEmpty()) {
            rewritten = killHandler.executeEmbeddedKills(sql, embeddedKills);
        } else {
            rewritten = withClusterState(sql, text);
        }
        return rewritten.thenApply(ClientCharset::unmarkTrailingBytes);
    }

    /**
     * Returns the variables that {@code statement} must report for this node or session, instead of for an engine. The
     * supplier must be called once the session has a backend.
     */
    public Supplier<Map<String, String>> shownValues(Statement statement, Supplier<String> sql) {
        if (session.isPeer() || statement.changesRows()) {
            return Map::of;
        }
        if (statement.target() == Statement.Target.NODE) {
            return () -> Map.of(
                    "Threads_connected",
                    String.valueOf(sessions.clientCount()),
                    "Connections",
                    String.valueOf(session.metrics().count(ProxyCounter.CONNECTIONS)));
        }
        if (statement.target() != Statement.Target.LEADER
                || !SessionReferences.isShowVariables(sql.get(), backslashEscapes())) {
            return Map::of;
        }
        boolean global = SessionReferences.showsGlobalValues(sql.get(), backslashEscapes());
        return () -> {
            Map<String, String> values =
                    new HashMap<>(global ? Map.of() : session.state().tracked().values());
            values.put("port", String.valueOf(session.serverPort()));
            values.put("report_port", String.valueOf(session.serverPort()));
            return values;
        };
    }

    public Preparation prepare(String text) {
        if (!mayNeedRewrite(text)) {
            return new Preparation(text, "");
        }
        String sql = ProxyStatement.parse(text).orElse(null) instanceof ProxyStatement.ShowProcessList show
                ? ProcessList.query(show.full(), session.engine().isMariaDb())
                : withSessionValues(text);
        String placeholder = KillStatement.Computed.parse(sql)
                .map(kill -> "DO " + kill.id())
                .orElseGet(() -> withProcessList(
                        SessionReferences.withLockOwners(withTrackers(sql), backslashEscapes(), Map.of()), List.of()));
        return new Preparation(ClientCharset.unmarkTrailingBytes(placeholder), placeholder.equals(sql) ? "" : sql);
    }

    /**
     * Returns the {@code KILL} that the execution in {@code packet} represents, or empty if {@code prepared} is not a
     * {@code KILL}.
     */
    public static Optional<KillStatement.Computed> asKill(PreparedStatement prepared, ByteBuf packet) {
        return KillStatement.Computed.parse(prepared.template())
                .map(kill -> new KillStatement.Computed(
                        kill.id().replace("?", "'" + prepared.firstParameter(packet) + "'"), kill.queryOnly()));
    }

    /** Regenerates {@code prepared} from its template with the current cluster state. */
    public CompletionStage<Void> refresh(PreparedStatement prepared) {
        return withClusterState(withTrackers(prepared.template()), prepared.template())
                .thenAccept(sql -> {
                    prepared.replaceText(ClientCharset.unmarkTrailingBytes(sql));
                    session.backends().all().forEach(backend -> backend.closeStatement(prepared.id()));
                });
    }

    /** Substitutes the lock owners and the process list into {@code sql}, which the client sent as {@code text}. */
    private CompletionStage<String> withClusterState(String sql, String text) {
        CompletionStage<String> withOwners = SessionReferences.readsLockOwner(sql, backslashEscapes())
                ? WriterConnections.findAll(session, sessions, queries)
                        .thenApply(writers ->
                                SessionReferences.withLockOwners(sql, backslashEscapes(), writers.shownIds()))
                : CompletableFuture.completedFuture(sql);
        return SessionReferences.readsProcessList(sql, backslashEscapes())
                ? withOwners.thenCompose(sqlWithOwners -> new ProcessList(session, sessions, queries, text)
                        .clusterEntries()
                        .thenApply(entries -> withProcessList(sqlWithOwners, entries)))
                : withOwners;
    }

    private String withSessionValues(String text) {
        String marked = session.state().charset().markTrailingBytes(text);
        String sql = SessionReferences.withPort(marked, backslashEscapes(), session.serverPort());
        boolean unqualified = session.state().variables().database().equalsIgnoreCase("information_schema");
        String qualified = unqualified ? SessionReferences.withQualifiedProcessList(sql, backslashEscapes()) : sql;
        return session.state().showsEngineId()
                ? qualified
                : SessionReferences.withConnectionId(qualified, backslashEscapes(), session.id());
    }

    private String withTrackers(String sql) {
        return SessionReferences.withTrackers(
                sql, backslashEscapes(), session.state().tracked()::expression);
    }

    private String withProcessList(String sql, List<ProcessEntry> entries) {
        return SessionReferences.withProcessList(
                sql,
                backslashEscapes(),
                ProcessList.table(entries, session.engine().isMariaDb()));
    }

    private boolean backslashEscapes() {
        return session.state().backslashEscapes();
    }
}
