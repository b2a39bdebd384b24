package io.shareddb.api.peer;

import io.shareddb.api.admin.Json;
import io.shareddb.cluster.peer.PeerReport;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import io.undertow.util.WorkerUtils;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.IoUtils;
import org.xnio.XnioIoThread;
import org.xnio.channels.StreamSinkChannel;

/**
 * Streams this node's report to the peers that watch it, as one line of JSON for each change. While the report does not
 * change, an empty line confirms it every second, and less often on an idle node. Confined to the server's only I/O
 * thread.
 */
final class ReportStreams {
    private static final Logger log = LoggerFactory.getLogger(ReportStreams.class);
    private static final long SAMPLE_INTERVAL_MILLIS = 500;
    private static final long CONFIRMATION_INTERVAL_MILLIS = 1_000;

    /** Once the report has not changed for this long, each sample is confirmed, and the samples are further apart. */
    private static final long IDLE_AFTER_MILLIS = 10_000;

    /** The interval on an idle node. It leaves two seconds until the peer considers this node unreachable. */
    private static final long IDLE_INTERVAL_MILLIS = 1_500;

    /**
     * An unchanged report is repeated at this interval, to update the free disk space. A difference in free space does
     * not count as a change, because other programs cause one all the time.
     */
    private static final long REPEAT_INTERVAL_MILLIS = 15_000;

    private static final byte[] CONFIRMATION = {'\n'};

    private final Supplier<PeerReport> reports;
    private final List<Watcher> watchers = new ArrayList<>();
    private @Nullable PeerReport lastSent; // Without the free space. Null if the watchers hold different reports.
    private long unchangedMillis; // The sum of the sample intervals since the last change.
    private long repeatedAtMillis; // The value of unchangedMillis when the report was last sent.

    private record Watcher(HttpServerExchange exchange, StreamSinkChannel channel) {
        /** Sends a line and returns true, or closes the stream if the peer has gone or does not read. */
        boolean send(byte[] line) {
            ByteBuffer buffer = ByteBuffer.wrap(line);
            try {
                int written;
                do {
                    written = channel.write(buffer);
                } while (written > 0 && buffer.hasRemaining());
                if (!buffer.hasRemaining() && channel.flush()) {
                    return true;
                }
            } catch (IOException e) {
                log.debug("{} no longer watches this node: {}", exchange.getSourceAddress(), e.toString());
            }
            close();
            return false;
        }

        void close() {
            IoUtils.safeClose(exchange.getConnection());
        }
    }

    /** @param reports supplies the current report; must not block */
    ReportStreams(Supplier<PeerReport> reports) {
        this.reports = reports;
    }

    /** Responds with the current report, and keeps the response open for later ones. */
    void open(HttpServerExchange exchange) {
        byte[] first = toLine(reports.get());
        exchange.getResponseHeaders().put(Headers.CONTENT_TYPE, "application/x-ndjson");
        exchange.dispatch(exchange.getIoThread(), () -> {
            Watcher watcher = new Watcher(exchange, exchange.getResponseChannel());
            if (watcher.send(first)) {
                if (watchers.isEmpty()) {
                    scheduleSample(exchange.getIoThread());
                }
                watchers.add(watcher);
                lastSent = null;
            }
        });
    }

    private void scheduleSample(XnioIoThread thread) {
        long interval = unchangedMillis < IDLE_AFTER_MILLIS ? SAMPLE_INTERVAL_MILLIS : IDLE_INTERVAL_MILLIS;
        unchangedMillis += interval;
        WorkerUtils.executeAfter(thread, () -> sample(thread), interval, TimeUnit.MILLISECONDS);
    }

    private void sample(XnioIoThread thread) {
        try {
            PeerReport report = reports.get();
            PeerReport comparable = report.withStatus(report.status().withoutFreeSpace());
            boolean changed = !comparable.equals(lastSent);
            if (changed) {
                unchangedMillis = 0;
            }
            if (changed || unchangedMillis - repeatedAtMillis >= REPEAT_INTERVAL_MILLIS) {
                lastSent = comparable;
                repeatedAtMillis = unchangedMillis;
                sendToAll(toLine(report));
            } else if (unchangedMillis > IDLE_AFTER_MILLIS || unchangedMillis % CONFIRMATION_INTERVAL_MILLIS == 0) {
                sendToAll(CONFIRMATION);
            }
        } catch (RuntimeException e) { // The peers repeat their requests, and receive the error if it persists.
            log.debug("cannot stream this node's report", e);
            watchers.forEach(Watcher::close);
            watchers.clear();
        }
        if (!watchers.isEmpty()) {
            scheduleSample(thread);
        }
    }

    private void sendToAll(byte[] line) {
        watchers.removeIf(watcher -> !watcher.send(line));
    }

    private static byte[] toLine(PeerReport report) {
        return (Json.toText(report) + "\n").getBytes(StandardCharsets.UTF_8);
    }
}
