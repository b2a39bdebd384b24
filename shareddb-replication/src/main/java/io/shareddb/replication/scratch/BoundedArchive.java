package io.shareddb.replication.scratch;

import io.shareddb.replication.archive.Committed;
import io.shareddb.replication.archive.Resolution;
import io.shareddb.replication.archive.TransactionArchive;
import io.shareddb.replication.archive.TransactionCursor;
import io.shareddb.replication.archive.TransactionRecord;
import io.shareddb.replication.gtid.EnginePosition;
import io.shareddb.replication.gtid.Gtid;
import io.shareddb.replication.log.NodeId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An archive whose readers get nothing after the transaction {@code lastSeq}. Thread-safe. */
record BoundedArchive(TransactionArchive whole, long lastSeq) implements TransactionArchive {
    @Override
    public TransactionCursor read(long fromSeq) {
        TransactionCursor cursor = whole.read(fromSeq);
        return new TransactionCursor() {
            private long nextSeq = fromSeq;

            @Override
            public @Nullable TransactionRecord next(Duration timeout) throws InterruptedException {
                if (nextSeq > lastSeq) {
                    TimeUnit.NANOSECONDS.sleep(timeout.toNanos()); // as at the end of any history
                    return null;
                }
                TransactionRecord next = cursor.next(timeout);
                nextSeq += next == null ? 0 : 1;
                return next;
            }

            @Override
            public void close() {
                cursor.close();
            }
        };
    }

    @Override
    public Committed committed() {
        return whole.committed();
    }

    @Override
    public boolean isCommitted(Gtid gtid) {
        return whole.isCommitted(gtid);
    }

    @Override
    public CompletionStage<Boolean> whenCommitted(Gtid gtid) {
        return whole.whenCommitted(gtid);
    }

    @Override
    public CompletionStage<Void> whenSeq(long seq) {
        return whole.whenSeq(seq);
    }

    @Override
    public Resolution resolve(EnginePosition position) {
        return whole.resolve(position);
    }

    @Override
    public OptionalLong seqOf(Gtid gtid) {
        return whole.seqOf(gtid);
    }

    @Override
    public EnginePosition positionAt(long seq) {
        return whole.positionAt(seq);
    }

    @Override
    public Optional<NodeId> leaderOf(long epoch) {
        return whole.leaderOf(epoch);
    }

    @Override
    public ByteBuffer formatOf(long epoch) {
        return whole.formatOf(epoch);
    }
}
