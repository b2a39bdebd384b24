package io.shareddb.proxy.postgresql.session;

import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.log.ReadDemand;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.config.Consistency;
import io.shareddb.proxy.postgresql.node.ProxyNode;
import io.shareddb.proxy.postgresql.sql.Effect;
import io.shareddb.proxy.postgresql.sql.Effects;
import io.shareddb.proxy.postgresql.sql.Refusals;
import io.shareddb.proxy.postgresql.sql.SqlStatement;
import io.shareddb.proxy.stats.ProxyCounter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Delays statements until an engine satisfies their consistency level. Event loop only. */
final class ReadGate {
    /** The pause before a caller repeats a check that has not succeeded. */
    static final Duration RETRY_DELAY = Duration.ofMillis(25);

    static final Duration STEP_TIMEOUT = Duration.ofSeconds(3);

    /** The time without a leader after which {@code STALE_READS=allow} applies. A usual election ends sooner. */
    private static final Duration ELECTION_GRACE = Duration.ofSeconds(1);

    private final Session session;
    private final ProxyNode node;
    private final Use use;
    private final Consistency consistency;
    private final boolean strongByDefault; // Neither the session nor a statement has asked for that level.
    private final long minSeq;
    private long readIndex;
    private Step readIndexStep = Step.NEEDED;
    private Step visibilityStep = Step.NEEDED;
    private boolean behind;

    enum Verdict {
        OPEN,
        /** The session's pump waits for a result. */
        WAITING,
        /** The engine has not caught up in the usual time. */
        BEHIND,
        /** The node has had no leader for too long. */
        STALE,
        /** No leader has confirmed that the data is recent. */
        NO_LEADER
    }

    /** The way in which the statements depend on stored data. */
    private enum Use {
        NONE,
        /** A standby must have the role and the database of a login. */
        LOGIN,
        READ,
        /** The statements write, and commit by themselves. */
        AUTOCOMMIT
    }

    private enum Step {
        NEEDED,
        FAILED,
        SETTLED
    }

    private ReadGate(Session session, Use use, List<SqlStatement> statements, Effects effects) {
        this.session = session;
        this.node = session.node();
        this.use = use;
        Optional<Consistency> ofSession = Consistency.of(session.setting(Refusals.CONSISTENCY));
        // An empty level stands for the default. The proxy learns a new level only after its transaction.
        List<Optional<Consistency>> levels = new ArrayList<>(statements.size() + 1);
        Effects all = effects.with(session.state().transactionEffects());
        if (all.has(Effect.RAISES_CONSISTENCY)
                || (session.isPeer() && !session.state().isListable())) {
            levels.add(Optional.of(Consistency.STRONG)); // The leader takes no snapshot of such a peer's settings.
        } else if (all.has(Effect.RESETS_CONSISTENCY)) {
            levels.add(Consistency.of(session.login().settings().getOrDefault(Refusals.CONSISTENCY, "")));
        }
        long requestedSeq = 0;
        for (SqlStatement statement : statements) {
            levels.add(statement.hint().consistency().or(() -> ofSession));
            requestedSeq = Math.max(requestedSeq, statement.hint().minSeq());
        }
        if (statements.isEmpty()) {
            levels.add(ofSession);
        }
        Consistency strictest = Consistency.EVENTUAL;
        for (Optional<Consistency> level : levels) {
            Consistency resolved = level.orElseGet(this::defaultLevel);
            strictest = resolved.compareTo(strictest) > 0 ? resolved : strictest;
        }
        this.consistency = strictest;
        this.strongByDefault = strictest == Consistency.STRONG && !levels.contains(Optional.of(Consistency.STRONG));
        this.minSeq = Math.max(
                requestedSeq,
                switch (consistency) {
                    case EVENTUAL -> 0;
                    case SESSION, STRONG -> session.seenSeq();
                    case NODE -> Math.max(session.seenSeq(), node.progress().seenSeq());
                });
    }

    /** Returns the gate for the gathered requests of {@code batch}. An empty batch opens the session's backend. */
    static ReadGate of(Session session, Batch batch) {
        return new ReadGate(session, useOf(session, batch), batch.statements(), batch.effects());
    }

    /** Returns the gate for a statement that joins a running batch, whose earlier statements have {@code effects}. */
    static ReadGate ofLate(Session session, SqlStatement statement, Effects effects) {
        return new ReadGate(session, Use.READ, List.of(statement), effects.with(statement.effects()));
    }

    private static Use useOf(Session session, Batch batch) {
        boolean readOnly = session.principal().isReadOnly();
        if (batch.isEmpty()) {
            return readOnly ? Use.LOGIN : Use.NONE;
        }
        // An apparent write such as EXECUTE may only read.
        boolean writes = batch.has(Effect.WRITES) && !batch.has(Effect.RUNS_DEFERRED) && !readOnly;
        boolean usesData = batch.has(Effect.READS) || batch.has(Effect.CALLS);
        if (session.state().inTransaction()) {
            boolean onlyFetches = batch.executes() && !batch.startsStatement();
            return usesData && !onlyFetches && !batch.endsBlock() ? Use.READ : Use.NONE;
        }
        if (writes) {
            return Use.AUTOCOMMIT;
        }
        return usesData || batch.has(Effect.BEGINS) ? Use.READ : Use.NONE;
    }

    private Consistency defaultLevel() {
        Consistency own = node.config().consistency();
        return session.isPeer() ? session.login().peerLevel().orElse(own) : own;
    }

    /**
     * Returns whether a primary's responses must wait for a {@link LeadershipCheck}. A check before the write could
     * cost a second round trip, and its commit is no proof, because the write may fail or change no row.
     */
    boolean defersLeadershipCheck() {
        return use == Use.AUTOCOMMIT && consistency == Consistency.STRONG;
    }

    /** Returns whether the statements must see every commit, also on a standby. */
    boolean isStrong() {
        return consistency == Consistency.STRONG
                && !(strongByDefault
                        && node.progress().isLeaderlessFor(ELECTION_GRACE)
                        && node.host().allowsStaleReads());
    }

    /** Returns whether the statements may run on a backend of the kind {@code target}, or starts the next wait. */
    Verdict check(Backend.Kind target) {
        if (use == Use.NONE || (use == Use.AUTOCOMMIT && consistency != Consistency.STRONG)) {
            return Verdict.OPEN;
        }
        return switch (target) {
            case STANDBY -> checkStandby();
            case PRIMARY -> checkPrimary();
            case PEER -> checkPeer();
        };
    }

    /** Leaves the check to the leader. Asks for the read index only if that leader would not check this level. */
    private Verdict checkPeer() {
        Backend backend = session.backend();
        if (consistency != Consistency.STRONG
                || use != Use.READ
                || backend == null
                || backend.kind() != Backend.Kind.PEER) { // The caller connects, and then checks again.
            return Verdict.OPEN;
        }
        boolean leaderChecks = backend.checkedLevel()
                .filter(level -> level == Consistency.STRONG || !strongByDefault)
                .isPresent();
        return leaderChecks ? Verdict.OPEN : fetchReadIndex(node.host().history()::readIndex);
    }

    private Verdict checkPrimary() {
        CommittedHistory history = node.host().history();
        if (consistency == Consistency.STRONG && !defersLeadershipCheck()) {
            Verdict fetched = fetchReadIndex(history::leaderReadIndex);
            if (fetched != Verdict.OPEN) {
                return fetched;
            }
        }
        // A leader that lacks the requested transaction may have been replaced without noticing it.
        if (!node.host().leadsWith(Math.max(minSeq, readIndex))) {
            return Verdict.NO_LEADER;
        }
        return consistency == Consistency.STRONG ? awaitVisibility(history) : Verdict.OPEN;
    }

    private Verdict fetchReadIndex(Supplier<CompletionStage<Long>> source) {
        if (readIndexStep == Step.NEEDED) {
            await(source.get(), seq -> {
                readIndexStep = seq.isPresent() ? Step.SETTLED : Step.FAILED;
                readIndex = seq.orElse(0L);
            });
        }
        Verdict verdict = verdictOf(readIndexStep, Verdict.NO_LEADER);
        readIndexStep = readIndexStep == Step.FAILED ? Step.NEEDED : readIndexStep;
        return verdict;
    }

    /** Waits until the primary shows the commits that an earlier read on a standby may have seen. */
    private Verdict awaitVisibility(CommittedHistory history) {
        Optional<PostgresServer> server = node.engine().server();
        if (server.isEmpty()) {
            return Verdict.NO_LEADER;
        }
        if (visibilityStep == Step.NEEDED) {
            await(
                    server.get().whenVisible(WalPosition.of(history.position())).thenApply(visible -> Step.SETTLED),
                    result -> visibilityStep = result.orElse(Step.FAILED));
        }
        Verdict verdict = verdictOf(visibilityStep, Verdict.BEHIND);
        visibilityStep = visibilityStep == Step.FAILED ? Step.NEEDED : visibilityStep;
        return verdict;
    }

    /** Runs {@code action} at once if the stage has succeeded. Otherwise the session's pump waits. */
    private <T> void await(CompletionStage<T> stage, Consumer<Optional<T>> action) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        if (future.isDone() && !future.isCompletedExceptionally()) {
            action.accept(Optional.of(future.join()));
        } else {
            session.pump().await(future, STEP_TIMEOUT, action);
        }
    }

    private static Verdict verdictOf(Step step, Verdict onFailure) {
        return switch (step) {
            case NEEDED -> Verdict.WAITING;
            case FAILED -> onFailure;
            case SETTLED -> Verdict.OPEN;
        };
    }

    private Verdict checkStandby() {
        boolean strong = isStrong();
        boolean internal = session.login().user().equals(PostgresServer.METADATA_ROLE);
        CommittedHistory history = internal
                ? node.host().history().forInternalReads()
                : node.host().history();
        Verdict fetched = strong ? fetchReadIndex(history::readIndex) : Verdict.OPEN;
        if (fetched != Verdict.OPEN) {
            return fetched;
        }
        if (consistency != Consistency.EVENTUAL
                && node.host().readRefusalDuration().isPresent()) {
            return Verdict.STALE;
        }
        history.expedite(ReadDemand.READING);
        if (use != Use.LOGIN && !internal) {
            CompletableFuture<?> retained = node.feedback().retainRows();
            if (!retained.isDone()) {
                session.pump().await(retained, STEP_TIMEOUT, done -> {});
                return Verdict.WAITING;
            }
            if (strong && !node.feedback().isAnnounced()) {
                return Verdict.NO_LEADER; // A later read on the leader could miss a commit that this one sees.
            }
        }
        long staleSeq = consistency == Consistency.STRONG ? node.progress().seenSeq() : 0; // As with the level node.
        return awaitReplay(Math.max(minSeq, strong ? readIndex : staleSeq));
    }

    private Verdict awaitReplay(long seq) {
        if (node.progress().isApplied(seq)) {
            behind = false;
            return Verdict.OPEN;
        }
        behind |= node.progress().isFarBehind(seq);
        if (behind) {
            return Verdict.BEHIND;
        }
        session.count(ProxyCounter.READ_WAITS);
        Duration timeout = session.timeouts().ownWriteWait();
        session.pump().await(node.progress().whenApplied(seq, timeout, session.loop()), timeout, applied -> {
            behind = !applied.orElse(false);
            if (behind) {
                session.count(ProxyCounter.READ_WAIT_TIMEOUTS);
            }
        });
        return Verdict.WAITING;
    }
}
