package io.shareddb.log.history;

import io.shareddb.log.LogCorruptException;
import io.shareddb.log.history.encoding.FieldReader;
import io.shareddb.log.history.encoding.FieldWriter;
import io.shareddb.log.position.PositionCodecs;
import io.shareddb.log.position.TransactionId;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Serializes the state of the transaction history between two entries, which the log stores as its snapshot.
 *
 * <pre>
 * int&lt;1&gt; layout version: 3 | {@link Checkpoint} | int&lt;1&gt; an epoch is open | if so: {@link EpochHeader}
 * int&lt;1&gt; a transaction is incomplete | if so: text id, int&lt;8&gt; timestamp, int&lt;8&gt; bytes so far
 * </pre>
 */
final class SnapshotMetadata {
    private static final int VERSION = 3;

    private SnapshotMetadata() {}

    static ByteBuffer write(TransactionSequencer sequencer) {
        FieldWriter writer = new FieldWriter(1024).int1(VERSION);
        sequencer.checkpoint().write(writer);
        EpochHeader header = sequencer.header();
        writer.int1(header == null ? 0 : 1);
        if (header != null) {
            header.write(writer);
        }
        PartialTransaction partial = sequencer.partialTransaction();
        writer.int1(partial == null ? 0 : 1);
        if (partial != null) {
            partial.write(writer);
        }
        return writer.finish();
    }

    static TransactionSequencer read(ByteBuffer metadata, PositionCodecs codecs) {
        FieldReader reader = new FieldReader(metadata);
        int version = reader.int1();
        if (version != VERSION) {
            throw new LogCorruptException("snapshot metadata of version " + version + " (expected: " + VERSION + ")");
        }
        Checkpoint checkpoint = Checkpoint.read(reader);
        @Nullable
        EpochHeader header = reader.int1() == 1 ? EpochHeader.read(reader).detachedCopy() : null;
        TransactionSequencer sequencer = new TransactionSequencer(codecs, checkpoint, header);
        if (reader.int1() == 1 && header != null) {
            TransactionId transactionId = codecs.forName(header.family()).parseTransactionId(reader.text());
            sequencer.resume(new PartialTransaction(transactionId, reader.int8(), reader.int8()));
        }
        reader.requireEnd();
        return sequencer;
    }
}
