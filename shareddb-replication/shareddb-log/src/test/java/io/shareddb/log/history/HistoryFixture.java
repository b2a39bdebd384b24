package io.shareddb.log.history;

import io.shareddb.log.InMemoryReplicatedLog;
import io.shareddb.log.LeadershipListener;
import io.shareddb.log.NodeId;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.FakeCodec;
import io.shareddb.log.position.TransactionId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A history on top of an in-memory log. Everything runs on the test's thread. */
public final class HistoryFixture {
    static final FakeCodec CODEC = new FakeCodec();

    final InMemoryReplicatedLog log;
    public final LogHistory history;
    final List<String> events = new ArrayList<>();

    public HistoryFixture(Path directory) {
        this(directory, new InMemoryReplicatedLog(Runnable::run));
    }

    HistoryFixture(Path directory, InMemoryReplicatedLog log) {
        this.log = log;
        this.history = new LogHistory(directory, List.of(CODEC), log, new RecordingListener());
        log.start(history);
    }

    /** Simulates a crash and a restart, which keep the files and the log but lose the in-memory state. */
    HistoryFixture restarted(Path directory) {
        return new HistoryFixture(directory, log.restarted());
    }

    static TransactionId transactionId(String text) {
        return CODEC.parseTransactionId(text);
    }

    static EnginePosition position(String text) {
        return CODEC.parsePosition(text);
    }

    static ByteBuffer bytes(String text) {
        return StandardCharsets.UTF_8.encode(text);
    }

    static EpochHeader header(long epoch, long generation, String base) {
        return new EpochHeader(
                epoch, generation, 1000 + epoch, CODEC.name(), "n1", "11.4", base, bytes("format" + epoch));
    }

    public void openEpoch(long epoch, String base) {
        openEpoch(epoch, 1, base);
    }

    public void openEpoch(long epoch, long generation, String base) {
        log.receive(epoch, header(epoch, generation, base).encode());
    }

    static Fragment singleFragment(String transactionId) {
        return new Fragment(true, true, transactionId, 5000, bytes("events of " + transactionId));
    }

    static Fragment firstFragment(String transactionId, String events) {
        return new Fragment(true, false, transactionId, 5000, bytes(events));
    }

    static Fragment middleFragment(String events) {
        return new Fragment(false, false, "", 0, bytes(events));
    }

    static Fragment lastFragment(String events) {
        return new Fragment(false, true, "", 0, bytes(events));
    }

    public void appendBatch(long epoch, long number, Fragment... fragments) {
        appendBatch(epoch, 1, number, fragments);
    }

    void appendBatch(long epoch, long generation, long number, Fragment... fragments) {
        log.receive(epoch, new Batch(epoch, generation, number, List.of(fragments)).encode());
    }

    /** Returns the transactions from {@code seq} onwards, each formatted as {@code seq:transactionId=events}. */
    List<String> readHistory(long seq) throws InterruptedException {
        List<String> transactions = new ArrayList<>();
        try (TransactionCursor cursor = history.read(seq)) {
            TransactionRecord next = cursor.next(Duration.ZERO);
            while (next != null) {
                transactions.add(next.seq() + ":" + next.transactionId().text() + "=" + text(next));
                next = cursor.next(Duration.ZERO);
            }
        }
        return transactions;
    }

    static String text(TransactionRecord transaction) {
        StringBuilder text = new StringBuilder();
        transaction.events().forEachRemaining(buffer -> text.append(StandardCharsets.UTF_8.decode(buffer)));
        return text.toString();
    }

    private final class RecordingListener implements LeadershipListener {
        @Override
        public void onLeader(long term) {
            events.add("leader " + term);
        }

        @Override
        public void onNotLeader(long term) {
            events.add("not leader " + term);
        }

        @Override
        public void onLeaderChanged(Optional<NodeId> leader, long term) {}

        @Override
        public void onReseedRequired(long firstAvailable) {
            events.add("reseed " + firstAvailable);
        }

        @Override
        public void onFatal(Throwable cause) {
            events.add("fatal " + cause.getMessage());
        }
    }
}
