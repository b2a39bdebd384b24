package io.shareddb.proxy.mysql.execution;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.history.outcome.EpochGeneration;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.continuity.Journal;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.programs.StoredPrograms;
import io.shareddb.proxy.mysql.replay.ResponseDigest;
import io.shareddb.proxy.mysql.replay.TransactionReplay;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.StateUsage;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.mysql.state.SessionSettings;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.stats.Obstacle;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Records a client's open transaction for a {@link TransactionReplay}, while that is safe. Event loop only. */
final class TransactionJournal {
    private final Session session;
    private final Journal<ClientCommand> journal;
    private long afterSeq;
    private EpochGeneration generation = EpochGeneration.NONE;
    private long settingsVersion;
    private boolean leadingSavepoint; // Engines keep it, although they do not report a transaction yet.

    TransactionJournal(Session session) {
        this.session = session;
        this.journal = new Journal<>(session.memory());
    }

    Journal<ClientCommand> entries() {
        return journal;
    }

    /** Returns a sequence number that precedes all effects of the transaction. */
    long afterSeq() {
        return afterSeq;
    }

    /** Returns the generation in which the transaction has last run. */
    EpochGeneration generation() {
        return generation;
    }

    void noteGeneration() {
        if (journal.isComplete()) {
            generation = session.cluster()
                    .transactions()
                    .map(EpochGeneration::current)
                    .orElse(EpochGeneration.NONE);
        }
    }

    /** Starts the journal, because the next statement may open a transaction. */
    void begin(boolean recorded) {
        SessionState state = session.state();
        afterSeq = session.cluster().history().committedSeq();
        settingsVersion = state.variables().version();

        journal.restart(state.replaysTransactions(session.config()) ? null : Obstacle.REPLAY_OFF);
        // A pin may hold the characteristics of this transaction.
        if (journal.isComplete() && (!recorded || !state.pins().isEmpty() || state.mayExpireTransactions())) {
            journal.abandon(Obstacle.NOT_REPEATABLE);
        }
        noteGeneration();
    }

    void onSending(ResponseListener response) {
        ClientCommand request = response.request();
        if (request.command() == CommandCode.STMT_PREPARE) {
            return;
        }
        boolean first = !session.state().inTransaction();
        Kind kind = request.statement().kind();
        boolean begins = kind == Kind.BEGIN;
        boolean autocommit = session.state().isAutocommit();
        if (!first || autocommit || begins || kind == Kind.COMMIT || kind == Kind.ROLLBACK) {
            leadingSavepoint = false;
        } else {
            leadingSavepoint |= kind == Kind.SAVEPOINT;
        }
        if (first) {
            begin(begins || !(autocommit || leadingSavepoint));
        }
        if (!journal.isComplete() || response.trace() != null) {
            return;
        }
        if ((first || !begins) && isRepeatable(request)) {
            response.startDigest();
        } else {
            journal.abandon(Obstacle.NOT_REPEATABLE);
        }
    }

    /** Returns whether the command acts only on its transaction, and depends on nothing that is lost with it. */
    boolean isRepeatable(ClientCommand request) {
        Statement statement = request.statement();
        PreparedStatement prepared = request.prepared();
        boolean kindFits = switch (statement.kind()) {
            case READ, DML, SAVEPOINT -> true;
            case BEGIN -> !request.executedText().toUpperCase(Locale.ROOT).contains("SNAPSHOT");
            default -> false;
        };
        return kindFits
                && (request.command() == CommandCode.QUERY || request.isExecute())
                && !request.large()
                && !statement.mayPin()
                && request.requiredBackend() == null
                && (prepared == null || isRepeatable(prepared))
                && !readsLostState(request);
    }

    /** Returns whether the command may read a value that a failover changes. A comparison covers a list of warnings. */
    private boolean readsLostState(ClientCommand request) {
        return request.reads(session, StateUsage.ALL).stream()
                .anyMatch(kind -> kind != StateKind.DATABASE
                        && (kind != StateKind.WARNINGS || request.statement().changesRows()));
    }

    private boolean isRepeatable(PreparedStatement prepared) {
        SessionSettings settings = session.state().variables();
        return prepared.sql() != null
                && !prepared.hasBufferedLongData()
                && prepared.database().equals(settings.database())
                && prepared.keepsMeaning(settings.parserSettings());
    }

    void onCompleted(ResponseListener response) {
        ClientCommand request = response.request();
        ResponseDigest digest = response.digest();
        if (response.trace() != null
                || (digest == null
                        ? response.failed() && response.backend().route().role() == ConnectionRole.WRITER
                        : !digest.isRepeatable())) {
            journal.abandon(Obstacle.NOT_REPEATABLE);
        } else if (digest != null && journal.isComplete()) {
            ClientCommand copy = request.copy();
            ByteBuf packet = Objects.requireNonNull(copy.packet());
            PreparedStatement prepared = request.prepared();
            int bytes = packet.readableBytes()
                    + copy.text().length()
                    + (prepared == null
                            ? 0
                            : PreparedStatement.OVERHEAD_BYTES + prepared.text().length());
            journal.add(copy, bytes, digest.answer());
            noteGeneration();
        }
    }

    /** Called before the session's state reflects the loss of the backend. */
    void onWriterLost() {
        if (leadingSavepoint) {
            leadingSavepoint = false;
            journal.abandon(Obstacle.NOT_REPEATABLE);
            session.state().lost().add(StateKind.TRANSACTION);
        }
        if (session.state().inTransaction() && session.state().variables().version() != settingsVersion) {
            journal.abandon(Obstacle.NOT_REPEATABLE); // A trigger has changed a setting.
        }
    }

    /** Starts a replay on an idle backend. The result is empty on success. */
    CompletionStage<Optional<Obstacle>> replay(Backend backend) {
        settingsVersion = session.state().variables().version();
        noteGeneration();
        StoredPrograms programs = session.clusterAccess().programs().orElseThrow();
        Function<Boolean, CompletionStage<Optional<Obstacle>>> run = loaded -> {
            // The lost locks would have delayed DDL and restores.
            boolean safe = loaded
                    && backend.isOpen()
                    && journal.isComplete()
                    && !programs.hasDdlAfter(afterSeq)
                    && journal.entries().stream().noneMatch(entry -> readsLostState(entry.request()));
            return safe
                    ? TransactionReplay.run(session.state(), backend, journal.entries())
                    : CompletableFuture.completedFuture(Optional.of(Obstacle.NOT_REPEATABLE));
        };
        return programs.refresh().thenComposeAsync(run, session.channel().eventLoop());
    }
}
