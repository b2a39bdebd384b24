package io.shareddb.engine.mysql.flavor.mariadb;

import io.shareddb.engine.mysql.flavor.CaptureDialect;
import io.shareddb.engine.mysql.flavor.TransactionFramer;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.protocol.command.ComBinlogDump;
import io.shareddb.protocol.command.ComRegisterReplica;
import io.shareddb.protocol.wire.Payload;
import java.util.List;

/**
 * Requests the binlog as a MariaDB replica does. The position is passed in a session variable, so the engine ignores
 * the file and offset in the dump command.
 */
final class MariaDbCaptureDialect implements CaptureDialect {
    private static final int FIRST_EVENT_OFFSET = 4;

    @Override
    public List<String> setup(Request request) {
        return List.of(
                "SET @master_heartbeat_period=" + request.heartbeat().toNanos(),
                "SET @master_binlog_checksum=@@global.binlog_checksum",
                "SET @mariadb_slave_capability=4",
                "SET @slave_connect_state='" + request.from().text() + "'",
                "SET @slave_gtid_strict_mode=1",
                "SET @slave_gtid_ignore_duplicates=0",
                "SET @rpl_semi_sync_slave=1");
    }

    @Override
    public List<Payload> commands(Request request) {
        return List.of(
                ComRegisterReplica.of(request.replicaId()),
                new ComBinlogDump(FIRST_EVENT_OFFSET, ComBinlogDump.SEND_ANNOTATE_ROWS, request.replicaId(), ""));
    }

    @Override
    public TransactionFramer framer(EnginePosition from) {
        return new MariaDbFramer((MariaDbPosition) from);
    }
}
