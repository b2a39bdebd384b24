package io.shareddb.proxy.mysql.execution;

import io.shareddb.engine.history.outcome.CommitOutcome;
import io.shareddb.engine.history.outcome.CommitOutcomes;
import io.shareddb.engine.history.outcome.TrackedTransaction;
import io.shareddb.engine.history.outcome.TransactionToken;
import io.shareddb.engine.mysql.history.MarkerSavepoint;
import io.shareddb.protocol.packet.ColumnDefinition;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.TextResult;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.sql.ProxyStatement;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Handles the commit tokens of one session on the leader, using {@link CommitOutcomes}. It issues the token of the open
 * transaction, writes its marker before {@code COMMIT}, and answers outcome queries. Event loop only.
 */
public final class TransactionTokens {
    private static final String VARIABLE = "shareddb_transaction";
    private static final List<ColumnDefinition> OUTCOME_COLUMNS =
            Stream.of("outcome", "seq", "reason").map(ColumnDefinition::text).toList();

    /** The errors after which a COMMIT has logged nothing: syntax, lock wait timeout, deadlock, read-only and XA. */
    private static final Set<Integer> NOT_COMMITTED_ERRORS = Set.of(1064, 1205, 1213, 1290, 1399);

    private final Session session;
    private final CurrentExecution active;
    private final Backend.Owner owner;

    private @Nullable TrackedTransaction transaction;
    private @Nullable StepResult stepResult;

    /**
     * The result of the step that precedes {@code request}. If {@code answer} is not null, it runs instead of sending
     * the request.
     */
    private record StepResult(
            ClientCommand request, @Nullable Runnable answer) {}

    TransactionTokens(Session session, CurrentExecution active, Backend.Owner owner) {
        this.session = session;
        this.active = active;
        this.owner = owner;
    }

    public static boolean handles(ProxyStatement statement) {
        return statement instanceof ProxyStatement.ShowOutcome
                || (statement instanceof ProxyStatement.Select select
                        && select.variable().equals(VARIABLE));
    }

    /**
     * Starts the step that must precede {@code request} and notifies {@code step} afterwards. Returns false if no step
     * is needed.
     */
    boolean prepare(ClientCommand request, Backend backend, Execution.StepListener step) {
        if (stepResult != null && stepResult.request() == request) {
            return false;
        }
        if (request.leaderProxyStatement() instanceof ProxyStatement.ShowOutcome query) {
            resolve(query)
                    .thenAcceptAsync(
                            answer -> {
                                stepResult = new StepResult(request, answer);
                                step.stepCompleted();
                            },
                            session.channel().eventLoop());
            return true;
        }
        if (transaction == null || request.statement().kind() != Statement.Kind.COMMIT) {
            return false;
        }
        InternalQuery.run(backend, MarkerSavepoint.sql(transaction.token().marker()))
                .thenAccept(answer -> {
                    ErrPacket error = answer.error().orElse(null);
                    stepResult = new StepResult(request, error == null ? null : () -> active.fail(error));
                    step.stepCompleted();
                });
        return true;
    }

    private CompletionStage<Runnable> resolve(ProxyStatement.ShowOutcome query) {
        if (!supportsTokens()) {
            return CompletableFuture.completedFuture(() -> active.fail(ProxyErrors.tokensUnsupported()));
        }
        Optional<TransactionToken> token = TransactionToken.parse(query.token());
        if (token.isEmpty()) {
            return CompletableFuture.completedFuture(() -> active.fail(ProxyErrors.malformedToken()));
        }
        return outcomes()
                .resolve(token.get())
                .thenApply(outcome -> () -> reply(new TextResult(OUTCOME_COLUMNS, List.of(row(outcome)))));
    }

    private static TextRow row(CommitOutcome outcome) {
        return TextRow.of(
                outcome.state().label(), outcome.seq() == 0 ? null : Long.toString(outcome.seq()), outcome.reason());
    }

    /** Returns false for a proxy in front of a single engine. The leader of a cluster always has a history. */
    private boolean supportsTokens() {
        return session.cluster().nodeHistory().isPresent();
    }

    private CommitOutcomes outcomes() {
        return session.cluster().nodeHistory().orElseThrow().outcomes();
    }

    /**
     * Called immediately before {@code request} is sent. Returns true if the request was handled here and must not be
     * sent.
     */
    boolean intercept(ClientCommand request, Backend backend) {
        Runnable answer = stepResult != null && stepResult.request() == request ? stepResult.answer() : null;
        stepResult = null;
        if (answer != null) {
            answer.run();
            return true;
        }
        if (request.leaderProxyStatement() instanceof ProxyStatement.Select select) {
            issueToken(select.column(), backend);
            return true;
        }
        if (transaction == null || !mayCommit(request.statement())) {
            return false;
        }
        if (request.statement().kind() != Statement.Kind.COMMIT) {
            active.fail(ProxyErrors.implicitCommitWithToken());
            return true;
        }
        if (!transaction.beginCommit()) {
            owner.lost(backend);
            return true;
        }
        return false;
    }

    private static boolean mayCommit(Statement statement) {
        return statement.kind() == Statement.Kind.SET
                ? statement.variables().contains("autocommit")
                : statement.mayCommit(true);
    }

    private void issueToken(String column, Backend backend) {
        if (!supportsTokens()) {
            active.fail(ProxyErrors.tokensUnsupported());
            return;
        }
        if (!session.state().inTransaction()) {
            active.fail(ProxyErrors.noToken("no transaction is open; read it directly before COMMIT"));
            return;
        }
        if (transaction == null) {
            transaction = outcomes()
                    .track(
                            backend.route().epoch(),
                            revoked -> session.channel().eventLoop().execute(() -> rollBack(revoked, backend)))
                    .orElse(null);
        }
        if (transaction == null) {
            active.fail(ProxyErrors.noToken("too many transactions with a commit token are undecided"));
        } else {
            reply(TextResult.of(column, transaction.token().text()));
        }
    }

    /** Rolls back the transaction by closing its backend. The client is notified as after any lost connection. */
    private void rollBack(TrackedTransaction revoked, Backend backend) {
        if (revoked.equals(transaction)) {
            owner.lost(backend);
        }
    }

    private void reply(TextResult result) {
        session.client()
                .reply(result.payloads(session.capabilities(), session.state().lastStatus()));
    }

    /**
     * Returns whether the response to a {@code COMMIT} with a token is pending. That response must be read even if the
     * client has disconnected.
     */
    boolean isCommitting() {
        return transaction != null && transaction.isCommitting();
    }

    /** Called when the engine responds to the current command with {@code error}. */
    void onError(ErrPacket error) {
        if (transaction != null && NOT_COMMITTED_ERRORS.contains(error.number())) {
            transaction.onCommitResponse();
        }
    }

    /** Called when the engine has responded to {@code done} and the log contains any transaction that it committed. */
    void onCompleted(ResponseListener done) {
        if (transaction == null) {
            return;
        }
        boolean committing = transaction.isCommitting();
        if (!done.failed()) {
            transaction.onCommitResponse();
        }
        boolean rolledBack = !done.failed() && done.request().statement().kind() == Statement.Kind.ROLLBACK;
        if (committing || rolledBack || !session.state().inTransaction()) {
            release();
        }
    }

    /** Releases the token, because the transaction has finished or its backend was closed. */
    public void release() {
        if (transaction != null) {
            transaction.release();
            transaction = null;
        }
    }
}
