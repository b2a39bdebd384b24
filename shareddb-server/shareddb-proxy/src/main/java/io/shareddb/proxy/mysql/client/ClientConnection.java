package io.shareddb.proxy.mysql.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.relay.ClientWriter;
import io.shareddb.protocol.relay.CommandStream;
import io.shareddb.protocol.wire.Payload;
import io.shareddb.protocol.wire.PayloadEncoder;
import io.shareddb.protocol.wire.SequenceCounter;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The channel to one client: reads its commands, writes responses, and closes. Event loop only. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, which ends the session
public final class ClientConnection {
    private static final Logger log = LoggerFactory.getLogger(ClientConnection.class);

    /** Receives the events that begin or end the work for a client. */
    public interface Listener {
        /** The current command is answered, and the connection stays open. */
        void commandAnswered();

        /** The pending login is about to fail. */
        void loginFailed();

        /** A command that waited for memory may continue. */
        void memoryGranted();

        /** The connection is closed. Called once. */
        void closed();
    }

    private final Channel channel;
    private final ClientWriter writer;
    private final CommandStream commands;
    private final Listener listener;

    private @Nullable CompletableFuture<OkPacket> pendingLogin;
    private long lastActivityNanos = System.nanoTime();
    private volatile boolean peer;
    private boolean killed;
    private boolean dumping; // another thread writes the binlog to the client
    private boolean ending;
    private boolean withholds;
    private boolean closed;
    private boolean answered; // the last command is answered, and the next one has not begun

    public ClientConnection(Channel channel, CommandStream commands, Listener listener) {
        this.channel = channel;
        this.writer = new ClientWriter(channel);
        this.commands = commands;
        this.listener = listener;
    }

    public Channel channel() {
        return channel;
    }

    public CommandStream commands() {
        return commands;
    }

    /** Tells whether the client is another node's proxy. Any thread. */
    public boolean isPeer() {
        return peer;
    }

    public void peer(boolean value) {
        peer = value;
    }

    public boolean isClosed() {
        return closed;
    }

    /** The client reads the binlog. */
    public boolean isDumping() {
        return dumping;
    }

    public boolean isKilled() {
        return killed;
    }

    /** Tells whether a command has begun and the next one cannot begin yet. */
    public boolean isBusy() {
        return answered || dumping || commands.isBusy();
    }

    /** Restarts the idle time. */
    public void active() {
        lastActivityNanos = System.nanoTime();
    }

    public long lastActivityNanos() {
        return lastActivityNanos;
    }

    // Reading.

    /** Takes bytes from the client; {@code bytes} is owned by this method. */
    public void read(ByteBuf bytes) {
        active();
        commands.feed(bytes);
        if (commands.isFull()) {
            channel.config().setAutoRead(false);
        }
    }

    /** Allows {@link #nextCommand} to begin another command. */
    public void expectCommand() {
        answered = true;
    }

    /** Begins the next command if the last one is answered and the client reads its responses. */
    public void nextCommand() {
        if (answered && !closed && channel.isWritable()) {
            answered = false;
            commands.next();
            updateReading();
        }
    }

    /** Reads from the client unless enough waits already. While a long command passes, the backend sets the pace. */
    public void updateReading() {
        if (commands.isFull()) {
            channel.config().setAutoRead(false);
        } else if (!closed && !commands.passing() && !channel.config().isAutoRead()) {
            channel.config().setAutoRead(true);
        }
    }

    /** Continues with a command that waited for memory. Any thread. */
    public void resumeLater() {
        try {
            channel.eventLoop().execute(() -> {
                active();
                commands.resume();
                listener.memoryGranted();
                updateReading();
                flush();
            });
        } catch (RejectedExecutionException e) {
            log.debug("the client at {} gets no memory, because the proxy stops", channel.remoteAddress());
        }
    }

    // Writing.

    /** Queues packets of an engine's response; {@code packets} is owned by this method. */
    public void relay(ByteBuf packets) {
        writer.write(packets);
    }

    public void write(Payload payload, int number) {
        SequenceCounter sequence = new SequenceCounter();
        sequence.set(number);
        writer.write(PayloadEncoder.frame(channel.alloc(), payload, sequence));
    }

    public void flush() {
        if (!withholds) {
            writer.flush();
        }
    }

    /** Delays the end of a response until the session state has been read back. */
    public void withhold() {
        withholds = true;
    }

    public boolean isWithholding() {
        return withholds;
    }

    /** Sends what {@link #withhold} delayed, and ends the command. */
    public void finishWithheld() {
        if (withholds) {
            withholds = false;
            flush();
        }
        finish();
    }

    /** Answers the command at hand with {@code payload}. */
    public void reply(Payload payload) {
        write(payload, (commands.lastSequence() + 1) & 0xff);
        writer.flush();
        finish();
    }

    /** Answers the command at hand with {@code payloads}, in order. */
    public void reply(List<Payload> payloads) {
        int number = commands.lastSequence() + 1;
        for (Payload payload : payloads) {
            write(payload, number++ & 0xff);
        }
        writer.flush();
        finish();
    }

    /** Ends the current command, whose response is complete. */
    public void finish() {
        if (closed) {
            return;
        }
        if (killed || ending) {
            close();
        } else {
            listener.commandAnswered();
        }
    }

    // A login or change of user that waits for its backend.

    /** Returns the result of a login that {@link #completeLogin} or {@link #failLogin} ends. */
    public CompletionStage<OkPacket> beginLogin() {
        CompletableFuture<OkPacket> result = new CompletableFuture<>();
        pendingLogin = result;
        return result;
    }

    public boolean isLoggingIn() {
        return pendingLogin != null;
    }

    public void completeLogin(OkPacket ok) {
        CompletableFuture<OkPacket> waiting = Objects.requireNonNull(pendingLogin);
        pendingLogin = null;
        waiting.complete(ok);
    }

    /** Fails the pending login. Returns false if there is none. */
    public boolean failLogin(ErrPacket error) {
        CompletableFuture<OkPacket> waiting = pendingLogin;
        if (waiting == null) {
            return false;
        }
        pendingLogin = null;
        listener.loginFailed();
        waiting.completeExceptionally(new SqlException(error));
        return true;
    }

    // Closing.

    /** Gives the channel to the thread that sends the binlog. */
    public void beginDump() {
        dumping = true;
    }

    /** Notes a {@code KILL}. The connection closes when the current command ends. */
    public void markKilled() {
        killed = true;
    }

    /** The command at hand is the last one: its answer is passed on, then the client is hung up on. */
    public void endAfterCommand() {
        ending = true;
    }

    public void refuseAndClose(ErrPacket error) {
        refuseAndClose(error, (commands.lastSequence() + 1) & 0xff);
    }

    public void refuseAndClose(ErrPacket error, int number) {
        if (dumping) {
            channel.close(); // an error might land in the middle of an event
            return;
        }
        if (failLogin(error)) {
            return;
        }
        if (peer || !ProxyErrors.isConnectionLost(error)) {
            write(error, number);
        }
        close();
    }

    /** Sends what is left for the client, then hangs up. */
    public void close() {
        commands.close();
        channel.config().setAutoRead(false);
        writer.close();
        closed();
    }

    /** Ends the session without sending anything more. Idempotent. */
    public void closed() {
        if (!closed) {
            closed = true;
            listener.closed();
        }
    }

    /** Releases the buffers of both directions. */
    public void discard() {
        commands.close();
        writer.discard();
    }
}
