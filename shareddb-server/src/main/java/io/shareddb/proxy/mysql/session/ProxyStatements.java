package io.shareddb.proxy.mysql.session;

import io.netty.channel.EventLoop;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import io.shareddb.protocol.packet.ColumnDefinition;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.TextResult;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.proxy.config.ProxyMetrics;
import io.shareddb.proxy.mysql.auth.ClientCapabilities;
import io.shareddb.proxy.mysql.auth.ClientTls;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.cluster.ClusterAccess;
import io.shareddb.proxy.mysql.cluster.CommittedHistory;
import io.shareddb.proxy.mysql.programs.ProgramState;
import io.shareddb.proxy.mysql.sql.Consistency;
import io.shareddb.proxy.mysql.sql.ProxyStatement;
import io.shareddb.proxy.mysql.sql.SessionPin;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Executes what is about the proxy itself. Event loop only. */
final class ProxyStatements {
    /** How long a statement waits for what other nodes add to it. */
    static final Duration PEER_WAIT = Duration.ofSeconds(3);

    private static final String CONSISTENCY = "shareddb_consistency";
    private static final String SEQ = "shareddb_seq";
    private static final String MIN_SEQ = "shareddb_min_seq";
    private static final String TRACK_SEQ = "shareddb_track_seq";
    private static final String LAST_ENGINE = "shareddb_last_engine";
    private static final String SESSIONS = "sessions";

    private final ProxySession session;

    ProxyStatements(ProxySession session) {
        this.session = session;
    }

    /**
     * Answers {@code statement}; false if it names what there is not, and the engine will say so.
     *
     * @param text as it was sent, one character for each byte
     */
    boolean execute(ProxyStatement statement, String text) {
        if (statement instanceof ProxyStatement.ShowStatus) {
            reply(status());
            return true;
        }
        if (statement instanceof ProxyStatement.Barrier) {
            return session.isPeer() && barrier();
        }
        if (statement instanceof ProxyStatement.AdoptVariables adopt) {
            return session.isPeer() && adoptVariables(adopt.seq());
        }
        if (statement instanceof ProxyStatement.Sessions) {
            return session.isPeer() && sessions();
        }
        if (statement instanceof ProxyStatement.Writers) {
            return session.isPeer() && writers();
        }
        if (statement instanceof ProxyStatement.ShowProcessList asked) {
            return !session.isPeer() && showProcessList(text, asked.full());
        }
        if (statement instanceof ProxyStatement.ThreadsConnected) {
            threadsConnected();
            return true;
        }
        if (statement instanceof ProxyStatement.TlsStatus asked) {
            Rows rows = new Rows();
            rows.add(
                    asked.cipher() ? "Ssl_cipher" : "Ssl_version",
                    ClientTls.describe(session.channel(), asked.cipher()));
            reply(rows.result());
            return true;
        }
        if (statement instanceof ProxyStatement.Select select) {
            if (session.isPeer()
                    && select.variable().equals(SEQ)
                    && (session.state().stateLost() || session.state().transactionLost())) {
                session.reply(ProxyErrors.notLeading()); // the status flags would hide that loss
                return true;
            }
            Optional<String> value = value(select.variable());
            value.ifPresent(found -> reply(TextResult.of(select.column(), found)));
            return value.isPresent();
        }
        return statement instanceof ProxyStatement.Assign assign && assign(assign);
    }

    private void reply(TextResult result) {
        session.reply(result.payloads(session.capabilities(), session.state().lastStatus()));
    }

    private Optional<String> value(String variable) {
        return switch (variable) {
            case CONSISTENCY -> Optional.of(consistency().text());
            case SEQ -> Optional.of(Long.toString(seq()));
            case MIN_SEQ -> Optional.of(Long.toString(session.state().minSeq()));
            case TRACK_SEQ -> Optional.of(session.state().tracked().seq() ? "1" : "0");
            case LAST_ENGINE -> Optional.of(lastEngine());
            case ProgramState.CHANGED ->
                Optional.of(Boolean.toString(session.state().programs().isHeld()));
            default -> Optional.empty();
        };
    }

    /** Where the statement before this one was executed. */
    private String lastEngine() {
        boolean elsewhere = session.state().lastLink() == ConnectionRole.WRITER
                && !session.context().cluster().role().writable();
        return elsewhere ? "leader" : "local";
    }

    private Consistency consistency() {
        return session.state().consistency().orElse(session.context().config().consistency());
    }

    /** At least what the session has written and seen. */
    private long seq() {
        return Math.max(
                session.state().minSeq(), session.context().cluster().history().committedSeq());
    }

    private boolean assign(ProxyStatement.Assign assign) {
        switch (assign.variable()) {
            case CONSISTENCY -> {
                Optional<Consistency> wanted = Consistency.of(assign.value());
                if (wanted.isEmpty() && !assign.value().equalsIgnoreCase("DEFAULT")) {
                    session.reply(
                            ProxyErrors.wrongValue(CONSISTENCY, assign.value(), "eventual, session, node or strong"));
                    return true;
                }
                session.state().consistency(wanted.orElse(null));
            }
            case MIN_SEQ -> {
                long seq;
                try {
                    seq = Long.parseLong(assign.value());
                } catch (NumberFormatException e) {
                    session.reply(ProxyErrors.wrongValue(MIN_SEQ, assign.value(), "a number from @@shareddb_seq"));
                    return true;
                }
                session.state().seen(seq);
            }
            case TRACK_SEQ -> {
                Optional<Boolean> wanted = onOrOff(assign.value());
                if (wanted.isEmpty()) {
                    session.reply(ProxyErrors.wrongValue(TRACK_SEQ, assign.value(), "ON or OFF"));
                    return true;
                }
                session.state().tracked().seq(wanted.get());
            }
            case SEQ, LAST_ENGINE -> {
                session.reply(ProxyErrors.readOnlyVariable(assign.variable()));
                return true;
            }
            default -> {
                return false;
            }
        }
        session.reply(OkPacket.of(session.state().lastStatus()));
        return true;
    }

    private static Optional<Boolean> onOrOff(String value) {
        return switch (value.toUpperCase(Locale.ROOT)) {
            case "1", "ON", "TRUE" -> Optional.of(true);
            case "0", "OFF", "FALSE", "DEFAULT" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    private boolean barrier() {
        EventLoop loop = session.channel().eventLoop();
        session.context()
                .cluster()
                .history()
                .readBarrier()
                .whenComplete((seq, failure) -> loop.execute(() -> {
                    if (failure == null) {
                        reply(TextResult.of("seq", Long.toString(seq)));
                    } else {
                        session.reply(ProxyErrors.notLeading());
                    }
                }));
        return true;
    }

    private boolean adoptVariables(long seq) {
        ClusterAccess cluster = session.context().cluster();
        var unused = cluster.history()
                .whenSeq(seq)
                .toCompletableFuture()
                .orTimeout(PEER_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .thenCompose(reached -> cluster.adoptVariables(PEER_WAIT))
                .toCompletableFuture()
                .orTimeout(PEER_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .whenCompleteAsync(
                        (done, failure) -> reply(TextResult.of("seq", Long.toString(seq))),
                        session.channel().eventLoop());
        return true;
    }

    /** The clients of all nodes. */
    private void threadsConnected() {
        OtherNodes.ask(session, "SHOW SHAREDDB STATUS", PEER_WAIT).thenAccept(status -> {
            long elsewhere = status.stream()
                    .filter(row -> SESSIONS.equals(row.text(0)))
                    .mapToLong(row -> Long.parseLong(String.valueOf(row.text(1))))
                    .sum();
            Rows rows = new Rows();
            rows.add(
                    "Threads_connected",
                    elsewhere + session.context().sessions().clients());
            reply(rows.result());
        });
    }

    private boolean writers() {
        List<ColumnDefinition> columns = Collections.nCopies(LockOwners.COLUMNS, ColumnDefinition.text("id"));
        LockOwners.here(session.context().sessions())
                .thenAcceptAsync(
                        rows -> reply(new TextResult(columns, rows)),
                        session.channel().eventLoop());
        return true;
    }

    private boolean sessions() {
        List<ColumnDefinition> columns = Collections.nCopies(ProcessEntry.COLUMNS, ColumnDefinition.text("session"));
        new ProcessList(session, "")
                .here()
                .thenAcceptAsync(
                        entries -> reply(new TextResult(
                                columns,
                                entries.stream().map(ProcessEntry::toRow).toList())),
                        session.channel().eventLoop());
        return true;
    }

    /** Answers the command at hand, which is {@code text}, with the sessions of the cluster. */
    boolean showProcessList(String text, boolean full) {
        boolean mariaDb = session.context().engine().isMariaDb();
        new ProcessList(session, text).all().thenAccept(entries -> reply(ProcessList.result(entries, full, mariaDb)));
        return true;
    }

    private TextResult status() {
        ProxyContext context = session.context();
        SessionState state = session.state();
        RoleView view = context.cluster().role();
        CommittedHistory history = context.cluster().history();
        Rows rows = new Rows();
        rows.add("node_state", view.state().toString());
        rows.add("leader", view.leader().map(NodeId::toString).orElse(""));
        rows.add("epoch", view.epoch());
        rows.add("committed_seq", history.committedSeq());
        rows.add("applied_seq", history.appliedSeq());
        rows.add("session_consistency", consistency().text());
        rows.add("session_min_seq", state.minSeq());
        rows.add("session_tied_by", String.join(",", state.ties()));
        rows.add("session_prepared_statements", state.prepared().count());
        rows.add("session_tls", ClientTls.describe(session.channel(), false));
        rows.add("session_compression", ClientCapabilities.compressionName(session.capabilities()));
        ProxyMetrics.Counters counters = context.metrics().counters();
        rows.add(SESSIONS, context.sessions().clients());
        rows.add("denied_logins", counters.deniedLogins());
        rows.add("refused_connections", counters.refused());
        rows.add("unauthenticated", context.sessions().unauthenticated());
        rows.add("idle_cut", counters.idleCuts());
        rows.add("slow_readers_cut", counters.slowReaders());
        rows.add("engine_connections_given_back", counters.rests());
        rows.add("engine_connections_reused", counters.reused());
        rows.add("local_statements", counters.localStatements());
        rows.add("leader_statements", counters.leaderStatements());
        rows.add("rerouted_statements", counters.rerouted());
        rows.add("retried_statements", counters.retried());
        rows.add("read_waits", counters.ownWriteWaits());
        rows.add("read_wait_timeouts", counters.ownWriteTimeouts());
        rows.add("rollbacks_reported", counters.rollbacks());
        rows.add("unknown_outcomes", counters.unknownOutcomes());
        rows.add("resolved_commits", counters.resolvedCommits());
        rows.add("leader_timeouts", counters.leaderTimeouts());
        for (Map.Entry<SessionPin.Reason, Long> tie : context.metrics().ties().entrySet()) {
            rows.add("tied_by_" + tie.getKey().label(), tie.getValue());
        }
        return rows.result();
    }

    /** Names and values. */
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
