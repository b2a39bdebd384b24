package io.shareddb.engine.mysql.flavor.mariadb;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.flavor.RelayDialect;
import io.shareddb.engine.mysql.flavor.ReplicaSession;
import io.shareddb.engine.mysql.history.MarkerSavepoint;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.protocol.auth.NativePassword;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.MariaDbGtid;
import io.shareddb.protocol.binlog.MariaDbGtidEvent;
import io.shareddb.protocol.binlog.MariaDbGtidListEvent;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The MariaDB-specific part of the relay's replication protocol. Events keep their server ID, because engines start
 * with {@code replicate-same-server-id}.
 */
final class MariaDbRelayDialect implements RelayDialect {
    /** The relay's server ID. It is above the ID of followers and below the IDs of leaders. */
    static final long SERVER_ID = 2;

    /** The offset of the flags in the body of a GTID event, after the sequence number and the domain. */
    private static final int FLAGS_OFFSET = 12;

    /** The GTID flags of a transaction that can be rolled back and retried. */
    private static final int MERGEABLE_FLAGS = MariaDbGtidEvent.TRANSACTIONAL | MariaDbGtidEvent.ALLOW_PARALLEL;

    /** The GTID flags that describe how a transaction overlapped with others on the leader. */
    private static final int CONCURRENCY_FLAGS = MariaDbGtidEvent.COMMIT_ID | MariaDbGtidEvent.WAITED;

    /** The offset of the flags in the body of a rows event, after the table id. */
    private static final int ROWS_FLAGS_OFFSET = 6;

    /** The flags of a rows event that disable foreign key checks and unique checks. */
    private static final int RELAXED_CHECKS_FLAGS = 0x02 | 0x04;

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
        return (gtidFlags(new EventCursor(transaction)) & (MariaDbGtidEvent.STANDALONE | MariaDbGtidEvent.DDL)) != 0;
    }

    /**
     * {@inheritDoc}
     *
     * <p>Row changes with relaxed checks are excluded, because InnoDB may load them in bulk, and a bulk load ends only
     * with its transaction.
     */
    @Override
    public boolean isMergeable(TransactionRecord transaction) {
        EventCursor events = new EventCursor(transaction);
        if ((gtidFlags(events) & ~CONCURRENCY_FLAGS) != MERGEABLE_FLAGS) {
            return false;
        }
        while (events.next() && !events.isLast()) {
            boolean plainChange = events.hasRows()
                    ? (events.view().getByte(EventHeader.BYTES + ROWS_FLAGS_OFFSET) & RELAXED_CHECKS_FLAGS) == 0
                    : events.type() == EventType.TABLE_MAP || events.type() == EventType.ANNOTATE_ROWS;
            if (!plainChange && !MarkerSavepoint.isAt(events)) {
                return false;
            }
        }
        return events.type() == EventType.XID;
    }

    /**
     * Removes the commit id, because parallel appliers assume that transactions with the same commit id do not
     * conflict. Keeps the hint that a part has waited for a lock, which stops them from applying the transaction
     * speculatively.
     */
    @Override
    public void adaptToMerge(ByteBuf gtidEvent, List<TransactionRecord> parts) {
        int flags = MERGEABLE_FLAGS;
        for (TransactionRecord part : parts) {
            flags |= gtidFlags(new EventCursor(part)) & MariaDbGtidEvent.WAITED;
        }
        int offset = EventHeader.BYTES + FLAGS_OFFSET;
        gtidEvent.setByte(offset, flags);
        gtidEvent.setZero(offset + 1, gtidEvent.writerIndex() - offset - 1);
    }

    /** Moves a new cursor to the GTID event and returns its flags, or 0 if the transaction has no such event. */
    private static int gtidFlags(EventCursor events) {
        return events.next() && events.type() == EventType.MARIADB_GTID
                ? events.view().getUnsignedByte(EventHeader.BYTES + FLAGS_OFFSET)
                : 0;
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

    /** Answers the queries that MariaDB's I/O thread sends before it requests the binlog dump. */
    private static final class MariaDbReplicaSession implements ReplicaSession {
        private static final int COM_BINLOG_DUMP = 0x12;
        private static final Pattern CONNECT_STATE = Pattern.compile("@slave_connect_state\\s*=\\s*'([^']*)'");
        private static final Pattern HEARTBEAT_PERIOD = Pattern.compile("@master_heartbeat_period\\s*=\\s*(\\d+)");

        private @Nullable String connectState;
        private long heartbeatNanos;

        @Override
        public Reply query(String sql) {
            String text = sql.strip();
            String lowerCase = text.toLowerCase(Locale.ROOT);
            if (lowerCase.startsWith("set ")) {
                parseSetStatement(text);
                return new Ok();
            }
            if (lowerCase.equals("select unix_timestamp()")) {
                return row("UNIX_TIMESTAMP()", Long.toString(System.currentTimeMillis() / 1000));
            }
            if (lowerCase.equals("select @master_binlog_checksum")) {
                return row("@master_binlog_checksum", "CRC32");
            }
            if (lowerCase.equals("select @@global.gtid_domain_id")) {
                return row("@@GLOBAL.gtid_domain_id", "0");
            }
            if (lowerCase.startsWith("show variables like 'server_id'")) {
                return variableRow("server_id", Long.toString(MariaDbRelayDialect.SERVER_ID));
            }
            if (lowerCase.startsWith("show variables like 'rpl_semi_sync_master_enabled'")) {
                return variableRow("rpl_semi_sync_master_enabled", "OFF");
            }
            return new Refused(EngineErrors.UNKNOWN_VARIABLE, "This binlog server does not support: " + text);
        }

        private void parseSetStatement(String text) {
            Matcher state = CONNECT_STATE.matcher(text);
            if (state.find()) {
                connectState = state.group(1);
            }
            Matcher period = HEARTBEAT_PERIOD.matcher(text);
            if (period.find()) {
                heartbeatNanos = Long.parseLong(period.group(1));
            }
        }

        private static Row row(String column, String value) {
            return new Row(List.of(column), List.of(value));
        }

        private static Row variableRow(String name, String value) {
            return new Row(List.of("Variable_name", "Value"), List.of(name, value));
        }

        @Override
        public boolean isDumpCommand(ByteBuf command) {
            return command.isReadable() && command.getByte(command.readerIndex()) == COM_BINLOG_DUMP;
        }

        @Override
        public EnginePosition position(ByteBuf command) {
            if (connectState == null) {
                throw new IllegalArgumentException(
                        "the replica does not use GTIDs (expected: MASTER_USE_GTID=slave_pos)");
            }
            return MariaDbPosition.parse(connectState);
        }

        @Override
        public Duration heartbeat() {
            return Duration.ofNanos(heartbeatNanos);
        }
    }
}
