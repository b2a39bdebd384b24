package io.shareddb.engine.mysql.flavor.mariadb;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.engine.mysql.flavor.RelayDialect;
import io.shareddb.engine.mysql.flavor.ReplicaSession;
import io.shareddb.log.archive.TransactionRecord;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.protocol.auth.NativePassword;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.MariaDbGtid;
import io.shareddb.protocol.binlog.MariaDbGtidEvent;
import io.shareddb.protocol.binlog.MariaDbGtidListEvent;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * The MariaDB-specific part of the relay's replication protocol. Events keep their server ID, because engines start
 * with {@code replicate-same-server-id}.
 */
final class MariaDbRelayDialect implements RelayDialect {
    /** The relay's server ID. It is above the ID of followers and below the IDs of leaders. */
    static final long SERVER_ID = 2;

    /** The offset of the flags in the body of a GTID event, after the sequence number and the domain. */
    private static final int FLAGS_OFFSET = 12;

    @Override
    public String greetingVersion() {
        return "11.4.5-MariaDB-log";
    }

    @Override
    public String authMethod() {
        return NativePassword.NAME;
    }

    @Override
    public ReplicaSession newSession() {
        return new MariaDbReplicaSession();
    }

    @Override
    public void writeStartEvent(EnginePosition from, ByteBuf out) {
        MariaDbPosition position = MariaDbPosition.parse(from.text());
        List<MariaDbGtid> gtids = position.last().stream().toList();
        new MariaDbGtidListEvent(0, gtids).writeArtificial(out, SERVER_ID, 0, Checksum.CRC32);
    }

    /**
     * Returns whether the events are a non-transactional statement: DDL, an account statement or {@code FLUSH}.
     *
     * <p>If the engine does not write applied transactions to its binlog, the worker for such a statement waits only
     * until earlier transactions have begun to commit, not until they have committed. This was seen with 10.11 and
     * 11.4, in all parallel modes except {@code minimal}. In that case {@code gtid_slave_pos} is ahead of the data.
     * Reads that wait for the position miss rows, and a snapshot or an engine that is killed at that moment would skip
     * those transactions.
     */
    @Override
    public boolean isDdl(TransactionRecord transaction) {
        EventCursor events = new EventCursor(transaction);
        if (!events.next() || events.type() != EventType.MARIADB_GTID) {
            return false;
        }
        int flags = events.view().getByte(EventHeader.BYTES + FLAGS_OFFSET);
        return (flags & (MariaDbGtidEvent.STANDALONE | MariaDbGtidEvent.DDL)) != 0;
    }

    @Override
    public long serverId() {
        return SERVER_ID;
    }

    @Override
    public boolean rewritesServerId() {
        return false;
    }

    @Override
    public EnginePosition parseReaderPosition(String text) {
        return new MariaDbPosition(Arrays.stream(text.split(",", -1))
                .map(String::strip)
                .filter(part -> !part.isEmpty())
                .map(MariaDbGtid::parse)
                .filter(gtid -> gtid.domain() == 0)
                .max(Comparator.comparingLong(MariaDbGtid::sequence)));
    }

    /** Returns {@code reader} unchanged. Other sources use other domains, which a position never contains. */
    @Override
    public EnginePosition withoutOtherSources(EnginePosition reader, EnginePosition history) {
        return reader;
    }

    /** Returns the text with which MariaDB's own placeholder events begin, so that tools recognize it. */
    @Override
    public List<String> placeholderStatements() {
        return List.of("# Dummy event");
    }

    @Override
    public List<String> impliedStatements(ByteBuf gtidEvent) {
        boolean standalone = MariaDbGtidEvent.read(gtidEvent, Checksum.CRC32).has(MariaDbGtidEvent.STANDALONE);
        return standalone ? List.of() : List.of("BEGIN");
    }
}
