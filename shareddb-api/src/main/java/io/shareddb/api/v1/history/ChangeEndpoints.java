package io.shareddb.api.v1.history;

import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.history.changes.ChangeDecoder;
import io.shareddb.engine.history.changes.ChangeStream;
import io.shareddb.engine.history.changes.HistoryTail;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.history.TransactionRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Serves the change stream at {@code GET /v1/changes}. Each reader has a thread that reads the log at the reader's
 * pace, so nothing is queued and a slow reader never delays a commit. Thread-safe.
 */
public final class ChangeEndpoints implements EndpointGroup {
    private static final String EVENT_STREAM = "text/event-stream";
    private static final String NDJSON = "application/x-ndjson";

    /** Limits readers to a quarter of the server's threads. */
    private static final int MAX_READERS = 8;

    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(1);
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(2);

    private final Supplier<Optional<LogHistory>> history;
    private final Supplier<Optional<ChangeDecoder>> decoder;
    private final BooleanSupplier isolated;

    private final Semaphore readerPermits = new Semaphore(MAX_READERS);

    /** The transactions {@code from} to {@code to}, both inclusive. */
    private record Selection(LogHistory log, long from, long to, ChangeStream changes) {}

    /**
     * Creates the endpoint for this node's log.
     *
     * @param history supplies the log; empty until the node has joined a cluster
     * @param decoder supplies the decoder of the log; empty until the node has joined a cluster
     * @param isolated returns whether the node has had no leader for so long that readers should use another node
     */
    public ChangeEndpoints(
            Supplier<Optional<LogHistory>> history,
            Supplier<Optional<ChangeDecoder>> decoder,
            BooleanSupplier isolated) {
        this.history = history;
        this.decoder = decoder;
        this.isolated = isolated;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.get("/v1/changes", Scope.OPERATE, this::changes));
    }

    private Response changes(Request request) throws InterruptedException {
        boolean serverSentEvents = request.accept().contains(EVENT_STREAM);
        Selection selection =
                select(request, request.query("follow").isPresent() ? request.flag("follow") : serverSentEvents);
        return new Response.Streamed(
                serverSentEvents ? EVENT_STREAM : NDJSON, Map.of("X-Accel-Buffering", "no"), out -> {
                    if (!readerPermits.tryAcquire()) {
                        throw new ProblemException(Problem.busy(
                                MAX_READERS + " clients are already reading the change stream from this node"));
                    }
                    try {
                        stream(selection, new ChangeWriter(out, serverSentEvents));
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                        throw new IOException("interrupted", e);
                    } finally {
                        readerPermits.release();
                    }
                });
    }

    private Selection select(Request request, boolean follow) throws InterruptedException {
        ChangeStream changes = openStream(request);
        LogHistory log = history.get().filter(any -> !isolated.getAsBoolean()).orElseThrow(ChangeEndpoints::noLeader);
        long from = seqParameter(request, Request.LAST_EVENT_ID, 0)
                .map(last -> last + 1)
                .or(() -> seqParameter(request, "from", 1))
                .orElse(log.committed().seq() + 1);
        long to = seqParameter(request, "to", from - 1).orElse(Long.MAX_VALUE);
        if (from < log.firstSeq()) {
            throw new ProblemException(new Problem(
                    410,
                    "history-dropped",
                    "Transaction " + from + " is no longer retained",
                    "the transaction history of this node starts at " + log.firstSeq(),
                    "Try another node, or start from a new copy of the data."));
        }
        if (!HistoryTail.await(log, from - 1, CATCH_UP_TIMEOUT)) {
            throw new ProblemException(new Problem(
                    409,
                    "ahead-of-history",
                    "This node does not have transaction " + (from - 1) + " yet",
                    "the transaction history of this node ends at "
                            + log.committed().seq(),
                    "Retry, or try another node."));
        }
        return new Selection(
                log, from, follow ? to : Math.min(to, log.committed().seq()), changes);
    }

    private static ProblemException noLeader() {
        return new ProblemException(Problem.unavailable("this node has no leader; try another node"));
    }

    private ChangeStream openStream(Request request) {
        try {
            return decoder.get()
                    .orElseThrow(ChangeEndpoints::noLeader)
                    .openStream(request.query("tables").orElse(""));
        } catch (IllegalArgumentException e) {
            throw new ProblemException(Problem.badRequest(String.valueOf(e.getMessage())));
        }
    }

    private static Optional<Long> seqParameter(Request request, String name, long min) {
        return request.query(name).map(text -> {
            if (!text.matches("\\d{1,18}") || Long.parseLong(text) < min) {
                throw new ProblemException(
                        Problem.badRequest(name + ": " + text + " (expected: a sequence number from " + min + " on)"));
            }
            return Long.parseLong(text);
        });
    }

    private void stream(Selection selection, ChangeWriter writer) throws IOException, InterruptedException {
        long seq = selection.from() - 1;
        try (HistoryTail tail = new HistoryTail(selection.log(), selection.from())) {
            writer.writeProgress("position", seq);
            long lastHeartbeatNanos = System.nanoTime();
            while (seq < selection.to()) {
                TransactionRecord next = tail.next(writer::flush);
                if (next != null) {
                    writer.begin(next);
                    writer.commit(selection.changes().decode(next, writer));
                    seq = next.seq();
                } else if (isolated.getAsBoolean()) {
                    throw new IOException("this node has no leader");
                }
                if (System.nanoTime() - lastHeartbeatNanos >= HEARTBEAT_INTERVAL.toNanos()) {
                    writer.writeProgress("position", seq);
                    lastHeartbeatNanos = System.nanoTime();
                }
            }
        }
        writer.writeProgress("end", seq);
    }
}
