package io.shareddb.proxy.mysql.command;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.shareddb.protocol.relay.CommandStream;
import io.shareddb.protocol.relay.HeldPackets;
import io.shareddb.protocol.relay.ResponseStream.ResponseType;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.core.ByteBudget;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@code COM_QUERY} or {@code COM_STMT_PREPARE} of more than {@link CommandStream#MAX_BUFFERED_BYTES}. The session
 * buffers the whole statement off-heap, checks it on another thread, and frees each chunk as soon as it has been
 * forwarded. Event loop only.
 *
 * <pre>
 * Waiting → Receiving → Checking → Checked → Sending → Released, or Receiving → Discarding → Released
 * </pre>
 */
public final class LongStatement {
    private static final Logger log = LoggerFactory.getLogger(LongStatement.class);

    private enum State {
        WAITING,
        RECEIVING,
        /** The statement is too long. The client receives the error after it has sent the rest. */
        DISCARDING,
        /** Another thread is reading the buffers. */
        CHECKING,
        CHECKED,
        SENDING,
        RELEASED
    }

    private final Session session;
    private final Executor checkExecutor;
    private final Consumer<ClientCommand> onAccepted;
    private final int command;
    private final int textOffset;
    private final LongStatementCheck check;
    private final HeldPackets packets;
    private final long maxBytes;
    private final ByteBudget.Reservation reservation;
    private State state = State.WAITING;
    private long admittedNanos;

    /**
     * Reserves memory for the command that is waiting in the session's {@link CommandStream}.
     *
     * @param onAccepted receives the command after it has passed the check
     * @param textOffset the offset of the statement text in the payload, in bytes
     */
    public LongStatement(
            Session session,
            ByteBudget budget,
            Executor checkExecutor,
            Consumer<ClientCommand> onAccepted,
            int command,
            int textOffset,
            LongStatementCheck check) {
        OptionalInt bytes = session.client().commands().largeCommandBytes();
        this.session = session;
        this.checkExecutor = checkExecutor;
        this.onAccepted = onAccepted;
        this.command = command;
        this.textOffset = textOffset;
        this.check = check;
        this.packets = new HeldPackets(session.channel().alloc());
        this.maxBytes = Math.min(budget.maxBytes(), 1 << 30);
        // Reserve everything at once. Two statements that reserve packet by packet could deadlock.
        this.reservation =
                budget.reserve(bytes.isPresent() ? bytes.getAsInt() : maxBytes, false, session.client()::resumeLater);
    }

    /** Starts receiving the statement if the memory has been granted. */
    public void resume() {
        if (state == State.WAITING && reservation.isGranted()) {
            state = State.RECEIVING;
            admittedNanos = System.nanoTime();
            session.channel().config().setAutoRead(true);
            session.client().commands().forwardLargeCommand();
        }
    }

    /** Returns whether incoming bytes from the client belong to this statement. */
    public boolean isReceiving() {
        return state == State.RECEIVING || state == State.DISCARDING;
    }

    /** Returns whether a backend has received only part of the statement. */
    public boolean isSending() {
        return state == State.SENDING;
    }

    /**
     * Returns whether other sessions are waiting for memory and the client has been sending for longer than
     * {@code limit}.
     */
    public boolean blocksOthersLongerThan(Duration limit, long nowNanos) {
        return isReceiving() && nowNanos - admittedNanos > limit.toNanos() && reservation.isContended();
    }

    /** Buffers the next bytes from the client. This method takes ownership of {@code bytes}. */
    public void receive(ByteBuf bytes) {
        try {
            if (state == State.RECEIVING && packets.wireBytes() + (long) bytes.readableBytes() <= maxBytes) {
                packets.append(bytes);
            } else {
                state = State.DISCARDING;
                packets.release();
            }
        } finally {
            bytes.release();
        }
    }

    /** Checks the fully received statement, and then executes or rejects it. */
    public void onReceived() {
        session.client().updateAutoRead();
        if (state == State.DISCARDING) {
            session.client().reply(ProxyErrors.statementTooLong(maxBytes));
            return;
        }
        state = State.CHECKING;
        HeldPackets.Text text = packets.text(textOffset);
        var _ = CompletableFuture.supplyAsync(() -> check.check(text), checkExecutor)
                .whenCompleteAsync(this::onChecked, session.channel().eventLoop());
    }

    private void onChecked(LongStatementCheck.@Nullable Result result, @Nullable Throwable failure) {
        state = State.CHECKED;
        if (session.isClosed()) {
            release();
        } else if (result == null) {
            log.warn("closing session {}: its statement could not be checked", session.id(), failure);
            session.client().close();
        } else if (result.refusal().isPresent()) {
            session.client().reply(result.refusal().get());
        } else if (command == CommandCode.QUERY) {
            onAccepted.accept(new ClientCommand(command, result.statement(), ResponseType.RESULTS, null)
                    .mentioning(result.mentioned(), result.footprints()));
        } else {
            Statement preparation =
                    Statement.of(Statement.Kind.READ, Statement.Target.LEADER).addingPins(StateKind.LONG_STATEMENT);
            onAccepted.accept(new ClientCommand(command, preparation, ResponseType.PREPARED, null)
                    .preparing(result.statement())
                    .mentioning(result.mentioned(), result.footprints()));
        }
    }

    /**
     * Sends chunks while {@code backend} is writable. The caller must call this again when the backend becomes
     * writable.
     */
    public void sendTo(Backend backend) {
        state = State.SENDING;
        Channel channel = backend.channel();
        while (state == State.SENDING && channel.isWritable()) {
            ByteBuf chunk = packets.poll();
            if (chunk != null) {
                backend.write(chunk);
            }
            if (packets.isEmpty()) {
                release();
            }
        }
    }

    /**
     * Frees the memory. Has no effect while the check is running; the memory is then freed after the check. Idempotent.
     */
    public void release() {
        if (state != State.CHECKING && state != State.RELEASED) {
            state = State.RELEASED;
            packets.release();
            reservation.release();
        }
    }
}
