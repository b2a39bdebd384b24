package io.shareddb.proxy.mysql.state;

import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.continuity.SessionValues;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.backend.InternalQuery.Result;
import io.shareddb.proxy.mysql.wire.HandoverPacket;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The values that only an engine knows, such as computed settings. A query directly after the client's statement would
 * replace its warnings and counts, so the proxy reads the values later. Event loop only.
 *
 * <p>The leader defers the same reads for a forwarded session, runs them before a switchover, and hands the results
 * to the client's node in a {@link HandoverPacket}. The name of each entry is its expression.
 */
public final class DeferredReads {
    private static final int MAX_READS = 32;
    private static final int MAX_ENTRY_BYTES = HandoverPacket.MAX_VALUES_BYTES / MAX_READS;

    private final Map<String, Read> pending = new LinkedHashMap<>();
    private final Map<String, SessionValues.Entry> results = new HashMap<>();

    /** The kinds of entry in a handover. */
    private enum Kind {
        TEXT,
        NUMBER,
        /** The read has failed, and the value is the error number. */
        ERROR
    }

    private record Read(Backend backend, Supplier<CompletionStage<Result>> query, Consumer<Result> receiver) {}

    /** Defers a read. {@code receiver} gets a lost result if the backend ends without a handover. */
    public void add(Backend backend, String expression, Consumer<Result> receiver) {
        add(backend, expression, () -> InternalQuery.run(backend, "SELECT " + expression + " LIMIT 1"), receiver);
    }

    /** Defers a read with its own query. The handover has {@code key} in place of an expression. */
    void add(Backend backend, String key, Supplier<CompletionStage<Result>> query, Consumer<Result> receiver) {
        pending.put(key, new Read(backend, query, receiver));
        invalidate(key);
    }

    void invalidate(String expression) {
        results.remove(expression);
    }

    public boolean isEmpty() {
        return pending.isEmpty();
    }

    public boolean isFull() {
        return pending.size() >= MAX_READS;
    }

    public boolean needs(@Nullable Backend backend) {
        return !isEmpty() && pending.values().stream().anyMatch(read -> read.backend() == backend);
    }

    /**
     * Runs all reads on their backends, which must not be busy. A read is repeated if a {@code KILL QUERY} has
     * interrupted it, because that was meant for the client's statement. The result completes on the event loop.
     */
    public CompletionStage<Void> readAll() {
        if (isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        Map.Entry<String, Read> next = pending.entrySet().iterator().next();
        String expression = next.getKey();
        Read read = next.getValue();
        CompletionStage<Result> query =
                read.backend().isOpen() ? read.query().get() : CompletableFuture.completedFuture(Result.LOST);
        return query.thenCompose(result -> {
            if (result.isLost()) {
                onLost(read.backend());
            } else if (!result.isInterrupted() && pending.remove(expression, read)) {
                keep(expression, result);
                read.receiver().accept(result);
            }
            return readAll();
        });
    }

    private void keep(String expression, Result result) {
        SessionValues.Entry entry = entryOf(expression, result);
        if (results.size() >= MAX_READS) {
            results.clear();
        }
        if (entry.encodedBytes() <= MAX_ENTRY_BYTES) {
            results.put(expression, entry);
        }
    }

    private static SessionValues.Entry entryOf(String expression, Result result) {
        if (result.error().isPresent()) {
            int number = result.error().get().number();
            return new SessionValues.Entry(Kind.ERROR.name(), expression, Integer.toString(number));
        }
        Kind kind = result.numeric() ? Kind.NUMBER : Kind.TEXT;
        return new SessionValues.Entry(kind.name(), expression, result.value().orElse(null));
    }

    private static Result resultOf(SessionValues.Entry entry) {
        Kind kind = Kind.valueOf(entry.kind());
        Optional<String> value = Optional.ofNullable(entry.value());
        if (kind == Kind.ERROR) {
            return Result.of(new ErrPacket(Integer.parseInt(value.orElseThrow()), null, ""));
        }
        return new Result(Optional.empty(), value, kind == Kind.NUMBER, 0, ServerStatus.AUTOCOMMIT);
    }

    /** Returns the results that are still current. */
    public SessionValues handover() {
        return new SessionValues(List.copyOf(results.values()));
    }

    /** Completes the reads of a lost backend from its handover. */
    public void onLost(Backend backend) {
        Map<String, Result> known = new HashMap<>();
        backend.handover().entries().forEach(entry -> known.put(entry.name(), resultOf(entry)));
        new LinkedHashMap<>(pending).forEach((expression, read) -> {
            if (read.backend() == backend && pending.remove(expression, read)) {
                read.receiver().accept(known.getOrDefault(expression, Result.LOST));
            }
        });
    }
}
