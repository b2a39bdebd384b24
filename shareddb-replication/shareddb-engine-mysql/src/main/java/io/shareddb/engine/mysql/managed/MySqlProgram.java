package io.shareddb.engine.mysql.managed;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.managed.ChildProcess;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.flavor.mysql.BinlogTail;
import io.shareddb.engine.mysql.flavor.mysql.MySqlExternalDialect;
import io.shareddb.engine.mysql.flavor.mysql.OracleMySqlFlavor;
import io.shareddb.log.io.DurableFiles;
import io.shareddb.log.io.Folders;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Initializes and configures {@code mysqld}. The engine does not load values saved by {@code SET PERSIST}, so all
 * options are on its command line.
 */
final class MySqlProgram implements EngineProgram {
    /** The file with the engine's {@code server_uuid}. The engine generates a new one if the file is missing. */
    private static final String SERVER_UUID_FILE = "auto.cnf";

    private static final String VERSION_FILE = "shareddb-version";
    private static final List<EngineVersion> LONG_TERM_SERIES =
            List.of(new EngineVersion(8, 4, 0), new EngineVersion(9, 7, 0));

    @Override
    public MySqlFlavor flavor() {
        return new OracleMySqlFlavor();
    }

    @Override
    public List<String> options(EngineBinaries binaries, int operatorPort) {
        return List.of(
                "--admin-address=127.0.0.1",
                "--admin-port=" + operatorPort,
                "--tls-version=", // no TLS: the proxy terminates it
                "--auto-generate-certs=OFF",
                "--mysqlx=OFF",
                // With SQL-layer foreign keys (9.6 and later), REPLACE cascades on a replica but not on its source.
                "--loose-innodb-native-foreign-keys=ON",
                "--secure-file-priv=", // allows any directory, as on MariaDB
                "--replica-max-allowed-packet=1G",
                "--gtid-mode=ON",
                "--enforce-gtid-consistency=ON",
                "--log-replica-updates=OFF",
                "--skip-replica-start",
                "--loose-replica-parallel-type=LOGICAL_CLOCK", // the default since 8.0.27
                "--replica-preserve-commit-order=ON",
                "--replica-transaction-retries=1000",
                "--replica-net-timeout=10",
                "--innodb-status-output-locks=ON", // adds lock waits to SHOW ENGINE INNODB STATUS
                "--plugin-load-add=semisync_source.so",
                "--plugin-load-add=mysql_clone.so", // required for sending file snapshots
                "--loose-rpl-semi-sync-source-wait-point=AFTER_SYNC",
                "--loose-rpl-semi-sync-source-wait-no-replica=1",
                "--loose-rpl-semi-sync-source-timeout=18446744073709551615");
    }

    @Override
    public void initialize(EngineBinaries binaries, Path data, Path workDirectory, List<String> options)
            throws IOException {
        Path sql = workDirectory.resolve("time-zones.sql");
        try (Writer out = Files.newBufferedWriter(sql, StandardCharsets.UTF_8)) {
            TimeZoneTables.write(out);
        }
        List<String> command = new ArrayList<>(binaries.baseCommand());
        EngineOptions.allowRootIfNeeded(command);
        command.addAll(List.of(
                "--initialize-insecure",
                EngineOptions.dataOption(data),
                "--init-file=" + sql,
                "--skip-log-bin",
                "--tls-version=",
                "--auto-generate-certs=OFF",
                "--secure-file-priv=",
                "--performance-schema=OFF",
                "--loose-innodb-redo-log-capacity=32M"));
        command.addAll(options);
        SystemTables.run(command, ChildProcess.NO_INPUT, workDirectory.resolve("initialize.log"));
        Files.deleteIfExists(data.resolve(SERVER_UUID_FILE)); // each copy of the template gets its own UUID
        Files.delete(sql);
    }

    @Override
    public boolean isDataDirectory(Path data) {
        return Files.isRegularFile(data.resolve("mysql.ibd")) && Files.isRegularFile(data.resolve("ibdata1"));
    }

    @Override
    public Optional<EngineVersion> dataVersion(Path data) throws IOException {
        Path file = data.resolve(VERSION_FILE);
        return Files.exists(file) ? Optional.of(EngineVersion.parse(Files.readString(file))) : Optional.empty();
    }

    @Override
    public void recordVersion(Path data, EngineVersion version) throws IOException {
        DurableFiles.write(data.resolve(VERSION_FILE), version.toString());
    }

    /**
     * Returns the next long-term series, which no upgrade may skip.
     *
     * @see <a href="https://dev.mysql.com/doc/refman/8.4/en/upgrade-paths.html">Upgrade paths</a>
     */
    @Override
    public Optional<String> intermediateSeries(EngineVersion data, EngineVersion engine) {
        return LONG_TERM_SERIES.stream()
                .filter(series -> series.isNewerSeriesThan(data) && engine.isNewerSeriesThan(series))
                .map(EngineVersion::series)
                .findFirst();
    }

    @Override
    public boolean upgradesItself() {
        return true;
    }

    @Override
    public void upgrade(EngineBinaries binaries, EngineAccess access, Path directory) {}

    @Override
    public String initFileSql(Credentials operator, Credentials clients, boolean firstStart) {
        return InitFile.forMySql(operator, clients, firstStart);
    }

    @Override
    public void restoreOperator(AdminSession session, Credentials operator) {
        new MySqlExternalDialect().restoreOperatorAccount(session, operator, InitFile.OPERATOR_HOSTS);
    }

    /**
     * Truncates the binlog, and resets the server UUID if anything was removed. Transaction numbers then start again
     * under the new UUID, so the GTID of a truncated transaction is never reused.
     */
    @Override
    public void truncateUncommitted(Path data, Supplier<EnginePosition> committed) throws IOException {
        if (BinlogTail.of(data, "binlog").truncate(committed.get())) {
            Files.deleteIfExists(data.resolve(SERVER_UUID_FILE));
            Folders.force(data);
        }
    }
}
