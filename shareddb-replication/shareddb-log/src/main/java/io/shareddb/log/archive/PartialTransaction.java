package io.shareddb.log.archive;

import io.shareddb.log.archive.encoding.FieldWriter;
import io.shareddb.log.position.Gtid;
import java.util.Arrays;

/** A transaction whose last fragment has not arrived yet. Not thread-safe. */
final class PartialTransaction {
    private final Gtid gtid;
    private final long timestampMillis;
    private long eventBytes;
    private long[] entries = new long[1];
    private int count;

    PartialTransaction(Gtid gtid, long timestampMillis) {
        this.gtid = gtid;
        this.timestampMillis = timestampMillis;
    }

    /** Restores a transaction from snapshot metadata. Its {@link #entries} lack the entries before the snapshot. */
    PartialTransaction(Gtid gtid, long timestampMillis, long eventBytes) {
        this(gtid, timestampMillis);
        this.eventBytes = eventBytes;
    }

    void add(long index, int bytes) {
        if (count == 0 || entries[count - 1] != index) {
            if (count == entries.length) {
                entries = Arrays.copyOf(entries, 2 * count);
            }
            entries[count++] = index;
        }
        eventBytes += bytes;
    }

    Gtid gtid() {
        return gtid;
    }

    long timestampMillis() {
        return timestampMillis;
    }

    long eventBytes() {
        return eventBytes;
    }

    /** Returns the indexes of the log entries that contain the fragments so far, in ascending order. */
    long[] entries() {
        return Arrays.copyOf(entries, count);
    }

    void write(FieldWriter writer) {
        writer.text(gtid.text()).int8(timestampMillis).int8(eventBytes);
    }
}
