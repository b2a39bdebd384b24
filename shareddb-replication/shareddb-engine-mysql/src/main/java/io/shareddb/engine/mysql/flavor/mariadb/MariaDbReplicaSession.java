package io.shareddb.engine.mysql.flavor.mariadb;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.flavor.ReplicaSession;
import io.shareddb.log.position.EnginePosition;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Answers the queries that MariaDB's I/O thread sends before it requests the binlog dump. */
final class MariaDbReplicaSession implements ReplicaSession {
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
            throw new IllegalArgumentException("the replica does not use GTIDs (expected: MASTER_USE_GTID=slave_pos)");
        }
        return MariaDbPosition.parse(connectState);
    }

    @Override
    public Duration heartbeat() {
        return Duration.ofNanos(heartbeatNanos);
    }
}
