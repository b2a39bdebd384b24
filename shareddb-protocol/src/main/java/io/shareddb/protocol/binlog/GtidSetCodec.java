package io.shareddb.protocol.binlog;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.binlog.GtidIntervals.Range;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Reads and writes the binary form of GTID sets, as used in dump commands and {@link EventType#PREVIOUS_GTIDS}.
 *
 * <pre>
 * without tags: int&lt;8&gt; source count | per source: 16 bytes uuid | ranges
 * with tags:    01 | int&lt;6&gt; source count | 01
 *               per source: 16 bytes uuid | int&lt;1&gt; 2 x tag length | tag | ranges
 * ranges:       int&lt;8&gt; range count | per range: int&lt;8&gt; start | int&lt;8&gt; exclusive end
 * </pre>
 */
public final class GtidSetCodec {
    private static final long TAGGED = 0x0100000000000001L;
    private static final int RANGE_BYTES = 16;

    private GtidSetCodec() {}

    /** Reads a set in either format. The caller keeps ownership of the buffer. */
    public static MySqlGtidSet read(ByteBuf in) {
        long header = Fields.readInt8(in);
        boolean tagged = header >>> 56 == 1;
        if (!tagged && header >>> 56 != 0) {
            throw new MalformedPacketException("GTID set of unknown format " + (header >>> 56) + " (expected: 0 or 1)");
        }
        long count = tagged ? header << 8 >>> 16 : header;
        TreeMap<GtidSource, GtidIntervals> sources = new TreeMap<>();
        for (long i = 0; i < count; i++) { // Each iteration consumes at least 24 bytes or throws.
            UUID uuid = GtidSource.readUuid(in);
            GtidSource source = source(uuid, tagged ? readTag(in) : "");
            sources.merge(source, readRanges(in), GtidIntervals::plus);
        }
        return new MySqlGtidSet(sources);
    }

    private static GtidSource source(UUID uuid, String tag) {
        try {
            return new GtidSource(uuid, tag);
        } catch (IllegalArgumentException e) {
            throw new MalformedPacketException("GTID set: " + e.getMessage());
        }
    }

    private static String readTag(ByteBuf in) {
        int length = Fields.readInt1(in);
        if (length % 2 != 0 || length / 2 > GtidSource.MAX_TAG_LENGTH) {
            throw new MalformedPacketException("GTID set: invalid tag length 0x" + Integer.toHexString(length));
        }
        return Fields.readSlice(in, length / 2).toString(StandardCharsets.US_ASCII);
    }

    private static GtidIntervals readRanges(ByteBuf in) {
        long count = Fields.readInt8(in);
        if (count < 0 || count > in.readableBytes() / RANGE_BYTES) {
            throw new MalformedPacketException("GTID set: " + Long.toUnsignedString(count) + " ranges do not fit in "
                    + in.readableBytes() + " bytes");
        }
        List<Range> ranges = new ArrayList<>((int) count);
        for (int i = 0; i < count; i++) {
            long start = in.readLongLE();
            long end = in.readLongLE();
            if (start < 1 || end <= start) {
                throw new MalformedPacketException(
                        "GTID set: invalid range from " + start + " to " + end + ", exclusive");
            }
            ranges.add(new Range(start, end));
        }
        return GtidIntervals.of(ranges);
    }

    /**
     * Appends {@code set}. Uses the tagged format only if the set has tags, because older servers do not support it.
     */
    public static void write(MySqlGtidSet set, ByteBuf out) {
        boolean tagged = set.hasTags();
        long count = set.sources().size();
        out.writeLongLE(tagged ? TAGGED | count << 8 : count);
        for (Map.Entry<GtidSource, GtidIntervals> entry : set.sources().entrySet()) {
            GtidSource source = entry.getKey();
            GtidSource.writeUuid(source.uuid(), out);
            if (tagged) {
                out.writeByte(source.tag().length() << 1);
                out.writeCharSequence(source.tag(), StandardCharsets.US_ASCII);
            }
            List<Range> ranges = entry.getValue().ranges();
            out.writeLongLE(ranges.size());
            for (Range range : ranges) {
                out.writeLongLE(range.start()).writeLongLE(range.end());
            }
        }
    }
}
