package io.shareddb.proxy.mysql.local;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.mysql.sql.ClientCharset;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.proxy.mysql.client.ProcessEntry;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.sql.KillStatement;
import io.shareddb.proxy.mysql.sql.ProxyStatement;
import io.shareddb.proxy.mysql.sql.SessionReferences;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Rewrites statements about sessions, which an engine would answer only for its own connections. The cluster-wide
 * values are substituted into the statement text. All texts have one character per byte. Event loop only.
 */
public final class SessionQueries {
    private final Session session;
    private final KillHandler kills;

    /**
     * Describes how a statement is prepared.
     *
     * @param sql the text that the engine prepares
     * @param template the text to rewrite again before each execution, or empty if that is not needed
     */
    public record Preparation(String sql, String template) {}

    public SessionQueries(Session session, KillHandler kills) {
        this.session = session;
        this.kills = kills;
    }

    /**
     * Quickly checks whether {@code text} may need rewriting. Returns false for peer sessions, because the forwarding
     * node has already rewritten their statements.
     */
    public boolean mayConcern(String text) {
        return !session.isPeer() && SessionReferences.mayBeIn(text);
    }

    /** Rewrites {@code text}. Completes on the event loop with the statement to execute instead. */
    public CompletionStage<String> resolve(String text) {
        String sql = withOwnId(text);
        boolean several = session.capabilities().has(Capability.MULTI_STATEMENTS);
        List<SessionReferences.Kill> among = several ? SessionReferences.kills(sql, escapes()) : List.of();
        CompletionStage<String> resolved;
        if (!among.isEmpty() && KillStatement.parse(sql).isEmpty()) {
            resolved = kills.killAmong(sql, among);
        } else {
            resolved = withClusterState(sql, text);
        }
        return resolved.thenApply(ClientCharset::unmarkTrailingBytes);
    }

    public Preparation prepare(String text) {
        if (!mayConcern(text)) {
            return new Preparation(text, "");
        }
        String sql = ProxyStatement.parse(text).orElse(null) instanceof ProxyStatement.ShowProcessList show
                ? ProcessList.query(show.full(), session.context().engine().isMariaDb())
                : withOwnId(text);
        String standIn = KillStatement.Computed.parse(sql)
                .map(kill -> "DO " + kill.id())
                .orElseGet(
                        () -> withProcessList(SessionReferences.withLockOwners(sql, escapes(), Map.of()), List.of()));
        return new Preparation(ClientCharset.unmarkTrailingBytes(standIn), standIn.equals(sql) ? "" : sql);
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
        return withClusterState(prepared.template(), prepared.template()).thenAccept(sql -> {
            prepared.redefine(ClientCharset.unmarkTrailingBytes(sql));
            session.links().open().forEach(backend -> backend.uninstall(prepared.id()));
        });
    }

    /** Substitutes the lock owners and the process list into {@code sql}, which the client sent as {@code text}. */
    private CompletionStage<String> withClusterState(String sql, String text) {
        CompletionStage<String> withOwners = SessionReferences.asksForLockOwner(sql, escapes())
                ? LockOwners.all(session).thenApply(owners -> SessionReferences.withLockOwners(sql, escapes(), owners))
                : CompletableFuture.completedFuture(sql);
        return SessionReferences.readsProcessList(sql, escapes())
                ? withOwners.thenCompose(owned ->
                        new ProcessList(session, text).all().thenApply(entries -> withProcessList(owned, entries)))
                : withOwners;
    }

    private String withOwnId(String text) {
        String sql = session.state().charset().markTrailingBytes(text);
        boolean unqualified = session.state().journal().database().equalsIgnoreCase("information_schema");
        return SessionReferences.withConnectionId(
                unqualified ? SessionReferences.withQualifiedProcessList(sql, escapes()) : sql,
                escapes(),
                session.id());
    }

    private String withProcessList(String sql, List<ProcessEntry> entries) {
        return SessionReferences.withProcessList(
                sql,
                escapes(),
                ProcessList.table(entries, session.context().engine().isMariaDb()));
    }

    private boolean escapes() {
        return session.state().backslashEscapes();
    }
}
