package io.shareddb.log.archive;

import io.shareddb.log.LogCorruptException;
import io.shareddb.log.archive.encoding.FieldReader;
import io.shareddb.log.archive.encoding.FieldWriter;
import io.shareddb.log.position.Families;
import io.shareddb.log.position.Gtid;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Serializes the state of the transaction history between two entries, which the log stores as its snapshot.
 *
 * <pre>
 * int&lt;1&gt; layout version: 1 | {@link Checkpoint} | int&lt;1&gt; an epoch is open | if so: {@link EpochHeader}
 * int&lt;1&gt; a transaction is incomplete | if so: text gtid, int&lt;8&gt; timestamp, int&lt;8&gt; bytes so far
 * </pre>
 */
final class Marker {
    private static final int VERSION = 1;

    private Marker() {}

    static ByteBuffer write(History history) {
        FieldWriter writer = new FieldWriter(1024).int1(VERSION);
        history.checkpoint().write(writer);
        EpochHeader header = history.header();
        writer.int1(header == null ? 0 : 1);
        if (header != null) {
            header.write(writer);
        }
        PartialTransaction unfinished = history.unfinished();
        writer.int1(unfinished == null ? 0 : 1);
        if (unfinished != null) {
            unfinished.write(writer);
        }
        return writer.finish();
    }

    static History read(ByteBuffer marker, Families families) {
        FieldReader reader = new FieldReader(marker);
        int version = reader.int1();
        if (version != VERSION) {
            throw new LogCorruptException("marker of version " + version + " (expected: " + VERSION + ")");
        }
        Checkpoint checkpoint = Checkpoint.read(reader);
        @Nullable
        EpochHeader header = reader.int1() == 1 ? EpochHeader.read(reader).detached() : null;
        History history = new History(families, checkpoint, header);
        if (reader.int1() == 1 && header != null) {
            Gtid gtid = families.named(header.family()).gtid(reader.text());
            history.resume(new PartialTransaction(gtid, reader.int8(), reader.int8()));
        }
        reader.end();
        return history;
    }
}
