package io.shareddb.protocol.binlog;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.wire.Fields;

/**
 * The {@link EventType#MARIADB_GTID} event, which starts a transaction.
 *
 * <pre>
 * int&lt;8&gt; sequence | int&lt;4&gt; domain | int&lt;1&gt; flags
 * with COMMIT_ID: int&lt;8&gt; commit id | further fields, not parsed
 * </pre>
 *
 * @param gtid the transaction's GTID; its server id comes from the event header
 * @param flags a combination of the flag constants
 */
public record MariaDbGtidEvent(MariaDbGtid gtid, int flags) {
    /** Flag: the transaction ends with its first QUERY event and has no end marker. */
    public static final int STANDALONE = 0x01;
    /** Flag: the transaction was group-committed with all transactions that have the same commit id. */
    public static final int COMMIT_ID = 0x02;
    /** Flag: the transaction can be rolled back. */
    public static final int TRANSACTIONAL = 0x04;
    /** Flag: the transaction may be applied in parallel. */
    public static final int ALLOW_PARALLEL = 0x08;
    /** Flag: the transaction waited for another one. */
    public static final int WAITED = 0x10;
    /** Flag: the transaction contains DDL. */
    public static final int DDL = 0x20;

    /** Parses {@code event}. The buffer is not released and its reader index does not change. */
    public static MariaDbGtidEvent read(ByteBuf event, Checksum checksum) {
        ByteBuf body = EventHeader.body(event, checksum);
        long sequence = Fields.readInt8(body);
        long domain = Fields.readInt4(body);
        return new MariaDbGtidEvent(
                new MariaDbGtid(domain, EventHeader.serverId(event), sequence), Fields.readInt1(body));
    }

    public boolean has(int flag) {
        return (flags & flag) != 0;
    }
}
