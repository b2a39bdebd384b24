package io.shareddb.proxy.mysql.local;

import io.shareddb.engine.mysql.flavor.StatementPolicy.Refusal;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import io.shareddb.log.ReadDemand;
import io.shareddb.protocol.packet.ColumnDefinition;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.TextResult;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.config.ClientTls;
import io.shareddb.proxy.config.Consistency;
import io.shareddb.proxy.mysql.auth.ClientCapabilities;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.client.OneShotQueries;
import io.shareddb.proxy.mysql.client.ProcessEntry;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.client.SessionHandle;
import io.shareddb.proxy.mysql.client.SessionRegistry;
import io.shareddb.proxy.mysql.programs.ProgramState;
import io.shareddb.proxy.mysql.sql.ProxyStatement;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.state.LostState;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Executes the statements that concern the proxy itself. Event loop only. */
public final class ProxyStatements {

    private static final String CONSISTENCY = "shareddb_consistency";
    private static final String SEQ = "shareddb_seq";
    private static final String MIN_SEQ = "shareddb_min_seq";
    private static final String TRACK_SEQ = "shareddb_track_seq";
    private static final String REPLAY = "shareddb_transaction_replay";
    private static final String LAST_ENGINE = "shareddb_last_engine";
    private static final String SESSIONS = "sessions";

    private final Session session;
    private final SessionRegistry sessions;
    private final OneShotQueries queries;
    private final Executor logLookups;

    public ProxyStatements(Session session, SessionRegistry sessions, OneShotQueries queries, Executor logLookups) {
        this.session = session;
        this.sessions = sessions;
        this.queries = queries;
        this.logLookups = logLookups;
    }

    /**
     * Executes {@code statement}. The reply completes on the event loop.
     *
     * @param text the statement as sent, one character per byte
     * @return the reply, or empty if the proxy does not handle the statement and an engine must execute it
     */
    public Optional<CompletionStage<Reply>> execute(ProxyStatement statement, String text) {
        boolean peer = session.isPeer();
        if (statement instanceof ProxyStatement.Barrier) {
            return Optional.of(peer ? readIndex() : refusePeerStatement());
        }
        if (statement instanceof ProxyStatement.AdoptVariables adopt) {
            return Optional.of(peer ? adoptVariables(adopt.seq()) : refusePeerStatement());
        }
        if (statement instanceof ProxyStatement.LearnCommit learn) {
            return Optional.of(peer ? learnCommit(learn.seq()) : refusePeerStatement());
        }
        if (statement instanceof ProxyStatement.Sessions) {
            return Optional.of(peer ? sessions() : refusePeerStatement());
        }
        if (statement instanceof ProxyStatement.Writers) {
            return Optional.of(
                    peer
                            ? peerRows(WriterConnections.COLUMNS, WriterConnections.localRows(sessions))
                            : refusePeerStatement());
        }
        if (statement instanceof ProxyStatement.Ids) {
            return Optional.of(peer ? peerRows(1, EngineIds.localRows(session, queries)) : refusePeerStatement());
        }
        if (statement instanceof ProxyStatement.Readers) {
            return Optional.of(peer ? peerRows(4, sessions.collect(SessionHandle::replica)) : refusePeerStatement());
        }
        if (statement instanceof ProxyStatement.ShowProcessList query) {
            return peer ? Optional.empty() : Optional.of(showProcessList(text, query.full()));
        }
        if (statement instanceof ProxyStatement.ThreadsConnected) {
            return Optional.of(threadsConnected());
        }
        if (statement instanceof ProxyStatement.FollowerLag) {
            return Optional.of(followerLag());
        }
        return executeNow(statement).map(CompletableFuture::completedFuture);
    }

    private Optional<Reply> executeNow(ProxyStatement statement) {
        if (statement instanceof ProxyStatement.ShowStatus) {
            return Optional.of(new Reply.Result(status()));
        }
        if (statement instanceof ProxyStatement.TlsStatus query) {
            Rows rows = new Rows();
            rows.add(
                    query.cipher() ? "Ssl_cipher" : "Ssl_version",
                    ClientTls.describe(session.channel(), query.cipher()));
            return Optional.of(new Reply.Result(rows.result()));
        }
        if (statement instanceof ProxyStatement.Select select) {
            if (session.isPeer()
                    && select.variable().equals(SEQ)
                    && session.state().lost().any()) { // The status flags of a result would hide the loss.
                return failure(ProxyErrors.notLeader());
            }
            return value(select.variable()).map(value -> new Reply.Result(TextResult.of(select.column(), value)));
        }
        if (statement instanceof ProxyStatement.MixedAssign) {
            return failure(ProxyErrors.refused(new Refusal(
                    "this SET",
                    "assign only constants to the variables shareddb_*, in a query without anything else")));
        }
        return statement instanceof ProxyStatement.Assign assign ? assign(assign) : Optional.empty();
    }

    private static Optional<Reply> failure(ErrPacket error) {
        return Optional.of(new Reply.Failure(error));
    }

    private static Reply seqResult(long seq) {
        return new Reply.Result(TextResult.of("seq", Long.toString(seq)));
    }

    private Optional<String> value(String variable) {
        return switch (variable) {
            case CONSISTENCY -> Optional.of(consistency().text());
            case SEQ -> Optional.of(Long.toString(seq()));
            case MIN_SEQ -> Optional.of(Long.toString(session.state().position().minSeq()));
            case TRACK_SEQ -> Optional.of(session.state().tracked().seq() ? "1" : "0");
            case REPLAY -> Optional.of(session.state().replaysTransactions(session.config()) ? "1" : "0");
            case LAST_ENGINE -> Optional.of(lastEngine());
            case ProgramState.CHANGED ->
                Optional.of(Boolean.toString(session.state().programs().report()));
            default -> Optional.empty();
        };
    }

    /** Returns where the previous statement was executed. */
    private String lastEngine() {
        boolean remote = session.state().lastRole() == ConnectionRole.WRITER
                && !session.cluster().role().writable();
        return remote ? "leader" : "local";
    }

    private Consistency consistency() {
        return session.state().position().consistency().orElse(session.config().consistency());
    }

    /** Returns a sequence number that covers everything the session has written and read. */
    private long seq() {
        return Math.max(
                session.state().position().minSeq(), session.cluster().history().committedSeq());
    }

    /** Applies all assignments or none, as an engine does. */
    private Optional<Reply> assign(ProxyStatement.Assign assign) {
        SessionState state = session.state();
        List<Runnable> changes = new ArrayList<>();
        for (ProxyStatement.Assignment assignment : assign.assignments()) {
            String variable = assignment.variable();
            String value = assignment.value();
            boolean reset = value.equalsIgnoreCase("DEFAULT");
            switch (variable) {
                case CONSISTENCY -> {
                    Optional<Consistency> parsed = Consistency.of(value);
                    if (parsed.isEmpty() && !reset) {
                        return failure(ProxyErrors.wrongValue(variable, value, "eventual, session, node or strong"));
                    }
                    changes.add(() -> state.position().consistency(parsed.orElse(null)));
                }
                case MIN_SEQ -> {
                    try {
                        long seq = Long.parseLong(value);
                        changes.add(() -> state.position().requireToken(seq));
                    } catch (NumberFormatException e) {
                        return failure(ProxyErrors.wrongValue(variable, value, "a number from @@shareddb_seq"));
                    }
                }
                case TRACK_SEQ, REPLAY -> {
                    Optional<Boolean> wanted = parseBoolean(value);
                    if (wanted.isEmpty()) {
                        return failure(ProxyErrors.wrongValue(variable, value, "ON, OFF or DEFAULT"));
                    }
                    changes.add(
                            variable.equals(TRACK_SEQ)
                                    ? () -> state.tracked().seq(wanted.get())
                                    : () -> state.transactionReplay(reset ? null : wanted.get()));
                }
                case LostState.VARIABLE, LostState.COUNTS_VARIABLE -> {
                    if (!session.isPeer()) {
                        return failure(ProxyErrors.peersOnly());
                    }
                    changes.add(() -> Stream.of(value.split(","))
                            .map(StateKind::valueOf)
                            .forEach(
                                    variable.equals(LostState.VARIABLE)
                                            ? state.lost()::add
                                            : kind -> session.backends().forget(kind, null)));
                }
                case SEQ, LAST_ENGINE -> {
                    return failure(ProxyErrors.readOnlyVariable(variable));
                }
                default -> {
                    return failure(ProxyErrors.unknownVariable(variable));
                }
            }
        }
        changes.forEach(Runnable::run);
        return Optional.of(Reply.OK);
    }

    private static Optional<Boolean> parseBoolean(String value) {
        return switch (value.toUpperCase(Locale.ROOT)) {
            case "1", "ON", "TRUE" -> Optional.of(true);
            case "0", "OFF", "FALSE", "DEFAULT" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    private CompletionStage<Reply> readIndex() {
        return session.cluster()
                .history()
                .leaderReadIndex()
                .handleAsync(
                        (seq, failure) -> failure == null ? seqResult(seq) : new Reply.Failure(ProxyErrors.notLeader()),
                        session.channel().eventLoop());
    }

    private CompletionStage<Reply> adoptVariables(long seq) {
        return whenCommitted(seq)
                .thenCompose(reached -> session.cluster().adoptVariables(OneShotQueries.PEER_TIMEOUT))
                .whenComplete((done, failure) -> session.engine().onGlobalsChanged())
                .orTimeout(OneShotQueries.PEER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .handleAsync(
                        (done, failure) -> seqResult(seq), session.channel().eventLoop());
    }

    private CompletionStage<Reply> learnCommit(long seq) {
        return whenCommitted(seq)
                .handleAsync(
                        (done, failure) -> seqResult(seq), session.channel().eventLoop());
    }

    private CompletableFuture<Void> whenCommitted(long seq) {
        CommittedHistory history = session.cluster().history();
        history.expedite(ReadDemand.WAITING);
        return history.whenCommitted(seq)
                .toCompletableFuture()
                .orTimeout(OneShotQueries.PEER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Refuses a client locally. If a follower forwarded the statement, the leader would receive it from a peer. */
    private static CompletionStage<Reply> refusePeerStatement() {
        return CompletableFuture.completedFuture(new Reply.Failure(ProxyErrors.peersOnly()));
    }

    /** Counts the clients of all nodes. */
    private CompletionStage<Reply> threadsConnected() {
        return queries.broadcast(session, "SHOW SHAREDDB STATUS", OneShotQueries.PEER_TIMEOUT)
                .thenApply(status -> {
                    long remote = status.stream()
                            .filter(row -> SESSIONS.equals(row.text(0)))
                            .mapToLong(row -> Long.parseLong(String.valueOf(row.text(1))))
                            .sum();
                    Rows rows = new Rows();
                    rows.add("Threads_connected", remote + sessions.clientCount());
                    return new Reply.Result(rows.result());
                });
    }

    private CompletionStage<Reply> followerLag() {
        return CompletableFuture.supplyAsync(session.cluster()::followerLag, logLookups)
                .thenApplyAsync(
                        lag -> {
                            Rows rows = new Rows();
                            rows.add("Shareddb_follower_lag", lag.toSeconds());
                            return new Reply.Result(rows.result());
                        },
                        session.channel().eventLoop());
    }

    private CompletionStage<Reply> peerRows(int columnCount, CompletionStage<List<TextRow>> found) {
        List<ColumnDefinition> columns = Collections.nCopies(columnCount, ColumnDefinition.text("id"));
        return found.thenApplyAsync(
                rows -> new Reply.Result(new TextResult(columns, rows)),
                session.channel().eventLoop());
    }

    private CompletionStage<Reply> sessions() {
        List<ColumnDefinition> columns = Collections.nCopies(ProcessEntry.COLUMNS, ColumnDefinition.text("session"));
        return new ProcessList(session, sessions, queries, "")
                .localEntries()
                .thenApplyAsync(
                        entries -> new Reply.Result(new TextResult(
                                columns,
                                entries.stream().map(ProcessEntry::toRow).toList())),
                        session.channel().eventLoop());
    }

    /** Lists the sessions of the cluster for the statement {@code text}. */
    public CompletionStage<Reply> showProcessList(String text, boolean full) {
        boolean mariaDb = session.engine().isMariaDb();
        return new ProcessList(session, sessions, queries, text)
                .clusterEntries()
                .thenApply(entries -> new Reply.Result(ProcessList.result(entries, full, mariaDb)));
    }

    private TextResult status() {
        SessionState state = session.state();
        RoleView view = session.cluster().role();
        CommittedHistory history = session.cluster().history();
        Rows rows = new Rows();
        rows.add("node_state", view.state().toString());
        rows.add("leader", view.leader().map(NodeId::toString).orElse(""));
        rows.add("epoch", view.epoch());
        rows.add("committed_seq", history.committedSeq());
        rows.add("applied_seq", history.appliedSeq());
        rows.add("session_consistency", consistency().text());
        rows.add("session_min_seq", state.position().minSeq());
        rows.add("session_pinned_by", String.join(",", state.pinReasons()));
        rows.add("session_prepared_statements", state.prepared().count());
        rows.add("session_tls", ClientTls.describe(session.channel(), false));
        rows.add("session_compression", ClientCapabilities.compressionName(session.capabilities()));
        ProxyMetrics metrics = session.metrics();
        rows.add(SESSIONS, sessions.clientCount());
        for (ProxyCounter counter : ProxyCounter.values()) {
            counter.statusName().ifPresent(name -> rows.add(name, metrics.count(counter)));
            if (counter == ProxyCounter.REFUSED_CONNECTIONS) {
                rows.add("unauthenticated", sessions.admission().unauthenticatedCount());
            }
        }
        metrics.pinCounts().forEach((reason, count) -> rows.add("pinned_by_" + reason, count));
        return rows.result();
    }

    /** Builds a result with a name column and a value column. */
    private static final class Rows {
        private final List<TextRow> rows = new ArrayList<>();

        void add(String name, long value) {
            add(name, Long.toString(value));
        }

        void add(String name, String value) {
            rows.add(TextRow.of(name, value));
        }

        TextResult result() {
            return new TextResult(
                    List.of(ColumnDefinition.text("Variable_name"), ColumnDefinition.text("Value")), rows);
        }
    }
}
