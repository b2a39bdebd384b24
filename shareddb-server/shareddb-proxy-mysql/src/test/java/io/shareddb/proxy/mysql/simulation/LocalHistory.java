package io.shareddb.proxy.mysql.simulation;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.log.history.Fragment;
import io.shareddb.log.history.HistoryFixture;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.proxy.mysql.simulation.SimulatedLog.Transaction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The part of the log that one node has learned. A real {@link LogHistory} holds it for the search of markers. */
final class LocalHistory implements AutoCloseable {
    /** The fixed part of a query event, and the terminator of its empty database name. */
    private static final int QUERY_PREFIX_BYTES = 14;

    private final HistoryFixture fixture;
    private final List<Transaction> transactions = new ArrayList<>();
    private final Map<String, CompletableFuture<Boolean>> commitWaiters = new LinkedHashMap<>();
    private long epoch;
    private long batches; // In the current epoch.

    LocalHistory(Path directory) {
        fixture = new HistoryFixture(directory);
    }

    void openEpoch(long number) {
        epoch = number;
        batches = 0;
        fixture.openEpoch(number, transactions.isEmpty() ? "" : "seq-" + transactions.size());
        List<CompletableFuture<Boolean>> aborted = List.copyOf(commitWaiters.values());
        commitWaiters.clear();
        aborted.forEach(waiter -> waiter.complete(false));
    }

    void append(Transaction transaction) {
        transactions.add(transaction);
        ByteBuf events = Unpooled.buffer();
        if (!transaction.savepoint().isEmpty()) {
            ByteBuf query = Unpooled.buffer().writeZero(QUERY_PREFIX_BYTES);
            query.writeCharSequence(transaction.savepoint(), StandardCharsets.US_ASCII);
            events.writeBytes(event(EventType.QUERY, query));
        }
        events.writeBytes(event(EventType.XID, Unpooled.buffer().writeLong(0)));
        fixture.appendBatch(
                epoch, ++batches, new Fragment(true, true, "seq-" + transactions.size(), 0, events.nioBuffer()));
        CompletableFuture<Boolean> waiter = commitWaiters.remove(transaction.gtid());
        if (waiter != null) {
            waiter.complete(true);
        }
    }

    private static ByteBuf event(int type, ByteBuf body) {
        ByteBuf event = Unpooled.buffer();
        new EventHeader(0, type, 1, EventHeader.BYTES + 4L + body.readableBytes(), 0, 0).write(event);
        Checksum.CRC32.recompute(event.writeBytes(body).writeInt(0));
        return event;
    }

    LogHistory log() {
        return fixture.history;
    }

    long epoch() {
        return epoch;
    }

    int seq() {
        return transactions.size();
    }

    EnginePosition position(MySqlFlavor flavor) {
        return flavor.parsePosition(
                transactions.isEmpty() ? "" : transactions.get(seq() - 1).gtid());
    }

    boolean contains(TransactionId id) {
        return transactions.stream().anyMatch(transaction -> transaction.gtid().equals(id.text()));
    }

    /** Completes with true when the transaction arrives, and with false if the epoch ends first. */
    CompletionStage<Boolean> whenCommitted(TransactionId id) {
        return commitWaiters.computeIfAbsent(id.text(), gtid -> new CompletableFuture<>());
    }

    @Override
    public void close() {
        fixture.history.close();
    }
}
