package io.shareddb.proxy.mysql.execution;

import static io.shareddb.proxy.mysql.execution.StepResult.NEXT;
import static io.shareddb.proxy.mysql.execution.StepResult.RESTART;

import io.netty.channel.EventLoop;
import io.shareddb.engine.mysql.sql.HintScanner;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.config.Consistency;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.client.AppliedWatermark;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.command.Request;
import io.shareddb.proxy.mysql.execution.StepResult.Fail;
import io.shareddb.proxy.mysql.execution.StepResult.Outcome;
import io.shareddb.proxy.mysql.execution.StepResult.Pending;
import io.shareddb.proxy.mysql.reads.ChangedTables;
import io.shareddb.proxy.mysql.reads.ReadBound;
import io.shareddb.proxy.mysql.reads.ReadTracking;
import io.shareddb.proxy.mysql.reads.TableSet;
import io.shareddb.proxy.mysql.sql.SessionPin;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import io.shareddb.proxy.stats.ProxyCounter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The steps that make a read current, as {@link Consistency#STRONG} requires. They take a read index from the node's
 * lease or from the leader, and find the last commit before it that the statement can see. On the leader, they also
 * wait until the engine shows that commit. On a follower, {@link ReadGate} does so. Event loop only.
 */
final class CurrentReads {
    private static final Duration RETRY_DELAY = Duration.ofMillis(20);
    private static final SessionPin TABLE_LOCK = SessionPin.of(StateKind.TABLE_LOCK);
    private static final Pattern LOCKS_FOR_WRITING = Pattern.compile("(?i)\\bWRITE\\b");

    /** The pattern would occupy the event loop for 40 ms per megabyte of text. */
    private static final HintScanner MAY_NAME_TIME_ZONE = new HintScanner(List.of("convert_tz", "time_zone"));

    private static final Pattern NAMES_TIME_ZONE =
            Pattern.compile("(?i)\\bCONVERT_TZ\\b|\\btime_zone`?\\s*:?=(?!\\s*['\"][-+])");

    private final Session session;
    private final ReadGate gate;
    private final AppliedWatermark watermark;
    private final EventLoop loop;
    private final @Nullable ReadTracking tracking; // Null if no log feeds this proxy.
    private long snapshotTransaction; // The start time of the last transaction in which a read has covered all tables.

    CurrentReads(Session session, ReadGate gate, AppliedWatermark watermark) {
        this.session = session;
        this.gate = gate;
        this.watermark = watermark;
        this.loop = session.channel().eventLoop();
        this.tracking = session.clusterAccess().reads().orElse(null);
    }

    // On the leader.

    /** Confirms that this node still leads, and waits until its engine shows the commits that the request can see. */
    StepResult awaitOnLeader(Execution execution) {
        if (!execution.request().mayReadSnapshot()) {
            return awaitBeforePrograms(execution);
        }
        if (!needsLeaderCheck(execution)) {
            return NEXT;
        }
        ReadBound bound = execution.bound();
        if (!hasIndex(bound)) {
            return askLeader(execution);
        }
        StepResult found = findSeq(execution, this::isVisible);
        if (!NEXT.equals(found)) {
            return found;
        }
        if (!session.cluster().leadsWith(bound.seq())) {
            return new Pending(StepResult.delayedRestart(RETRY_DELAY, loop));
        }
        if (!isVisible(bound.seq())) {
            return awaitVisible(bound.seq());
        }
        if (session.state().inTransaction() && execution.request().statement().kind() == Kind.READ) {
            snapshotTransaction = session.state().transactionStartNanos();
        }
        return NEXT;
    }

    /**
     * Lets DML wait for the engine if its triggers or functions may read. It needs no read index, because its response
     * waits for a commit or another proof of the leadership.
     */
    private StepResult awaitBeforePrograms(Execution execution) {
        if (tracking == null
                || !(execution.request() instanceof ClientCommand command)
                || !command.statement().changesRows()) {
            return NEXT;
        }
        ReadBound bound = execution.bound();
        if (!bound.hasSeq()) {
            long seq = tracking.changes().lastSeq(TableSet.ALL);
            bound.seq(isVisible(seq) || !tracking.mayRunPrograms(command.executedText()) ? 0 : seq);
        }
        return awaitVisible(bound.seq());
    }

    private StepResult awaitVisible(long seq) {
        return tracking == null || isVisible(seq)
                ? NEXT
                : StepResult.restartAfter(tracking.visible().awaitProgress(seq, loop), loop);
    }

    /**
     * A peer does not tell its level. A weaker level needs the check only if the read requires a commit that this
     * leader lacks, because the leader may then have been deposed.
     */
    private boolean needsLeaderCheck(Execution execution) {
        return session.isPeer()
                || gate.consistency(execution) == Consistency.STRONG
                || (!session.state().inTransaction() && !session.cluster().leadsWith(gate.requiredSeq(execution)));
    }

    private boolean isVisible(long seq) {
        return tracking == null || tracking.visible().isVisible(seq);
    }

    /** Tells the followers about the tables that the command may lock for writing, before it does. */
    StepResult announceLocks(Execution execution, ClientCommand command, Backend writer) {
        if (tracking == null
                || !command.statement().addsPins().contains(TABLE_LOCK)
                || !command.runsStatement()
                || execution.locksAnnouncedFor() == writer
                || !LOCKS_FOR_WRITING.matcher(command.executedText()).find()) {
            return NEXT;
        }
        CompletionStage<?> committed =
                tracking.locks().acquire(writer.channel(), tracking.tablesLockedBy(command.executedText()));
        return new Pending(committed
                .<Outcome>thenApplyAsync(
                        done -> {
                            execution.locksAnnouncedFor(writer);
                            return RESTART;
                        },
                        loop)
                .exceptionallyComposeAsync(failure -> StepResult.delayedRestart(RETRY_DELAY, loop), loop));
    }

    /** Withdraws the announcement once the session has no table locks. A new transaction releases them too. */
    void onCompleted(ResponseListener response) {
        boolean began = response.request().statement().kind() == Kind.BEGIN && !response.failed();
        if (tracking != null && (began || !session.state().pins().isPinnedBy(StateKind.TABLE_LOCK))) {
            tracking.locks().release(response.backend().channel());
        }
    }

    // On a follower.

    /** Finds the commit that the local engine must apply for the request, or sends the request to the leader. */
    StepResult awaitOnFollower(Execution execution) {
        Request request = execution.request();
        boolean isLogin = request instanceof Request.Login;
        boolean dependsOnData = isLogin
                ? !session.state().variables().database().isEmpty()
                : request.statement().kind() == Kind.USE
                        || (request.readsRows() && request.statement().target() != Statement.Target.LAST)
                        || readsOnlyTimeZones(request);
        if (!dependsOnData || gate.consistency(execution) != Consistency.STRONG) {
            return NEXT;
        }
        ReadBound bound = execution.bound();
        if (!hasIndex(bound)) {
            return withoutLease(execution);
        }
        StepResult found = findSeq(execution, watermark::isApplied);
        if (!NEXT.equals(found)) {
            return found;
        }
        // A login has no connection yet on which it could wait for the engine.
        if (isLogin
                && !watermark.isApplied(bound.seq())
                && session.cluster().leaderAddress().isPresent()) {
            execution.preferLeader();
            return RESTART;
        }
        return isOvertakenByLock(execution) ? toLeader(execution) : NEXT;
    }

    /** A statement that names no table can still make the engine load a time zone from the database {@code mysql}. */
    private static boolean readsOnlyTimeZones(Request request) {
        return !request.readsRows()
                && !request.mayReadSnapshot()
                && request instanceof ClientCommand command
                && command.runsStatement()
                && MAY_NAME_TIME_ZONE.occursIn(command.executedText())
                && NAMES_TIME_ZONE.matcher(command.executedText()).find();
    }

    /** Sends a read to the leader if it must see uncommitted changes. Only an open connection knows its defaults. */
    StepResult checkIsolation(Execution execution) {
        boolean isCurrentRead =
                execution.bound().hasSeq() && execution.request().readsRows();
        return isCurrentRead && session.state().readsUncommitted() ? toLeader(execution) : NEXT;
    }

    /**
     * Returns whether a session on the leader has locked one of the read's tables since its read index. The local
     * engine may then show half of that session's work.
     */
    boolean isOvertakenByLock(Execution execution) {
        ReadBound bound = execution.bound();
        return tracking != null
                && bound.hasSeq()
                && execution.request().readsRows()
                && tracking.changes().isLockedAfter(bound.index(), TableSet.ALL)
                && tracking.changes().isLockedAfter(bound.index(), namedTables(execution.request(), tracking));
    }

    private StepResult withoutLease(Execution execution) {
        if (session.cluster().role().leader().isEmpty() && mayBeStale(execution)) {
            execution.bound().waive();
            return NEXT;
        }
        Optional<Duration> leaderless = session.cluster().readRefusalDuration();
        return leaderless.isPresent() ? new Fail(ProxyErrors.staleRead(leaderless.get())) : askLeader(execution);
    }

    /** A client must be able to connect to a node without a leader, if only to read at a weaker level. */
    private boolean mayBeStale(Execution execution) {
        return !execution.request().readsRows()
                || (session.cluster().allowsStaleReads()
                        && gate.chosenConsistency(execution).isEmpty());
    }

    private static StepResult toLeader(Execution execution) {
        execution.requireLeader();
        return RESTART;
    }

    // On any node.

    private boolean hasIndex(ReadBound bound) {
        if (!bound.hasIndex()) {
            OptionalLong leased = session.historyForReads().leasedIndex();
            leased.ifPresent(bound::index);
        }
        return bound.hasIndex();
    }

    /** Obtains the leader's last commit, and waits until this node's log has it. */
    private StepResult askLeader(Execution execution) {
        if (!session.isInternal()) {
            session.metrics().increment(ProxyCounter.UNLEASED_READS);
        }
        return new Pending(session.historyForReads()
                .readIndex()
                .handleAsync(
                        (seq, failure) -> failure == null ? onLeaderAnswered(execution, seq) : onNoAnswer(execution),
                        loop)
                .thenCompose(outcome -> outcome));
    }

    private CompletionStage<Outcome> onNoAnswer(Execution execution) {
        if (execution.request() instanceof Request.Login
                && !session.cluster().role().writable()) {
            execution.bound().waive();
            return StepResult.completed(RESTART);
        }
        execution.preferLeader(); // Its proxy may be reachable nevertheless.
        return StepResult.delayedRestart(RETRY_DELAY, loop);
    }

    private CompletionStage<Outcome> onLeaderAnswered(Execution execution, long seq) {
        ReadBound bound = execution.bound();
        if (tracking == null) {
            bound.index(0);
            bound.seq(seq);
            return StepResult.completed(RESTART);
        }
        watermark.recordSeen(seq);
        ChangedTables changes = tracking.changes();
        return gate.awaitLog(seq, execution).thenApply(reached -> {
            if (reached) {
                bound.index(changes.committedIndex());
            }
            return RESTART;
        });
    }

    /**
     * Finds the sequence number that covers the request's tables up to its read index.
     *
     * @param engineHas spares the look at the statement if the engine lacks nothing
     */
    private StepResult findSeq(Execution execution, LongPredicate engineHas) {
        ReadBound bound = execution.bound();
        CommittedHistory history = session.cluster().history();
        if (bound.hasSeq()) {
            return NEXT;
        }
        if (tracking == null) {
            bound.seq(history.committedSeq());
            return NEXT;
        }
        ChangedTables changes = tracking.changes();
        long committedIndex = changes.committedIndex(); // Must be read before the dependencies and the marks.
        long anySeq = changes.lastSeq(TableSet.ALL);
        if (bound.index() <= committedIndex && engineHas.test(anySeq)) {
            bound.seq(anySeq);
            return NEXT;
        }
        TableSet tables = visibleTables(execution.request(), tracking);
        long awaitedIndex = Math.min(changes.lastIndex(tables), bound.index());
        if (awaitedIndex > committedIndex) {
            return StepResult.restartAfter(gate.awaitEntry(awaitedIndex, execution));
        }
        bound.seq(changes.lastSeq(tables));
        return NEXT;
    }

    private TableSet visibleTables(Request request, ReadTracking reads) {
        if (request instanceof Request.Login || request.statement().kind() == Kind.USE || readsOnlyTimeZones(request)) {
            return TableSet.NONE;
        }
        // The first read of a transaction takes the snapshot for all later ones.
        SessionState state = session.state();
        boolean mayTakeSnapshot =
                state.inTransaction() ? snapshotTransaction != state.transactionStartNanos() : !state.isAutocommit();
        return mayTakeSnapshot || request.statement().kind() != Kind.READ ? TableSet.ALL : namedTables(request, reads);
    }

    private TableSet namedTables(Request request, ReadTracking reads) {
        PreparedStatement prepared = request.prepared();
        return reads.tablesOf(
                request instanceof ClientCommand command ? command.executedText() : request.text(),
                prepared == null ? session.state().variables().database() : prepared.database());
    }
}
