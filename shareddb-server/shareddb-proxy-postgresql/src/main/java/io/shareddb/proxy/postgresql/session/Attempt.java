package io.shareddb.proxy.postgresql.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.engine.postgresql.wire.Fields;
import io.shareddb.engine.postgresql.wire.FrontendMessages;
import io.shareddb.engine.postgresql.wire.MessageWriter;
import io.shareddb.engine.postgresql.wire.TransactionStatus;
import io.shareddb.proxy.continuity.SessionValues;
import io.shareddb.proxy.postgresql.link.Frame;
import io.shareddb.proxy.postgresql.link.LeaderReport;
import io.shareddb.proxy.postgresql.link.Link;
import io.shareddb.proxy.postgresql.sql.CatalogEffects;
import io.shareddb.proxy.postgresql.sql.Effects;
import io.shareddb.proxy.postgresql.sql.SqlStatement;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One execution of a batch on one backend. Relays the responses, except for {@code ReadyForQuery}. Event loop only. */
final class Attempt {
    private final Session session;
    private final Backend backend;
    private final Answer answer;
    private final Link server;
    private final Batch batch;
    private final StatementRecorder recorder;
    private final PreparedChanges changes;
    private final CommitGuard guard;
    private final RequestSender sender;
    private final boolean startedFree;
    private @Nullable LeadershipCheck leadership;
    private boolean withinMessage;
    private boolean ownError;
    private SessionValues reportedState = SessionValues.NONE;
    private @Nullable ErrorResponse farewell;

    enum Outcome {
        RUNNING,
        /** The backend has sent {@code ReadyForQuery}. */
        ANSWERED,
        LOST
    }

    Attempt(
            Session session,
            Batch batch,
            Backend backend,
            @Nullable CatalogEffects catalog,
            StatementRecorder recorder,
            Answer answer) {
        this.session = session;
        this.backend = backend;
        this.answer = answer;
        this.batch = batch;
        this.server = backend.link();
        this.recorder = recorder;
        this.changes = new PreparedChanges(session, backend);
        this.guard = new CommitGuard(session, backend);
        this.sender = new RequestSender(session, batch, backend, catalog, changes, guard);
        this.startedFree = !session.state().inTransaction() && !session.state().isPinned();
        session.onAttempt(backend);
    }

    /** Starts a {@link LeadershipCheck} for the responses. */
    void checkLeadership() {
        leadership = new LeadershipCheck(session, backend);
    }

    Backend backend() {
        return backend;
    }

    Answer answer() {
        return answer;
    }

    CommitGuard guard() {
        return guard;
    }

    Effects effects() {
        return sender.effects();
    }

    /** Returns the statement that the backend is probably executing, or null. */
    @Nullable
    SqlStatement running() {
        return sender.oldestStatement();
    }

    /** Returns the error or warning with which the backend announced its end, or null. */
    @Nullable
    ErrorResponse farewell() {
        return farewell;
    }

    /** Returns whether the attempt runs in a transaction block that the client does not know. */
    boolean isWrapped() {
        return answer.mode() == Answer.Mode.HOLD;
    }

    /** Returns whether the client has been sent an error of this proxy in place of a response. */
    boolean hasOwnError() {
        return ownError;
    }

    /** Returns whether the client's output ends within a message, so that no error can follow. */
    boolean isWithinMessage() {
        return withinMessage;
    }

    /** Returns whether the batch needed no state of this backend, and the client has been sent no response. */
    boolean isUndoable() {
        return startedFree && !answer.isVisible();
    }

    /** Returns the values of the snapshot that the leader has taken after the batch, if any. */
    SessionValues reportedState() {
        return reportedState;
    }

    /** Releases the memory of the attempt. */
    void finish() {
        changes.finish();
    }

    /** Relays in both directions until one of them has to wait. */
    Outcome advance() {
        Outcome outcome = receive();
        if (outcome == Outcome.RUNNING) {
            sender.send();
        }
        return outcome;
    }

    private Outcome receive() {
        while (answer.hasRoom()) {
            if (isWithinMessage() && server.input().isReadable()) {
                answer.writeTail(server.readTail());
                withinMessage = server.hasTail();
                continue;
            }
            Frame frame = server.peek();
            if (frame == null) {
                return server.isOpen() ? Outcome.RUNNING : Outcome.LOST;
            }
            if (frame.type() == BackendMessages.ERROR_RESPONSE && frame.error().isFatal()) {
                farewell = frame.error();
                return Outcome.LOST;
            }
            if ((leadership != null && !leadership.admits()) || !guard.admits(frame.type())) {
                return Outcome.RUNNING;
            }
            // A failed COPY ends early. The server would take the next batch for the rest of a partly sent message.
            if (frame.type() == BackendMessages.READY_FOR_QUERY && !sender.finishMessage() && server.isOpen()) {
                return Outcome.RUNNING;
            }
            server.consume(frame);
            if (frame.type() == BackendMessages.READY_FOR_QUERY) {
                return onReady(TransactionStatus.read(frame.body()));
            }
            if (inspect(frame)) {
                answer.write(frame);
                withinMessage = server.hasTail();
            }
        }
        return Outcome.RUNNING;
    }

    private Outcome onReady(TransactionStatus status) {
        guard.onAnswered();
        backend.status(status);
        reportedState = backend.kind() == Backend.Kind.PEER ? backend.finalState() : SessionValues.NONE;
        backend.onBatch(session.state().transactionEffects());
        if (sender.onAnswered().type() == FrontendMessages.QUERY) {
            changes.onClosed("");
        }
        return Outcome.ANSWERED;
    }

    /** Updates the session from one message, and returns whether the client is sent that message. */
    private boolean inspect(Frame frame) {
        recordParameter(frame);
        boolean isEmpty =
                frame.type() == BackendMessages.EMPTY_QUERY_RESPONSE || frame.type() == BackendMessages.CLOSE_COMPLETE;
        if (isEmpty && oldest().altersSystem()) { // The node has executed the statement in place of the engine.
            var _ = onExecuted(SystemChange.TAG);
            MessageWriter.begin(answer.output(), BackendMessages.COMMAND_COMPLETE)
                    .string(SystemChange.TAG)
                    .end();
            return false;
        }
        return switch (frame.type()) {
            case BackendMessages.DATA_ROW -> {
                recorder.onRow();
                yield true;
            }
            case BackendMessages.PARSE_COMPLETE, BackendMessages.BIND_COMPLETE, BackendMessages.CLOSE_COMPLETE ->
                onAcknowledged(sender.onAnswered());
            case BackendMessages.PARAMETER_DESCRIPTION -> {
                Optional.ofNullable(oldest().prepared()).ifPresent(statement -> statement.fixParameterTypes(frame));
                yield !oldest().hidden();
            }
            case BackendMessages.ROW_DESCRIPTION, BackendMessages.NO_DATA -> oldest().endsBatch() || onDescribed(frame);
            case BackendMessages.COMMAND_COMPLETE -> onExecuted(Fields.string(frame.body(), ISO_8859_1));
            case BackendMessages.EMPTY_QUERY_RESPONSE, BackendMessages.PORTAL_SUSPENDED -> onExecuted("");
            case BackendMessages.ERROR_RESPONSE -> onError(frame.error());
            case BackendMessages.NOTICE_RESPONSE -> onNotice(frame.error());
            case BackendMessages.COPY_IN_RESPONSE -> {
                sender.onCopyStarted();
                yield true;
            }
            case BackendMessages.NOTIFICATION_RESPONSE -> {
                session.forwardNotification(backend, frame);
                yield false;
            }
            case LeaderReport.TYPE -> {
                session.state().onEffects(session.readReport(backend, frame));
                yield false;
            }
            default -> true;
        };
    }

    /** Passes on an error, a notice or a parameter of a query with which the proxy has continued the batch. */
    void onOwnQueryMessage(Frame frame) {
        boolean error = frame.type() == BackendMessages.ERROR_RESPONSE;
        if (error && !batch.isExtended()) {
            answer.dropLastTag(); // An engine commits a Query before it sends the last tag.
        }
        if (frame.isWhole()) {
            recordParameter(frame);
            answer.write(frame);
        } else if (error) {
            frame.error().write(answer.output());
        }
    }

    private Expected oldest() {
        return requireNonNull(sender.oldest(), "the server has sent a response without a request");
    }

    private boolean onAcknowledged(Expected request) {
        String name = request.name();
        if (name != null && request.type() == FrontendMessages.PARSE) {
            if (request.hidden()) {
                backend.onParsed(name, null); // A placeholder, at least until its result type has been checked.
            } else {
                changes.onParsed(name, requireNonNull(request.prepared()));
            }
        } else if (name != null && request.type() == FrontendMessages.CLOSE) {
            if (request.hidden()) {
                backend.onClosed(name);
            } else {
                changes.onClosed(name);
            }
        }
        return !request.hidden();
    }

    private boolean onDescribed(Frame description) {
        Expected request = sender.onAnswered();
        Prepared statement = request.prepared();
        if (statement != null && statement.checkResultType(description)) {
            backend.onParsed(requireNonNull(request.name()), statement);
        } else if (statement != null) {
            sender.onResultTypeChanged();
        }
        return !request.hidden();
    }

    private boolean onExecuted(String tag) {
        Expected request = oldest().endsBatch() ? oldest() : sender.onAnswered();
        SqlStatement statement = requireNonNull(request.sql());
        recorder.onCompleted(statement, tag, request.endsBatch());
        switch (tag) {
            case "COMMIT", "COMMIT PREPARED" -> session.reportProgress(backend, Effects.NONE);
            case "DEALLOCATE" -> statement.preparedNames().forEach(changes::onClosed);
            case "DEALLOCATE ALL" -> changes.onAllDeallocated();
            case "DISCARD ALL" -> {
                changes.onAllDeallocated();
                session.state().onDiscardAll();
            }
            default -> {}
        }
        return true;
    }

    private boolean onError(ErrorResponse error) {
        Expected request = oldest();
        ErrorResponse refusal = request.refusal();
        recorder.onFailed(
                request.prepared() == null ? running() : request.prepared().sql());
        if (request.type() == FrontendMessages.PARSE && "".equals(request.name())) {
            changes.onClosed("");
        }
        sender.onError(error);
        if (refusal != null) {
            ownError = true;
            refusal.write(answer.output());
        }
        return refusal == null;
    }

    private boolean onNotice(ErrorResponse notice) {
        if (notice.routine().equals(CommitGuard.WAIT_ROUTINE)) {
            guard.onInterrupt();
            return false;
        }
        if (notice.routine().equals("quickdie")) { // Code can raise any SQLSTATE, but cannot choose the routine.
            farewell = notice;
            return false;
        }
        return true;
    }

    private void recordParameter(Frame frame) {
        if (frame.type() == BackendMessages.PARAMETER_STATUS && frame.isWhole()) {
            ByteBuf body = frame.body();
            session.state().onParameter(Fields.string(body, ISO_8859_1), Fields.string(body, ISO_8859_1));
        }
    }
}
