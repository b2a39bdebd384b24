package io.shareddb.engine.mysql.flavor.mysql;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.engine.mysql.flavor.RelayDialect;
import io.shareddb.engine.mysql.flavor.ReplicaSession;
import io.shareddb.log.archive.TransactionRecord;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.protocol.auth.CachingSha2Password;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.MySqlGtidSet;
import io.shareddb.protocol.binlog.QueryEvent;
import java.util.List;
import java.util.TreeMap;

/**
 * The MySQL-specific part of the relay's replication protocol. The replica sends its position in the dump command, and
 * the relay does not need to confirm it.
 */
final class MySqlRelayDialect implements RelayDialect {
    /** The relay's server ID, which no engine uses. GTIDs do not depend on it. */
    static final long SERVER_ID = 0x5ba4eddbL;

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
    public boolean isDdl(TransactionRecord transaction) {
        EventCursor events = new EventCursor(transaction);
        boolean hasSecondEvent = events.next() && events.next();
        if (!hasSecondEvent || events.type() != EventType.QUERY) {
            return false;
        }
        return events.isTooLargeToDecode()
                || QueryEvent.text(events.view(), Checksum.CRC32).readableBytes() > "BEGIN".length();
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
