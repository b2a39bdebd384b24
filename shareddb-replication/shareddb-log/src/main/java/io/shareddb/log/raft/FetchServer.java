package io.shareddb.log.raft;

import io.netty.buffer.ByteBuf;
import io.shareddb.log.LogCorruptException;
import io.shareddb.log.NodeId;
import io.shareddb.log.raft.internal.PublishedLogState;
import io.shareddb.log.segment.LogRecord;
import io.shareddb.log.segment.SegmentLog;
import io.shareddb.log.segment.SegmentReader;
import io.shareddb.log.transport.LogTransport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Serves committed entries from this node's segment files to other nodes. Files are read on a background thread; all
 * other work runs on the log thread.
 */
final class FetchServer {
    private final SegmentLog segments;
    private final PublishedLogState publishedState;
    private final LogTransport transport;
    private final MessageCodec codec;
    private final Executor background;
    private final Consumer<LogCorruptException> onDamage;
    private final Consumer<Throwable> onFailure;

    /** The nodes for which a read is in progress. Each node may have one at a time. */
    private final Set<NodeId> activePeers = new HashSet<>();

    FetchServer(
            SegmentLog segments,
            PublishedLogState publishedState,
            LogTransport transport,
            MessageCodec codec,
            Executor background,
            Consumer<LogCorruptException> onDamage,
            Consumer<Throwable> onFailure) {
        this.segments = segments;
        this.publishedState = publishedState;
        this.transport = transport;
        this.codec = codec;
        this.background = background;
        this.onDamage = onDamage;
        this.onFailure = onFailure;
    }

    void serve(NodeId from, InboundMessage.FetchRequest fetch) {
        if (!activePeers.add(from)) {
            return;
        }
        try {
            background.execute(() -> read(from, fetch));
        } catch (RejectedExecutionException e) {
            activePeers.remove(from); // The log is closing.
        }
    }

    private void read(NodeId from, InboundMessage.FetchRequest fetch) {
        List<LogRecord> entries = new ArrayList<>();
        try {
            long last = Math.min(fetch.toIndex(), Math.min(publishedState.commitIndex(), segments.writtenIndex()));
            SegmentReader reader = segments.reader(fetch.fromIndex());
            for (long bytes = 0; reader.nextIndex() <= last && bytes < MessageCodec.BATCH_BYTES; ) {
                LogRecord entry = reader.next();
                if (entry == null) {
                    break;
                }
                entries.add(entry);
                bytes += entry.payload().remaining();
            }
        } catch (IllegalStateException e) {
            entries.clear(); // Retention has deleted the entries.
        } catch (LogCorruptException e) {
            onDamage.accept(e); // The entries read so far are valid, and other nodes may have the rest.
        } catch (IOException | RuntimeException e) {
            transport.thread().tryExecute(() -> onFailure.accept(e));
            return;
        }
        transport.thread().tryExecute(() -> respond(from, fetch, entries));
    }

    private void respond(NodeId to, InboundMessage.FetchRequest fetch, List<LogRecord> entries) {
        activePeers.remove(to);
        ByteBuf frame = transport.allocateFrame(64);
        codec.writeFetchResponse(frame, fetch.requestId(), segments.firstIndex(), fetch.fromIndex(), entries);
        transport.send(to, frame);
        transport.flush();
    }
}
