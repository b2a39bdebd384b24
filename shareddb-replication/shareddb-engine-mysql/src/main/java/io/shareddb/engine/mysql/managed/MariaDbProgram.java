package io.shareddb.engine.mysql.managed;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.flavor.mariadb.MariaDbExternalDialect;
import io.shareddb.engine.mysql.flavor.mariadb.MariaDbFlavor;
import io.shareddb.log.io.DurableFiles;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Initializes and configures {@code mariadbd}. */
final class MariaDbProgram implements EngineProgram {
    private static final List<String> VERSION_FILES = List.of("mariadb_upgrade_info", "mysql_upgrade_info");

    @Override
    public MySqlFlavor flavor() {
        return new MariaDbFlavor();
    }

    @Override
    public List<String> options(EngineBinaries binaries, int operatorPort) {
        return List.of(
                "--extra-port=" + operatorPort,
                "--extra-max-connections=200",
                "--basedir=" + binaries.base(),
                "--lc-messages-dir=" + binaries.share(),
                "--proxy-protocol-networks=localhost", // the proxy sends client addresses over the Unix socket
                "--skip-ssl", // generating a key delays the start by seconds; the proxy terminates TLS
                "--slave-max-allowed-packet=1G",
                "--binlog-format=ROW",
                "--binlog-annotate-row-events=OFF",
                "--binlog-file-cache-size=262144",
                "--gtid-domain-id=0",
                "--gtid-strict-mode=1",
                // Crash recovery truncates unacknowledged transactions. They are applied again if the Raft log contains
                // them.
                "--init-rpl-role=SLAVE",
                "--replicate-same-server-id=1",
                "--skip-log-slave-updates",
                "--skip-slave-start",
                // Semi-sync is off during startup. Crash recovery writes the DDL that it completes to the binlog, and
                // would wait forever for an acknowledgement.
                "--rpl-semi-sync-master-enabled=0",
                "--rpl-semi-sync-master-wait-point=AFTER_SYNC",
                "--rpl-semi-sync-master-wait-no-slave=1",
                "--rpl-semi-sync-master-timeout=18446744073709551615",
                "--slave-parallel-mode=optimistic",
                // A REVOKE ALL that fails for one of its accounts is logged as a success, so appliers get error 1269.
                "--slave-skip-errors=1269",
                "--slave-transaction-retries=1000",
                "--slave-net-timeout=10");
    }

    @Override
    public void initialize(EngineBinaries binaries, Path data, Path workDirectory, List<String> options)
            throws IOException {
        SystemTables.create(binaries, data, workDirectory, options);
        recordVersion(data, binaries.version());
    }

    @Override
    public boolean isDataDirectory(Path data) {
        return Files.isDirectory(data.resolve("mysql"))
                && Files.isRegularFile(data.resolve("ibdata1"))
                && !Files.exists(data.resolve("mysql.ibd"));
    }

    /**
     * Returns the version in the upgrade info file, or empty if the package does not write one. The engine itself
     * rejects data that it cannot read.
     */
    @Override
    public Optional<EngineVersion> dataVersion(Path data) throws IOException {
        for (String name : VERSION_FILES) {
            Path file = data.resolve(name);
            if (Files.isRegularFile(file)) {
                return Optional.of(EngineVersion.parse(Files.readString(file, StandardCharsets.UTF_8)));
            }
        }
        return Optional.empty();
    }

    @Override
    public void recordVersion(Path data, EngineVersion version) throws IOException {
        DurableFiles.write(data.resolve(VERSION_FILES.get(0)), version + "-MariaDB");
    }

    @Override
    public Optional<String> intermediateSeries(EngineVersion data, EngineVersion engine) {
        return Optional.empty();
    }

    @Override
    public boolean upgradesItself() {
        return false;
    }

    @Override
    public void upgrade(EngineBinaries binaries, EngineAccess access, Path directory) throws IOException {
        new MariaDbUpgrade(binaries, access, directory).run();
    }

    @Override
    public String initFileSql(Credentials operator, Credentials clients, boolean firstStart) {
        return InitFile.forMariaDb(operator, clients, firstStart);
    }

    @Override
    public void restoreOperator(AdminSession session, Credentials operator) {
        new MariaDbExternalDialect().restoreOperatorAccount(session, operator, InitFile.OPERATOR_HOSTS);
    }

    /** Does nothing, because {@code --init-rpl-role=SLAVE} makes the engine truncate its binlog. */
    @Override
    public void truncateUncommitted(Path data, Supplier<EnginePosition> committed) {}
}
