package io.shareddb.proxy.mysql.execution;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.continuity.Journal;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.replay.ResponseDigest;
import io.shareddb.proxy.mysql.replay.TransactionReplay;
import io.shareddb.proxy.mysql.sql.SessionReferences;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.mysql.state.SessionSettings;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.stats.Obstacle;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Records a client's open transaction for a {@link TransactionReplay}, while that is safe. Event loop only. */
final class TransactionJournal {
    private final Session session;
    private final Journal<TransactionReplay.Command> journal;
    private long afterSeq;
    private long settingsVersion;
    private boolean leadingSavepoint; // Engines keep it, although they do not report a transaction yet.

    TransactionJournal(Session session) {
        this.session = session;
        this.journal = new Journal<>(session.memory());
    }

    Journal<TransactionReplay.Command> entries() {
        return journal;
    }

    /** Returns a sequence number that precedes all effects of the transaction. */
    long afterSeq() {
        return afterSeq;
    }

    /** Starts the journal, because the next statement may open a transaction. */
    void begin(boolean recorded) {
        SessionState state = session.state();
        afterSeq = session.cluster().history().committedSeq();
        settingsVersion = state.variables().version();

        journal.restart(state.replaysTransactions(session.config()) ? null : Obstacle.REPLAY_OFF);
        if (!recorded || !state.pins().isEmpty()) { // A pin may hold the characteristics of this transaction.
            journal.abandon(Obstacle.NOT_REPEATABLE);
        }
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
        boolean kindFits =
                switch (statement.kind()) {
                    case READ, DML, SAVEPOINT -> true;
                    case BEGIN ->
                        !request.executedText().toUpperCase(Locale.ROOT).contains("SNAPSHOT");
                    default -> false;
                };
        return kindFits
                && (request.command() == CommandCode.QUERY || request.isExecute())
                && !request.large()
                && !statement.mayPin()
                && request.leaderProxyStatement() == null
                && request.requiredBackend() == null
                && (prepared == null || isRepeatable(prepared))
                && !InsertIdUsage.mayUseInsertId(request)
                && SessionReferences.contextFunctions(
                                request.executedText(), session.state().backslashEscapes())
                        .stream()
                        .allMatch(name -> name.equals("DATABASE") || name.equals("SCHEMA"));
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
        if (response.trace() != null || (digest != null && digest.openedCursor())) {
            journal.abandon(Obstacle.NOT_REPEATABLE);
        } else if (digest != null && journal.isComplete()) {
            ByteBuf packet = Objects.requireNonNull(request.copy().packet());
            PreparedStatement prepared = request.prepared();
            int bytes = packet.readableBytes()
                    + (prepared == null
                            ? 0
                            : PreparedStatement.OVERHEAD_BYTES + prepared.text().length());
            journal.add(new TransactionReplay.Command(packet, prepared), bytes, digest.answer());
        }
    }

    /** Called before the session's state reflects the loss of the backend. */
    void onWriterLost() {
        if (session.state().inTransaction() && session.state().variables().version() != settingsVersion) {
            journal.abandon(Obstacle.NOT_REPEATABLE); // A trigger has changed a setting.
        }
    }

    /** Starts a replay on an idle backend. The result is empty on success. */
    CompletionStage<Optional<Obstacle>> replay(Backend backend) {
        settingsVersion = session.state().variables().version();
        return TransactionReplay.run(session.state(), backend, journal);
    }
}
