package io.shareddb.protocol.binlog;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.wire.Fields;

/**
 * MariaDB's global transaction id, {@code domain-server-sequence}.
 *
 * @param domain the replication domain, unsigned 32 bits
 * @param server the id of the engine that wrote the transaction, unsigned 32 bits
 * @param sequence the sequence number, unsigned 64 bits
 */
public record MariaDbGtid(long domain, long server, long sequence) {
    static final int BYTES = 16;

    public MariaDbGtid {
        if (domain >>> 32 != 0 || server >>> 32 != 0) {
            throw new IllegalArgumentException("gtid: " + domain + "-" + server + "-" + Long.toUnsignedString(sequence)
                    + " (expected: domain and server from 0 to 2^32 - 1)");
        }
    }

    /**
     * Parses {@code domain-server-sequence}.
     *
     * @throws IllegalArgumentException if {@code text} is malformed
     */
    public static MariaDbGtid parse(String text) {
        String[] parts = text.split("-", -1);
        if (parts.length != 3) {
            throw new IllegalArgumentException("gtid: '" + text + "' (expected: domain-server-sequence)");
        }
        return new MariaDbGtid(Long.parseLong(parts[0]), Long.parseLong(parts[1]), Long.parseUnsignedLong(parts[2]));
    }

    static MariaDbGtid read(ByteBuf body) {
        return new MariaDbGtid(Fields.readInt4(body), Fields.readInt4(body), Fields.readInt8(body));
    }

    void write(ByteBuf out) {
        out.writeIntLE((int) domain).writeIntLE((int) server).writeLongLE(sequence);
    }

    @Override
    public String toString() {
        return domain + "-" + server + "-" + Long.toUnsignedString(sequence);
    }
}
