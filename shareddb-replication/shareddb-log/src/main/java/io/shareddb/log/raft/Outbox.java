package io.shareddb.log.raft;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.RaftMessage;
import io.microraft.transport.Transport;
import io.netty.buffer.ByteBuf;
import io.shareddb.log.segment.SegmentLog;
import io.shareddb.log.transport.LogTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the messages that MicroRaft sends during a batch, and encodes them when the batch is complete. Log thread
 * only.
 *
 * <p>The delay lets one request carry the entire batch; see {@link Replicator}.
 */
final class Outbox implements Transport {
    private record Outgoing(RaftEndpoint target, RaftMessage message) {}

    private static final int INITIAL_FRAME_BYTES = 64;

    private final LogTransport transport;
    private final MessageCodec codec;
    private final SegmentLog segments;
    private final Predicate<RaftMessage> dropFilter;
    private final Consumer<Throwable> onFailure;
    private final List<Outgoing> buffered = new ArrayList<>();
    private @Nullable Replicator replicator;
    private boolean stopped;

    /**
     * Creates an empty outbox.
     *
     * @param dropFilter matches the messages to discard; MicroRaft resends them as if they had been lost
     */
    Outbox(
            LogTransport transport,
            MessageCodec codec,
            SegmentLog segments,
            Predicate<RaftMessage> dropFilter,
            Consumer<Throwable> onFailure) {
        this.transport = transport;
        this.codec = codec;
        this.segments = segments;
        this.dropFilter = dropFilter;
        this.onFailure = onFailure;
    }

    void setReplicator(Replicator created) {
        replicator = created;
    }

    /** Stops sending permanently, and discards the buffered messages. */
    void stop() {
        stopped = true;
        buffered.clear();
    }

    @Override
    public void send(RaftEndpoint target, RaftMessage message) {
        if (stopped || dropFilter.test(message)) {
            return;
        }
        buffered.add(new Outgoing(target, message));
    }

    @Override
    public boolean isReachable(RaftEndpoint endpoint) {
        return true;
    }

    /** Encodes and sends all buffered messages. */
    void flush() {
        if (buffered.isEmpty()) {
            return;
        }
        for (int i = 0; i < buffered.size() && !stopped; i++) {
            Outgoing outgoing = buffered.get(i);
            RaftMessage message = Objects.requireNonNull(replicator).prepare(outgoing.target(), outgoing.message());
            if (message == null) {
                continue;
            }
            ByteBuf frame = transport.allocateFrame(INITIAL_FRAME_BYTES);
            try {
                codec.write(frame, message, segments.lastIndex());
            } catch (RuntimeException | OutOfMemoryError e) {
                frame.release(); // An entry is unreadable, or the process is out of memory and must restart.
                onFailure.accept(e);
                return;
            }
            transport.send(Endpoint.id(outgoing.target()), frame);
        }
        buffered.clear();
        transport.flush();
    }
}
