package io.shareddb.log.history;

import io.shareddb.log.history.encoding.FieldReader;
import io.shareddb.log.history.encoding.FieldWriter;
import java.nio.ByteBuffer;

/**
 * The log entry with which a leader opens an epoch for writes.
 *
 * <pre>
 * int&lt;8&gt; epoch | int&lt;8&gt; generation | int&lt;8&gt; timestamp
 * text family | text leader | text engine version | text base | bytes format
 * </pre>
 *
 * @param epoch the leader's Raft term
 * @param generation 1 when the epoch opens, and incremented each time it reopens after an engine restart
 * @param timestampMillis the time of opening on the leader's clock, in milliseconds since 1970
 * @param family the name of the writing engine's family
 * @param leader the leader's node ID
 * @param engineVersion the version from the engine's greeting
 * @param base the engine's position before the first transaction of this epoch, as text
 * @param format the family's description of the format of the epoch's events; callers must not change its content
 *     or position
 */
public record EpochHeader(
        long epoch,
        long generation,
        long timestampMillis,
        String family,
        String leader,
        String engineVersion,
        String base,
        ByteBuffer format)
        implements LogPayload {
    static EpochHeader read(FieldReader reader) {
        return new EpochHeader(
                reader.int8(),
                reader.int8(),
                reader.int8(),
                reader.text(),
                reader.text(),
                reader.text(),
                reader.text(),
                reader.bytes());
    }

    void write(FieldWriter writer) {
        writer.int8(epoch)
                .int8(generation)
                .int8(timestampMillis)
                .text(family)
                .text(leader)
                .text(engineVersion)
                .text(base)
                .bytes(format);
    }

    /** Returns a copy with its own format buffer, so that the header does not retain a large backing buffer. */
    EpochHeader detachedCopy() {
        ByteBuffer copy = ByteBuffer.allocate(format.remaining());
        copy.put(format.duplicate()).flip();
        return new EpochHeader(
                epoch, generation, timestampMillis, family, leader, engineVersion, base, copy.asReadOnlyBuffer());
    }

    @Override
    public ByteBuffer encode() {
        FieldWriter writer = new FieldWriter(512).int1(KIND_EPOCH).int1(VERSION);
        write(writer);
        return writer.finish();
    }
}
