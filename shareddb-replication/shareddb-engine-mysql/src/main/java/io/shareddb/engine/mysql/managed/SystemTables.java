package io.shareddb.engine.mysql.managed;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.managed.ChildProcess;
import io.shareddb.engine.managed.EngineLog;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Creates a data directory that contains only the system tables, without a test database or accounts that can log in.
 * Replaces {@code mariadb-install-db}, which needs a shell and other tools.
 */
final class SystemTables {
    private static final List<String> SCRIPTS = List.of(
            "system_tables.sql",
            "performance_tables.sql",
            "system_tables_data.sql",
            "fill_help_tables.sql",
            "maria_add_gis_sp_bootstrap.sql",
            "sys_schema.sql");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private SystemTables() {}

    /**
     * Initializes {@code data}, which must exist and be empty. Leaves {@code bootstrap.log} in {@code workDirectory}.
     */
    static void create(EngineBinaries binaries, Path data, Path workDirectory, List<String> options)
            throws IOException {
        Path sql = workDirectory.resolve("bootstrap.sql");
        try (BufferedWriter out = Files.newBufferedWriter(sql, StandardCharsets.ISO_8859_1)) {
            writeSql(binaries, out);
        }
        List<String> command = new ArrayList<>(binaries.baseCommand());
        command.addAll(List.of(
                "--bootstrap",
                "--basedir=" + binaries.base(),
                "--datadir=" + data,
                "--tmpdir=" + workDirectory,
                "--lc-messages-dir=" + binaries.share(),
                "--enforce-storage-engine=",
                "--log-warnings=0",
                "--max-allowed-packet=64M",
                "--net-buffer-length=16K",
                "--innodb-buffer-pool-size=32M",
                "--innodb-log-file-size=16M",
                "--innodb-flush-log-at-trx-commit=0"));
        command.addAll(options);
        EngineOptions.allowRootIfNeeded(command);
        run(command, sql, workDirectory.resolve("bootstrap.log"));
        Files.delete(sql);
    }

    /** Runs the command with which MariaDB or MySQL creates its system tables. */
    static void run(List<String> command, Path input, Path logFile) throws IOException {
        ChildProcess process = ChildProcess.start(command, Path.of("."), input, logFile);
        try {
            if (!process.waitFor(TIMEOUT)) {
                throw failure("took more than " + TIMEOUT.toSeconds() + "s; " + EngineLog.tail(logFile));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EngineException("interrupted while creating the system tables", e);
        } finally {
            process.kill();
        }
        if (process.exitCode() != 0) {
            throw failure(process.describeExit());
        }
    }

    /**
     * Concatenates the scripts. Their bytes are copied unchanged, because comments and help texts use several
     * encodings.
     */
    private static void writeSql(EngineBinaries binaries, Writer out) throws IOException {
        out.write("CREATE DATABASE IF NOT EXISTS mysql;\nUSE mysql;\nSET @auth_root_socket=NULL;\n");
        for (String name : SCRIPTS) {
            Path script = binaries.findScript(name).orElse(null);
            if (script == null) {
                continue; // 10.x has fewer scripts; if an essential one is missing, the next one fails
            }
            for (String line : Files.readAllLines(script, StandardCharsets.ISO_8859_1)) {
                if (!line.contains("@current_hostname")) {
                    out.write(line);
                    out.write('\n');
                }
            }
        }
        out.write("USE mysql;\n");
        TimeZoneTables.write(out);
        out.write("DELETE FROM mysql.global_priv WHERE User<>'mariadb.sys';\n");
        out.write("DELETE FROM mysql.proxies_priv;\n");
    }

    private static EngineException failure(String reason) {
        return new EngineException("cannot create the system tables: " + reason);
    }
}
