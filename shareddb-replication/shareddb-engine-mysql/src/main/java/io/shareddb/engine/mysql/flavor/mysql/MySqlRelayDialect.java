package io.shareddb.engine.mysql.flavor.mysql;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.mysql.flavor.RelayDialect;
import io.shareddb.engine.mysql.flavor.ReplicaSession;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.protocol.auth.CachingSha2Password;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.MySqlGtidSet;
import java.util.List;
import java.util.TreeMap;

/**
 * The MySQL-specific part of the relay's replication protocol. The replica sends its position in the dump command, and
 * the relay does not need to confirm it.
 */
final class MySqlRelayDialect implements RelayDialect {
    /** The relay's server ID, which no engine uses. GTIDs do not depend on it. */
    static final long SERVER_ID = 0x5ba4eddbL;

    private static final int QUERY_HEADER_BYTES = 13;
    private static final int DATABASE_LENGTH_OFFSET = 8;
    private static final int STATUS_LENGTH_OFFSET = 11;
    private static final int CHECKSUM_BYTES = 4;

    @Override
    public String greetingVersion() {
        return "9.7.4-shareddb";
    }

    @Override
    public String authMethod() {
        return CachingSha2Password.NAME;
    }

    @Override
    public ReplicaSession newSession() {
        return new MySqlReplicaSession();
    }

    @Override
    public void writeStartEvent(EnginePosition from, ByteBuf out) {}

    /**
     * Returns whether the events are a statement rather than row changes. The GTID event is followed by a query event,
     * whose text is {@code BEGIN} for row changes.
     */
    @Override
    public boolean isDdl(ByteBuf head) {
        long queryOffset = head.readerIndex() + EventHeader.length(head);
        if (queryOffset + EventHeader.BYTES + QUERY_HEADER_BYTES > head.writerIndex()) {
            return false;
        }
        ByteBuf query = head.duplicate().readerIndex((int) queryOffset);
        int bodyOffset = query.readerIndex() + EventHeader.BYTES;
        long overheadBytes = EventHeader.BYTES
                + QUERY_HEADER_BYTES
                + query.getUnsignedShortLE(bodyOffset + STATUS_LENGTH_OFFSET)
                + query.getUnsignedByte(bodyOffset + DATABASE_LENGTH_OFFSET)
                + 1L
                + CHECKSUM_BYTES;
        return EventHeader.type(query) == EventType.QUERY
                && EventHeader.length(query) - overheadBytes > "BEGIN".length();
    }

    @Override
    public long serverId() {
        return SERVER_ID;
    }

    /** Returns true. An engine skips events with its own server ID, even if it has lost those transactions. */
    @Override
    public boolean rewritesServerId() {
        return true;
    }

    @Override
    public EnginePosition parseReaderPosition(String text) {
        return MySqlPosition.parse(text);
    }

    @Override
    public EnginePosition withoutOtherSources(EnginePosition reader, EnginePosition history) {
        var sources = new TreeMap<>(((MySqlPosition) reader).set().sources());
        sources.keySet().retainAll(((MySqlPosition) history).set().sources().keySet());
        return new MySqlPosition(new MySqlGtidSet(sources));
    }

    @Override
    public List<String> placeholderStatements() {
        return List.of("BEGIN", "COMMIT");
    }

    /** Returns no statements, because MySQL logs {@code BEGIN} as a separate event. */
    @Override
    public List<String> impliedStatements(ByteBuf gtidEvent) {
        return List.of();
    }
}
