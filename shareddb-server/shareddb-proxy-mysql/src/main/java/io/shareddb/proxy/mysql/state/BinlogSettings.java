package io.shareddb.proxy.mysql.state;

import io.shareddb.engine.mysql.relay.ReaderRequest;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.command.ComBinlogDump;
import io.shareddb.protocol.command.ComBinlogDumpGtid;
import io.shareddb.protocol.command.Command;
import io.shareddb.proxy.mysql.sql.BinlogStatement;
import io.shareddb.proxy.mysql.sql.BinlogStatement.Variable;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The variables that a session has set before it requests a binlog stream. Immutable. */
public record BinlogSettings(Map<Variable, String> values) {
    public static final BinlogSettings NONE = new BinlogSettings(Map.of());

    private static final int CAPABILITY_GTID = 4;

    public BinlogSettings with(BinlogStatement.Settings settings) {
        Map<Variable, String> merged = new HashMap<>(values);
        merged.putAll(settings.values());
        return new BinlogSettings(merged);
    }

    /** Returns the reason why these settings are not supported, or empty if they are. */
    public Optional<String> unsupportedReason() {
        if (number(Variable.SEMI_SYNC) != 0) {
            return Optional.of("commits do not wait for external replicas; turn semi-synchronous replication off");
        }
        return values.containsKey(Variable.UNTIL)
                ? Optional.of("reading until a GTID is not supported by Shared DB")
                : Optional.empty();
    }

    /**
     * Combines these settings with the command that requests the stream.
     *
     * @param command one of the two dump commands
     */
    public ReaderRequest toRequest(Command command) {
        if (command instanceof ComBinlogDumpGtid dump) {
            boolean byFile =
                    // MySQL pads the file name with zero bytes.
                    dump.executedGtids().isEmpty()
                            && !dump.file().replace("\0", "").isEmpty();
            return toRequest(
                    byFile ? null : dump.executedGtids().toString(),
                    new ComBinlogDump(dump.position(), dump.flags(), dump.serverId(), dump.file()));
        }
        return toRequest(values.get(Variable.GTIDS), (ComBinlogDump) command);
    }

    private ReaderRequest toRequest(@Nullable String gtids, ComBinlogDump dump) {
        return new ReaderRequest(
                Optional.ofNullable(gtids),
                dump.file().replace("\0", ""),
                dump.position(),
                dump.serverId(),
                (dump.flags() & ComBinlogDump.NON_BLOCK) == 0 && dump.serverId() != 0,
                Duration.ofNanos(number(Variable.HEARTBEAT)),
                values.getOrDefault(Variable.CHECKSUM, "NONE").equalsIgnoreCase("NONE")
                        ? Checksum.NONE
                        : Checksum.CRC32,
                gtids != null || number(Variable.CAPABILITY) >= CAPABILITY_GTID);
    }

    private long number(Variable variable) {
        String value = values.getOrDefault(variable, "");
        return value.matches("\\d{1,18}") ? Long.parseLong(value) : 0;
    }
}
