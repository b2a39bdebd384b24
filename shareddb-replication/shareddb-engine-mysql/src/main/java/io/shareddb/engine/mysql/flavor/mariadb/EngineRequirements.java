package io.shareddb.engine.mysql.flavor.mariadb;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.client.AdminSession;
import java.util.ArrayList;
import java.util.List;

/** The settings that every role needs. Startup options are checked, and dynamic settings are applied. */
final class EngineRequirements {
    private static final List<String> SETTINGS = List.of(
            "rpl_semi_sync_master_timeout=18446744073709551615",
            "rpl_semi_sync_master_wait_point=AFTER_SYNC",
            "rpl_semi_sync_master_wait_no_slave=1",
            "rpl_semi_sync_master_enabled=1",
            "rpl_semi_sync_slave_enabled=0",
            "gtid_domain_id=0",
            "gtid_strict_mode=1",
            "binlog_format=ROW",
            "binlog_row_image=FULL",
            "binlog_row_metadata=FULL",
            "log_bin_compress=OFF", // Compression would hide rows and markers from the history.
            "binlog_annotate_row_events=OFF");

    private EngineRequirements() {}

    static void check(AdminSession session) {
        List<String> problems = new ArrayList<>();
        String version = session.value("SELECT VERSION()");
        if (!version.contains("MariaDB")) {
            throw new EngineException("the engine is '" + version + "' (expected: MariaDB)");
        }
        if (!session.value("SELECT @@GLOBAL.log_bin").equals("1")) {
            problems.add("log_bin is OFF (start the engine with --log-bin=binlog)");
        }
        if (!session.value("SELECT @@GLOBAL.gtid_domain_id").equals("0")
                || session.value("SELECT @@GLOBAL.gtid_slave_pos").contains(",")
                || session.value("SELECT @@GLOBAL.gtid_binlog_pos").contains(",")) {
            problems.add("the engine uses several GTID domains (expected: domain 0 only)");
        }
        String engine = Catalog.of(session)
                .table("mysql", "gtid_slave_pos")
                .map(TableName::engine)
                .orElseThrow(() -> new EngineException("the table mysql.gtid_slave_pos is missing"));
        if (!engine.equalsIgnoreCase("InnoDB")) {
            problems.add("mysql.gtid_slave_pos is " + engine + " (expected: InnoDB)");
        }
        if (!problems.isEmpty()) {
            throw new EngineException("the engine cannot be used: " + String.join("; ", problems));
        }
    }

    static void apply(AdminSession session) {
        for (String setting : SETTINGS) {
            session.execute("SET GLOBAL " + setting);
        }
    }
}
