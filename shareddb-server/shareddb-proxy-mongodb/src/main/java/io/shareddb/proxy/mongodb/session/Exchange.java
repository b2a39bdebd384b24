package io.shareddb.proxy.mongodb.session;

import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.proxy.core.SwitchoverHold;
import io.shareddb.proxy.mongodb.command.Command;
import io.shareddb.proxy.mongodb.command.ProxyError;
import io.shareddb.proxy.mongodb.command.ReplyStatus;
import io.shareddb.proxy.mongodb.command.SettingsCommand;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The progress of one request and its reply, across all attempts. Event loop only. */
final class Exchange {
    private static final int CHUNK_BYTES = 32 << 10;

    /** Limits the number of primaries that a command can crash. */
    private static final int MAX_LOST_CONNECTIONS = 3;

    enum Phase {
        WAITING,
        SENDING,
        EXECUTING,
        /** The engine has permitted a change of settings, which this node now stores. */
        STORING,
        /** The client has received the beginning of a large reply. */
        RELAYING,
        DONE,
        /** The client's connection must end. */
        BROKEN
    }

    private final Command command;
    private final long receivedNanos;
    private final SwitchoverHold hold = new SwitchoverHold();
    private @Nullable Message request;
    private @Nullable SettingsCommand settings; // Set while the engine gets its probe instead of the request.
    private @Nullable Message reply;
    private ReplyStatus status = ReplyStatus.OK;
    private Phase phase = Phase.WAITING;
    private int remainingBytes;
    private long waitingSinceNanos;
    private long sentNanos;
    private int lostConnections;
    private boolean possiblyExecuted;

    Exchange(Command command, Message request) {
        this.command = command;
        this.request = request;
        this.receivedNanos = System.nanoTime();
        this.waitingSinceNanos = receivedNanos;
    }

    Command command() {
        return command;
    }

    Phase phase() {
        return phase;
    }

    SwitchoverHold hold() {
        return hold;
    }

    long receivedNanos() {
        return receivedNanos;
    }

    Message request() {
        return Objects.requireNonNull(request);
    }

    /** Returns the reply of a finished exchange; null if it was relayed, or if the client expects none. */
    @Nullable
    Message reply() {
        return command.envelope().expectsReply() ? reply : null;
    }

    boolean succeeded() {
        return status == ReplyStatus.OK;
    }

    /** Returns whether an earlier attempt has an unknown outcome. */
    boolean possiblyExecuted() {
        return possiblyExecuted;
    }

    boolean hasWaited(Duration limit) {
        return System.nanoTime() - waitingSinceNanos >= limit.toNanos();
    }

    void startSending() {
        startSending(null);
    }

    /** Starts an attempt that sends the probe of {@code change}, if there is one, instead of the request. */
    void startSending(@Nullable SettingsCommand change) {
        settings = change;
        phase = Phase.SENDING;
        sentNanos = System.nanoTime();
        remainingBytes = outgoing().length();
    }

    private Message outgoing() {
        return settings == null ? request() : settings.probe();
    }

    /** Returns the change of settings that this attempt has probed. */
    @Nullable
    SettingsCommand settings() {
        return settings;
    }

    void startStoring() {
        phase = Phase.STORING;
    }

    /** Sends the request and relays a large reply, as far as the links allow. Returns a small reply. */
    Optional<Message> transfer(Link backend, Link client) {
        if (phase == Phase.SENDING) {
            send(backend);
        }
        if (phase == Phase.EXECUTING && backend.hasHeader()) {
            Message small = backend.pollReply();
            if (small != null) {
                return Optional.of(small);
            } else if (backend.nextLength(Message.MAX_BYTES) > Link.SMALL_MESSAGE_BYTES) {
                phase = Phase.RELAYING;
                remainingBytes = backend.nextLength(Message.MAX_BYTES);
            }
        }
        if (phase == Phase.RELAYING) {
            relay(backend, client);
        }
        return Optional.empty();
    }

    /** Writes as much of the request as {@code backend} accepts. */
    private void send(Link backend) {
        while (remainingBytes > 0 && backend.hasRoom()) {
            int count = Math.min(remainingBytes, CHUNK_BYTES);
            backend.output().writeBytes(outgoing().bytes(), outgoing().length() - remainingBytes, count);
            remainingBytes -= count;
        }
        if (remainingBytes == 0) {
            phase = command.envelope().expectsReply() ? Phase.EXECUTING : Phase.DONE;
        }
    }

    /** Frees a request that has been sent. Only the driver can retry it afterwards. */
    void discardRequest() {
        request = null;
    }

    /** Passes on the part of the reply that has arrived, unless the client is not reading. */
    private void relay(Link backend, Link client) {
        if (client.hasRoom() && backend.input().isReadable()) {
            int count = Math.min(remainingBytes, backend.input().readableBytes());
            client.output().writeBytes(backend.input(), count);
            remainingBytes -= count;
            phase = remainingBytes == 0 ? Phase.DONE : phase;
        }
    }

    void countLostConnection() {
        lostConnections++;
    }

    /** Ends the current attempt, which an engine has received if {@code delivered}. Returns whether a retry is safe. */
    boolean endAttempt(boolean delivered) {
        if (delivered) {
            // The first loss restarts the wait. Later attempts only suspend it, so repeated refusals cannot last
            // forever.
            long now = System.nanoTime();
            waitingSinceNanos = possiblyExecuted ? waitingSinceNanos + (now - sentNanos) : now;
            possiblyExecuted = true;
        }
        phase = Phase.WAITING;
        return request != null && lostConnections < MAX_LOST_CONNECTIONS && (!delivered || command.isRepeatable());
    }

    /** Prepares an attempt on another engine, and returns whether one is possible. Aborts a partial reply. */
    boolean restart() {
        phase = phase == Phase.RELAYING ? Phase.BROKEN : Phase.WAITING;
        return request != null && phase == Phase.WAITING;
    }

    void complete(Message result, ReplyStatus resultStatus) {
        reply = result;
        status = resultStatus;
        phase = Phase.DONE;
    }

    /** Ends the client's connection after {@code error}. */
    void abort(ProxyError error) {
        reply = error.replyTo(command.envelope());
        abort();
    }

    void abort() {
        phase = Phase.BROKEN;
    }
}
