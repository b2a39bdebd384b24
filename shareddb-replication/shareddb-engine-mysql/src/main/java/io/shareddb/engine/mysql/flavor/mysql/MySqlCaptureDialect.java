package io.shareddb.engine.mysql.flavor.mysql;

import io.shareddb.engine.mysql.flavor.CaptureDialect;
import io.shareddb.engine.mysql.flavor.TransactionFramer;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.protocol.command.ComBinlogDumpGtid;
import io.shareddb.protocol.command.ComRegisterReplica;
import io.shareddb.protocol.wire.Payload;
import java.util.List;

/**
 * The statements and commands that a semi-synchronous MySQL replica sends. Older servers use older names for some
 * variables. Both names are set, because servers ignore the ones that they do not use.
 */
final class MySqlCaptureDialect implements CaptureDialect {
    /**
     * The UUID of the capture. When a replica reconnects with the same UUID, the engine terminates the dump thread of
     * its previous connection.
     */
    private static final String REPLICA_UUID = "5ba4eddb-0000-4000-8000-000000000001";

    @Override
    public List<String> setup(Request request) {
        long heartbeatNanos = request.heartbeat().toNanos();
        return List.of(
                "SET @master_heartbeat_period=" + heartbeatNanos + ", @source_heartbeat_period=" + heartbeatNanos,
                "SET @master_binlog_checksum=@@global.binlog_checksum,"
                        + " @source_binlog_checksum=@@global.binlog_checksum",
                "SET @slave_uuid='" + REPLICA_UUID + "', @replica_uuid='" + REPLICA_UUID + "'",
                "SET @rpl_semi_sync_slave=1, @rpl_semi_sync_replica=1");
    }

    @Override
    public List<Payload> commands(Request request) {
        return List.of(
                ComRegisterReplica.of(request.replicaId()),
                ComBinlogDumpGtid.of(request.replicaId(), ((MySqlPosition) request.from()).set()));
    }

    @Override
    public TransactionFramer framer(EnginePosition from) {
        return new MySqlFramer((MySqlPosition) from);
    }
}
