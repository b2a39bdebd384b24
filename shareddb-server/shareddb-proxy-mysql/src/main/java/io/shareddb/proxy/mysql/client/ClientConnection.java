package io.shareddb.proxy.mysql.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.relay.ClientWriter;
import io.shareddb.protocol.relay.CommandStream;
import io.shareddb.protocol.wire.Payload;
import io.shareddb.protocol.wire.PayloadEncoder;
import io.shareddb.protocol.wire.SequenceCounter;
import io.shareddb.proxy.continuity.SessionValues;
import io.shareddb.proxy.mysql.wire.HandoverPacket;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connection to one client. It reads commands, writes responses and closes the channel. Event loop only. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel, which ends the session.
public final class ClientConnection {
    private static final Logger log = LoggerFactory.getLogger(ClientConnection.class);

    private static final int MAX_HELD_BYTES = 16 << 10;

    /** Receives the events that begin or end the work for a client. */
    public interface Listener {
        /** Called when the response to the current command is complete and the connection stays open. */
        void commandAnswered();

        /** Called just before the proxy answers a command with an error of its own. */
        void commandFailed(ErrPacket error);

        /** Returns the values that a peer needs to continue the session on another leader. */
        SessionValues handover();

        /** Called just before the pending login fails. */
        void loginFailed();

        /** Called when a command that waited for memory may continue. */
        void memoryGranted();

        /** Called once, when the connection is closed. */
        void closed();
    }

    /** The progress of the current command. */
    private enum Phase {
        /** A login or a command is being read or answered. */
        COMMAND,
        /** The end of the response waits until the session state has been read back. */
        WITHHOLDING,
        /** The last response is complete, and the next command has not begun. */
        READY,
        /** Another thread writes the binlog to the client. */
        DUMPING
    }

    private enum State {
        OPEN,
        /** The connection closes when the current command ends. */
        CLOSING,
        CLOSED
    }

    private final Channel channel;
    private final ClientWriter writer;
    private final CommandStream commands;
    private final Listener listener;
    private final LongSupplier nanoTime;

    private @Nullable CompletableFuture<OkPacket> pendingLogin;
    private long lastActivityNanos;
    private volatile boolean peer;
    private Phase phase = Phase.COMMAND;
    private State state = State.OPEN;
    private boolean killed;
    private @Nullable ByteBuf held; // On the heap.
    private boolean heldPartSent;
    private boolean muted;
    private @Nullable ErrPacket mutedError;
    private @Nullable ErrPacket sentError;

    public ClientConnection(Channel channel, CommandStream commands, Listener listener, LongSupplier nanoTime) {
        this.channel = channel;
        this.writer = new ClientWriter(channel);
        this.commands = commands;
        this.listener = listener;
        this.nanoTime = nanoTime;
        this.lastActivityNanos = nanoTime.getAsLong();
    }

    public Channel channel() {
        return channel;
    }

    public CommandStream commands() {
        return commands;
    }

    /** Returns whether the client is another node's proxy. May be called from any thread. */
    public boolean isPeer() {
        return peer;
    }

    public void peer(boolean value) {
        peer = value;
    }

    public boolean isClosed() {
        return state == State.CLOSED;
    }

    /** Returns whether the client is reading the binlog. */
    public boolean isDumping() {
        return phase == Phase.DUMPING;
    }

    public boolean isKilled() {
        return killed;
    }

    /** Returns whether a command has begun and the next one cannot begin yet. */
    public boolean isBusy() {
        return phase == Phase.READY || isDumping() || commands.isBusy();
    }

    /** Restarts the idle timer. */
    public void recordActivity() {
        lastActivityNanos = nanoTime.getAsLong();
    }

    public long lastActivityNanos() {
        return lastActivityNanos;
    }

    // Reading.

    /** Consumes bytes from the client. This method owns {@code bytes}. */
    public void read(ByteBuf bytes) {
        recordActivity();
        commands.feed(bytes);
        if (commands.isFull()) {
            channel.config().setAutoRead(false);
        }
    }

    /** Allows {@link #nextCommand} to begin another command. */
    public void expectCommand() {
        phase = Phase.READY;
    }

    /** Begins the next command if the last response is complete and the client's channel is writable. */
    public void nextCommand() {
        if (phase == Phase.READY && !isClosed() && channel.isWritable()) {
            phase = Phase.COMMAND;
            commands.next();
            updateAutoRead();
        }
    }

    /**
     * Pauses reading while the command buffer is full, and otherwise resumes it. While a long command is being
     * streamed, the backend controls reading instead.
     */
    public void updateAutoRead() {
        if (commands.isFull()) {
            channel.config().setAutoRead(false);
        } else if (!isClosed() && !commands.isForwarding() && !channel.config().isAutoRead()) {
            channel.config().setAutoRead(true);
        }
    }

    /** Resumes a command that waited for memory. May be called from any thread. */
    public void resumeLater() {
        try {
            channel.eventLoop().execute(() -> {
                recordActivity();
                commands.resume();
                listener.memoryGranted();
                updateAutoRead();
                flush();
            });
        } catch (RejectedExecutionException e) {
            log.debug(
                    "cannot resume the command of the client at {}, because the proxy is stopping",
                    channel.remoteAddress());
        }
    }

    // Writing.

    /** Drops the response to the current command, which is part of a peer's preamble. An error ends the session. */
    public void mute() {
        muted = true;
    }

    /** Records that the response to the current command contains {@code error}. */
    public void onError(ErrPacket error) {
        if (muted) {
            mutedError = error;
        }
    }

    /** Records that the client receives an engine's {@code error}. */
    public void onErrorRelayed(ErrPacket error) {
        sentError = error;
    }

    /** Returns the last error that the client was sent since {@link #clearSentError}. */
    public @Nullable ErrPacket sentError() {
        return sentError;
    }

    public void clearSentError() {
        sentError = null;
    }

    /** Queues packets of an engine's response. This method owns {@code packets}. */
    public void relay(ByteBuf packets) {
        if (muted) {
            packets.release();
            return;
        }
        ByteBuf earlier = held;
        if (earlier == null) {
            writer.write(packets);
            return;
        }
        if (earlier.isReadable() && earlier.readableBytes() + packets.readableBytes() > MAX_HELD_BYTES) {
            writer.write(earlier);
            heldPartSent = true;
            earlier = Unpooled.buffer();
        }
        held = earlier.writeBytes(packets);
        packets.release();
    }

    /** Holds back the response that is relayed from now on. Of a long response, only the end is held. */
    public void holdResponse() {
        held = Unpooled.buffer();
        heldPartSent = false;
    }

    /** Returns whether the client has received the start of the held response. */
    public boolean isHeldPartSent() {
        return held != null && heldPartSent;
    }

    /** Queues the held response, and stops holding. */
    public void releaseHeld() {
        if (held != null) {
            writer.write(held);
            held = null;
        }
    }

    /** Drops any held response. Closes the connection if the client has received a part of it. */
    public void discardHeld() {
        if (isHeldPartSent()) {
            writer.close();
        }
        held = null;
    }

    /** Queues a packet of the proxy itself, which replaces any held response. */
    public void write(Payload payload, int sequenceId) {
        if (muted) {
            if (payload instanceof ErrPacket error) {
                onError(error);
            }
            return;
        }
        discardHeld();
        sentError = payload instanceof ErrPacket error ? error : null;
        if (peer && payload.equals(ProxyErrors.notLeader())) {
            writePacket(new HandoverPacket(listener.handover()), sequenceId);
        }
        writePacket(payload, sequenceId);
    }

    private void writePacket(Payload payload, int sequenceId) {
        SequenceCounter sequence = new SequenceCounter();
        sequence.set(sequenceId);
        writer.write(PayloadEncoder.frame(channel.alloc(), payload, sequence));
    }

    public void flush() {
        if (!isWithholding()) {
            writer.flush();
        }
    }

    /** Delays the end of a response until the session state has been read back. */
    public void withhold() {
        phase = Phase.WITHHOLDING;
    }

    /** Ends {@link #withhold} without ending the command. */
    public void stopWithholding() {
        phase = Phase.COMMAND;
    }

    public boolean isWithholding() {
        return phase == Phase.WITHHOLDING;
    }

    /** Sends the bytes that {@link #withhold} delayed, and ends the command. */
    public void finishWithheld() {
        if (isWithholding()) {
            phase = Phase.COMMAND;
            flush();
        }
        finish();
    }

    /** Responds to the current command with {@code payload}. */
    public void reply(Payload payload) {
        if (payload instanceof ErrPacket error) {
            listener.commandFailed(error);
        }
        write(payload, (commands.lastSequence() + 1) & 0xff);
        writer.flush();
        finish();
    }

    /** Responds to the current command with {@code payloads}, in order. */
    public void reply(List<Payload> payloads) {
        int sequenceId = commands.lastSequence() + 1;
        for (Payload payload : payloads) {
            write(payload, sequenceId++ & 0xff);
        }
        writer.flush();
        finish();
    }

    /** Ends the current command, whose response is complete. */
    public void finish() {
        if (isClosed()) {
            return;
        }
        if (muted && killed) {
            refuseAndClose(ProxyErrors.killed());
        } else if (mutedError != null || (muted && state == State.CLOSING)) {
            refuseAndClose(ProxyErrors.preambleFailed(mutedError == null ? ProxyErrors.shutdown() : mutedError));
        } else if (killed || state == State.CLOSING) {
            close();
        } else {
            muted = false;
            listener.commandAnswered();
        }
    }

    // Logins and changes of user that wait for a backend.

    /** Begins a login, and returns a stage that {@link #completeLogin} or {@link #failLogin} completes. */
    public CompletionStage<OkPacket> beginLogin() {
        CompletableFuture<OkPacket> result = new CompletableFuture<>();
        pendingLogin = result;
        return result;
    }

    public boolean isLoggingIn() {
        return pendingLogin != null;
    }

    public void completeLogin(OkPacket ok) {
        CompletableFuture<OkPacket> pending = Objects.requireNonNull(pendingLogin);
        pendingLogin = null;
        pending.complete(ok);
    }

    /** Fails the pending login. Returns false if there is none. */
    public boolean failLogin(ErrPacket error) {
        CompletableFuture<OkPacket> pending = pendingLogin;
        if (pending == null) {
            return false;
        }
        pendingLogin = null;
        listener.loginFailed();
        pending.completeExceptionally(new SqlException(error));
        return true;
    }

    // Closing.

    /** Hands the channel over to the thread that sends the binlog. */
    public void beginDump() {
        phase = Phase.DUMPING;
    }

    /** Records a {@code KILL}. The connection closes when the current command ends. */
    public void markKilled() {
        killed = true;
    }

    /** Closes the connection after the response to the current command has been sent. */
    public void closeAfterCommand() {
        if (!isClosed()) {
            state = State.CLOSING;
        }
    }

    public void refuseAndClose(ErrPacket error) {
        refuseAndClose(error, (commands.lastSequence() + 1) & 0xff);
    }

    public void refuseAndClose(ErrPacket error, int sequenceId) {
        if (isDumping()) {
            channel.close(); // An error packet could end up in the middle of a binlog event.
            return;
        }
        if (failLogin(error)) {
            return;
        }
        boolean inPreamble = muted;
        muted = false;
        if (inPreamble && ProxyErrors.isConnectionLost(error)) { // The peer's command has not run.
            write(ProxyErrors.preambleFailed(error), 1);
        } else if (peer || !ProxyErrors.isConnectionLost(error)) {
            write(error, sequenceId);
        }
        close();
    }

    /** Sends the remaining output and then closes the connection. */
    public void close() {
        commands.close();
        channel.config().setAutoRead(false);
        writer.close();
        markClosed();
    }

    /** Ends the session without sending anything more. Idempotent. */
    public void markClosed() {
        if (!isClosed()) {
            state = State.CLOSED;
            listener.closed();
        }
    }

    /** Releases the buffers of both directions. */
    public void discard() {
        commands.close();
        writer.discard();
    }
}
