package io.shareddb.protocol.binlog;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.util.ArrayList;
import java.util.List;

/**
 * The {@link EventType#MARIADB_GTID_LIST} event.
 *
 * <p>In a file, it lists the last GTIDs before that file. As an artificial event in a stream, it lists the GTIDs that
 * the replica requested. The header's next position is then the file offset at which the last of those transactions
 * ends.
 *
 * <pre>
 * int&lt;4&gt; count (28 bits) and flags (4 bits)
 * per GTID: int&lt;4&gt; domain | int&lt;4&gt; server | int&lt;8&gt; sequence
 * </pre>
 *
 * @param flags 0 to 15
 */
public record MariaDbGtidListEvent(int flags, List<MariaDbGtid> gtids) {
    private static final int COUNT_BITS = 28;

    public MariaDbGtidListEvent {
        if (flags >>> 4 != 0) {
            throw new IllegalArgumentException("flags: " + flags + " (expected: 0 to 15)");
        }
        gtids = List.copyOf(gtids);
    }

    /** Parses {@code event}. The buffer is not released and its reader index does not change. */
    public static MariaDbGtidListEvent read(ByteBuf event, Checksum checksum) {
        ByteBuf body = EventHeader.body(event, checksum);
        long countAndFlags = Fields.readInt4(body);
        long count = countAndFlags & ((1L << COUNT_BITS) - 1);
        if (count * MariaDbGtid.BYTES > body.readableBytes()) {
            throw new MalformedPacketException(
                    "GTID list of " + count + " entries does not fit in " + body.readableBytes() + " bytes");
        }
        List<MariaDbGtid> gtids = new ArrayList<>((int) count);
        for (int i = 0; i < count; i++) {
            gtids.add(MariaDbGtid.read(body));
        }
        return new MariaDbGtidListEvent((int) (countAndFlags >>> COUNT_BITS), gtids);
    }

    /** Appends the artificial event that tells a replica where its requested position was found. */
    public void writeArtificial(ByteBuf out, long serverId, long position, Checksum checksum) {
        EventWriter.write(
                out, EventType.MARIADB_GTID_LIST, serverId, position, EventHeader.ARTIFICIAL, checksum, body -> {
                    body.writeIntLE(gtids.size() | flags << COUNT_BITS);
                    gtids.forEach(gtid -> gtid.write(body));
                });
    }
}
