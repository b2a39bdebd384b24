package io.shareddb.proxy.postgresql.session;

import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.ReadDemand;
import io.shareddb.proxy.config.Consistency;
import io.shareddb.proxy.postgresql.node.ProxyNode;
import io.shareddb.proxy.postgresql.sql.Effect;
import io.shareddb.proxy.postgresql.sql.Refusals;
import io.shareddb.proxy.postgresql.sql.SqlStatement;
import io.shareddb.proxy.stats.ProxyCounter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Delays one batch until an engine satisfies its consistency level. Event loop only. */
final class ReadGate {
    private static final Duration READ_INDEX_TIMEOUT = Duration.ofSeconds(3);

    private final Session session;
    private final ProxyNode node;
    private final boolean reads;
    private final boolean takesSnapshot;
    private final Consistency consistency;
    private long minSeq;
    private ReadIndex readIndex;
    private boolean behind;

    enum Verdict {
        OPEN,
        /** The session's pump waits for a result. */
        WAITING,
        /** The standby has not caught up in the usual time. */
        BEHIND,
        /** The node has had no leader for too long. */
        STALE,
        /** No leader has confirmed that the data is recent. */
        NO_LEADER
    }

    private enum ReadIndex {
        NEEDED,
        FAILED,
        SETTLED
    }

    ReadGate(Session session, Batch batch) {
        this.session = session;
        this.node = session.node();
        this.reads = reads(session, batch);
        this.takesSnapshot = !batch.isEmpty() && !session.login().user().equals(PostgresServer.METADATA_ROLE);
        // The proxy learns a new level only after the batch, whose reads must already satisfy it.
        Consistency strictest = batch.isEmpty() && reads ? sessionConsistency() : levelAssignedBy(batch);
        for (SqlStatement statement : reads ? batch.statements() : List.<SqlStatement>of()) {
            Consistency level = statement.hint().consistency().orElseGet(this::sessionConsistency);
            strictest = level.compareTo(strictest) > 0 ? level : strictest;
            minSeq = Math.max(minSeq, statement.hint().minSeq());
        }
        this.consistency = strictest;
        this.readIndex = consistency == Consistency.STRONG && !session.isPeer() ? ReadIndex.NEEDED : ReadIndex.SETTLED;
        this.minSeq = Math.max(
                minSeq,
                switch (consistency) {
                    case EVENTUAL -> 0;
                    case SESSION, STRONG -> session.seenSeq();
                    case NODE -> Math.max(session.seenSeq(), node.progress().seenSeq());
                });
    }

    private static boolean reads(Session session, Batch batch) {
        if (batch.isEmpty()) {
            return session.principal().isReadOnly(); // A standby must have the role and the database of a login.
        }
        Backend backend = session.backend();
        boolean usesData = batch.has(Effect.READS) || batch.has(Effect.CALLS);
        if (session.state().inTransaction()) { // On a primary, the check at the start covers the whole transaction.
            return backend != null && backend.kind() == Backend.Kind.STANDBY && usesData && batch.startsStatement();
        }
        // An apparent write such as EXECUTE or CALL may only read, and then has no commit that proves it recent.
        boolean commits = batch.has(Effect.WRITES)
                && !batch.has(Effect.RUNS_DEFERRED)
                && !session.principal().isReadOnly();
        return !commits && (usesData || batch.has(Effect.BEGINS));
    }

    private Consistency levelAssignedBy(Batch batch) {
        if (batch.has(Effect.RAISES_CONSISTENCY)) {
            return Consistency.STRONG;
        }
        return batch.has(Effect.RESETS_CONSISTENCY)
                ? Consistency.of(session.login().settings().getOrDefault(Refusals.CONSISTENCY, ""))
                        .orElse(node.config().consistency())
                : Consistency.EVENTUAL;
    }

    private Consistency sessionConsistency() {
        return Consistency.of(session.setting(Refusals.CONSISTENCY))
                .orElse(node.config().consistency());
    }

    Verdict check(boolean onStandby, RoleView role) {
        if (!reads) {
            return Verdict.OPEN;
        }
        if (readIndex == ReadIndex.FAILED) {
            readIndex = ReadIndex.NEEDED;
            return Verdict.NO_LEADER;
        }
        if (readIndex == ReadIndex.NEEDED) {
            session.pump().await(node.readIndex().fetch(), READ_INDEX_TIMEOUT, seq -> {
                readIndex = seq.isPresent() ? ReadIndex.SETTLED : ReadIndex.FAILED;
                minSeq = Math.max(minSeq, seq.orElse(0L));
            });
            return Verdict.WAITING;
        }
        if (onStandby) {
            return checkStandby();
        }
        // A leader that lacks the requested transaction may have been replaced without noticing it.
        return role.writable() && !node.host().leadsWith(minSeq) ? Verdict.NO_LEADER : Verdict.OPEN;
    }

    private Verdict checkStandby() {
        if (consistency != Consistency.EVENTUAL
                && node.host().readRefusalDuration().isPresent()) {
            return Verdict.STALE;
        }
        node.host().history().expedite(ReadDemand.READING);
        if (takesSnapshot) {
            CompletableFuture<?> retained = node.feedback().retainRows();
            if (!retained.isDone()) {
                session.pump().await(retained, READ_INDEX_TIMEOUT, done -> {});
                return Verdict.WAITING;
            }
        }
        if (node.progress().isApplied(minSeq)) {
            behind = false;
            return Verdict.OPEN;
        }
        behind |= node.progress().isFarBehind(minSeq);
        if (behind) {
            return Verdict.BEHIND;
        }
        session.count(ProxyCounter.READ_WAITS);
        Duration timeout = session.timeouts().ownWriteWait();
        session.pump().await(node.progress().whenApplied(minSeq, timeout, session.loop()), timeout, applied -> {
            behind = !applied.orElse(false);
            if (behind) {
                session.count(ProxyCounter.READ_WAIT_TIMEOUTS);
            }
        });
        return Verdict.WAITING;
    }
}
