package io.shareddb.engine.mysql;

import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.backup.BackupEngine;
import io.shareddb.engine.backup.RestoreEngine;
import io.shareddb.engine.check.Checksummer;
import io.shareddb.engine.monitor.StatusReader;
import io.shareddb.engine.mysql.admin.MySqlStatusReader;
import io.shareddb.engine.mysql.check.MySqlChecksummer;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.relay.RelayGate;
import io.shareddb.engine.mysql.restore.MySqlRestoreEngine;
import io.shareddb.engine.spi.AdminCapabilities;
import io.shareddb.engine.spi.EngineConfig;
import io.shareddb.log.history.LogHistory;
import java.util.Optional;
import java.util.function.Supplier;

/** Provides the admin features for MariaDB and MySQL. Thread-safe. */
public final class MySqlCapabilities implements AdminCapabilities {
    private final MySqlProcess process;
    private final Checksummer checksummer;

    public MySqlCapabilities(MySqlProcess process, LogHistory history, RelayGate gate) {
        this.process = process;
        this.checksummer = new MySqlChecksummer(process, history, gate);
    }

    @Override
    public Optional<Checksummer> checksummer() {
        return Optional.of(checksummer);
    }

    @Override
    public Optional<BackupEngine> backupEngine(EngineConfig config, Supplier<EngineProcess> engine) {
        return Optional.of(new MySqlBackupEngine(config, () -> MySqlProcess.of(engine.get())));
    }

    @Override
    public Optional<RestoreEngine> restoreEngine(RestoreEngine.Cluster cluster) {
        return Optional.of(new MySqlRestoreEngine(cluster));
    }

    @Override
    public Optional<StatusReader> statusReader() {
        return Optional.of(new MySqlStatusReader(process));
    }
}
