package io.shareddb.proxy.mysql.execution;

import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.mysql.client.ClientConnection;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.command.DisplayedStatement;
import io.shareddb.proxy.mysql.command.LongStatement;
import io.shareddb.proxy.mysql.command.Request;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Holds a session's current {@link Execution}, and fails or releases it. Event loop only, except {@link #inFlight}. */
public final class CurrentExecution {
    private final Session session;
    private final ClientConnection client;
    private final StatementRecorder recorder;

    private volatile @Nullable Execution execution;
    private @Nullable LongStatement longStatement; // Released when the current command ends.
    private @Nullable ErrPacket refusal; // The error for a long command that the client is still sending.
    private DisplayedStatement lastStatement = DisplayedStatement.NONE;

    CurrentExecution(Session session, StatementRecorder recorder) {
        this.session = session;
        this.client = session.client();
        this.recorder = recorder;
    }

    /** Makes {@code request} the current command. */
    public void begin(Request request) {
        execution = new Execution(request, session::nanoTime);
    }

    public @Nullable Execution execution() {
        return execution;
    }

    /** Returns the command that waits to be sent or that a backend executes; null if there is none. */
    public @Nullable Request current() {
        Execution current = execution;
        return current != null && current.isOpen() ? current.request() : null;
    }

    /** Returns the current command while a backend executes it. May be called from any thread. */
    public @Nullable ResponseListener inFlight() {
        Execution current = execution;
        return current == null ? null : current.inFlight();
    }

    /** Detaches from the response of the current command. */
    void endInFlight() {
        Execution current = execution;
        if (current != null) {
            current.detachResponse();
        }
    }

    void stopTimer() {
        Execution current = execution;
        if (current != null) {
            current.stopTimer();
        }
    }

    /** Returns the text of the current command, if that is too long for one buffer. */
    public Optional<LongStatement> longStatement() {
        return Optional.ofNullable(longStatement);
    }

    /** Makes {@code statement} the current command, and receives it as soon as it has memory. */
    void receive(LongStatement statement) {
        longStatement = statement;
        statement.resume();
    }

    private void releaseLongStatement() {
        if (longStatement != null) {
            longStatement.release();
            longStatement = null;
        }
    }

    /** Returns the last statement that received a response. */
    public DisplayedStatement lastStatement() {
        return lastStatement;
    }

    /** Returns whether a backend has received only part of the current command. */
    boolean isPartlySent() {
        return client.commands().isForwarding() || (longStatement != null && longStatement.isSending());
    }

    /** Releases the request of a command whose response is complete. */
    void beginTracking() {
        Execution current = execution;
        if (current != null && current.isOpen()) {
            current.beginTracking();
            release(current.request());
        }
    }

    /** Ends a command whose response is complete. */
    public void finish() {
        beginTracking();
        discard();
    }

    /**
     * Ends the execution without recording it. This applies to logins, to the proxy's own queries and to disconnected
     * clients.
     */
    public void cancel() {
        Execution current = execution;
        if (current != null) {
            execution = null;
            current.end();
        }
    }

    /** Cancels the execution, and frees the text of a long statement. */
    public void discard() {
        cancel();
        releaseLongStatement();
    }

    private void release(Request request) {
        request.release();
        PreparedStatement prepared = request.prepared();
        if (request.hasResponse()) {
            lastStatement = DisplayedStatement.of(request);
        }
        if (prepared != null && request instanceof ClientCommand command) {
            if (command.command() != CommandCode.STMT_SEND_LONG_DATA && command.command() != CommandCode.STMT_FETCH) {
                prepared.clearLongData();
            }
            session.state().prepared().recount(prepared);
        }
    }

    /** Fails the current command before any part of it has been executed. */
    void fail(ErrPacket error) {
        stopTimer();
        Request request = current();
        if (request instanceof ClientCommand command) {
            recorder.recordFailure(command);
        }
        if (client.failLogin(error)) {
            return;
        }
        if (request != null && request.prepared() != null && !request.hasResponse()) {
            request.prepared().markLongDataLost();
        }
        if (request != null && request.large() && client.commands().isForwarding()) {
            Objects.requireNonNull(execution).markRefused();
            refuseWhenSent(error);
        } else if (request != null && !request.hasResponse()) {
            client.finish(); // The client expects no response.
        } else {
            client.reply(error);
        }
    }

    /** Rejects a long command. The client receives the error after it has sent the whole command. */
    public void refuseWhenSent(ErrPacket error) {
        refusal = error;
        client.channel().config().setAutoRead(true);
        client.commands().discardLargeCommand();
    }

    /** Returns and clears the error that was passed to {@link #refuseWhenSent}. */
    @Nullable
    ErrPacket takeRefusal() {
        ErrPacket error = refusal;
        refusal = null;
        return error;
    }
}
