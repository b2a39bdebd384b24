package io.shareddb.log.history;

import io.shareddb.log.LogEntry;
import io.shareddb.log.Position;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.LogMark;
import io.shareddb.log.position.PositionCodec;
import io.shareddb.log.position.PositionCodecs;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Consecutive committed entries of the Raft log, with the state of the transaction history before them. All nodes have
 * the same entries, so excerpts from different nodes fit together. Immutable.
 *
 * <pre>
 * int&lt;1&gt; version, 3 | 8 x int&lt;8&gt; {@link Span} | block: {@link SnapshotMetadata} | one block per entry
 * block: int&lt;4&gt; length | bytes
 * </pre>
 *
 * <p>Integers are big endian.
 */
public final class LogExcerpt {
    /** The size at which an excerpt ends. Its last entry may exceed this size. */
    static final int MAX_BYTES = 4 << 20;

    private static final int VERSION = 3;
    private static final int MAX_READ_BYTES = 4 * MAX_BYTES;

    private final Span span;
    private final byte[] state;
    private final List<byte[]> payloads;

    /**
     * The part of the log that an excerpt holds.
     *
     * @param start the mark before the first entry, at which the preceding excerpt ends
     * @param end the mark after the last entry; equal to {@code start} if the excerpt is empty
     * @param startSeq the last transaction before the excerpt, or {@link #WITHIN_TRANSACTION}
     * @param lastSeq the last transaction that is complete at the end of the excerpt
     * @param lastMillis the capture time of that transaction, in milliseconds since 1970
     * @param setbackSeq the {@link Checkpoint#setbackSeq} at the end of the excerpt
     */
    public record Span(LogMark start, LogMark end, long startSeq, long lastSeq, long lastMillis, long setbackSeq) {
        /** The start of an excerpt that continues a large transaction. A replay cannot begin there. */
        public static final long WITHIN_TRANSACTION = -1;

        public long firstIndex() {
            return start.index() + 1;
        }

        public long lastIndex() {
            return end.index();
        }

        public boolean startsBetweenTransactions() {
            return startSeq != WITHIN_TRANSACTION;
        }
    }

    /** A state of the data: a transaction, and its capture time in milliseconds since 1970. */
    public record Moment(long seq, long millis) {}

    private record Entry(Position position, ByteBuffer payload) implements LogEntry {}

    LogExcerpt(Span span, byte[] state, List<byte[]> payloads) {
        this.span = span;
        this.state = state;
        this.payloads = List.copyOf(payloads);
    }

    /** Reads the output of {@link #write}. The stream stays the caller's. */
    public static LogExcerpt read(InputStream stream) throws IOException {
        DataInputStream in = new DataInputStream(stream);
        int version = in.readUnsignedByte();
        if (version != VERSION) {
            throw new IOException("log excerpt of version " + version + " (expected: " + VERSION + ")");
        }
        Span span = new Span(
                new LogMark(in.readLong(), in.readLong()),
                new LogMark(in.readLong(), in.readLong()),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong());
        byte[] state = readBlock(in, MAX_READ_BYTES);
        List<byte[]> payloads = new ArrayList<>();
        int remaining = MAX_READ_BYTES;
        for (long index = span.firstIndex(); index <= span.lastIndex(); index++) {
            byte[] payload = readBlock(in, remaining);
            remaining -= Integer.BYTES + payload.length;
            payloads.add(payload);
        }
        return new LogExcerpt(span, state, payloads);
    }

    private static byte[] readBlock(DataInputStream in, int maxBytes) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > maxBytes) {
            throw new IOException("block of " + length + " bytes (expected: 0 to " + maxBytes + ")");
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return bytes;
    }

    /** Writes this excerpt. The stream stays the caller's. */
    public void write(OutputStream stream) throws IOException {
        DataOutputStream out = new DataOutputStream(stream);
        out.writeByte(VERSION);
        for (LogMark mark : List.of(span.start(), span.end())) {
            out.writeLong(mark.index());
            out.writeLong(mark.digest());
        }
        out.writeLong(span.startSeq());
        out.writeLong(span.lastSeq());
        out.writeLong(span.lastMillis());
        out.writeLong(span.setbackSeq());
        writeBlock(out, state);
        for (byte[] payload : payloads) {
            writeBlock(out, payload);
        }
    }

    private static void writeBlock(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    public Span span() {
        return span;
    }

    /** Adds this excerpt's states to {@code search}, and returns those after which the engine's own log has a gap. */
    public List<Moment> addTo(TimeSearch search, Collection<? extends PositionCodec> codecs) {
        TransactionSequencer sequencer = SnapshotMetadata.read(state(), new PositionCodecs(codecs));
        Moment moment = new Moment(sequencer.seq(), sequencer.commitPoint().timestampMillis());
        search.add(moment.seq(), moment.millis());
        List<Moment> beforeGaps = new ArrayList<>();
        List<LoggedTransaction> completed = new ArrayList<>();
        for (long index = span.firstIndex(); index <= span.lastIndex(); index++) {
            EnginePosition before = sequencer.commitPoint().position();
            sequencer.apply(entry(index), completed::add);
            for (LoggedTransaction transaction : completed) {
                if (!before.leadsTo(sequencer.commitPoint().position())) {
                    beforeGaps.add(moment);
                }
                moment = new Moment(transaction.seq(), transaction.timestampMillis());
                search.add(moment.seq(), moment.millis());
            }
            completed.clear();
        }
        return beforeGaps;
    }

    /** Returns whether the entries lead to {@code mark}, whose index must be within the span or directly before it. */
    public boolean contains(LogMark mark) {
        long digest = span.start().digest();
        for (long index = span.firstIndex(); index <= mark.index(); index++) {
            digest = LogMark.extend(digest, entry(index).payload());
        }
        return digest == mark.digest();
    }

    /** Returns the state after the last entry. */
    public CommitPoint lastCommit(Collection<? extends PositionCodec> codecs) {
        TransactionSequencer sequencer = SnapshotMetadata.read(state(), new PositionCodecs(codecs));
        for (long index = span.firstIndex(); index <= span.lastIndex(); index++) {
            sequencer.apply(entry(index), transaction -> {});
        }
        return sequencer.commitPoint();
    }

    ByteBuffer state() {
        return ByteBuffer.wrap(state);
    }

    /** Returns an entry of the span. The history does not depend on Raft terms, so the term is always 0. */
    LogEntry entry(long index) {
        return new Entry(
                new Position(0, index), ByteBuffer.wrap(payloads.get(Math.toIntExact(index - span.firstIndex()))));
    }
}
