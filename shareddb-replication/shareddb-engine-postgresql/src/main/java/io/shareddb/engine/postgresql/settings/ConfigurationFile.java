package io.shareddb.engine.postgresql.settings;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.shareddb.engine.StartValues;
import io.shareddb.engine.postgresql.process.ServerSettings;
import io.shareddb.engine.postgresql.server.Sql;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configuration file of one run of a server. It is private to the node, and outside the data directory, which is
 * copied between nodes. Thread-safe.
 *
 * <p>The file has the reloadable settings that the cluster may change, and all others are on the command line. A new
 * value that needs a restart goes into the file too, so that the server reports it in {@code pending_restart}.
 */
public final class ConfigurationFile {
    private static final Logger log = LoggerFactory.getLogger(ConfigurationFile.class);
    private static final Duration RELOAD_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);
    private static final String LOAD_TIME = "SELECT pg_conf_load_time()::text";
    private static final String VALUE_AT_RESTART = """
            SELECT CASE WHEN ? THEN boot_val ELSE setting END FROM pg_settings
            WHERE name = ? AND context = 'postmaster'""";

    private final NodeConfiguration configuration;
    private final Path path;
    private final ServerSettings commandLine;
    private final ServerSettings started;
    private volatile Map<String, String> loaded;
    private volatile int sessionLimit;

    ConfigurationFile(NodeConfiguration configuration, ServerSettings settings) throws IOException {
        this.configuration = configuration;
        this.path = Files.createTempFile(configuration.home().sockets(), "postgresql-", ".conf");
        this.started = settings.atLeast(configuration.limits());
        this.sessionLimit = settings.sessionLimit();
        this.loaded = configuration.changeable(settings, false);
        Map<String, String> rest = new HashMap<>(settings.values());
        rest.keySet().removeAll(loaded.keySet());
        this.commandLine = new ServerSettings(rest).with("config_file", path.toString());
        write(loaded);
        for (String name : StartValues.differences(settings.values(), started.values())) {
            if (settings.values().containsKey(name)) {
                log.info(
                        "the engine uses {}={}, because its last primary did",
                        name,
                        started.values().get(name));
            }
        }
    }

    /** Returns the settings with which the server must start. */
    public ServerSettings commandLine() {
        return commandLine;
    }

    /** Returns the number of connections for clients. A lower limit applies at once, because the proxy enforces it. */
    public int sessionLimit() {
        return sessionLimit;
    }

    /** Returns whether the loaded {@code default_transaction_isolation} is serializable. */
    public boolean defaultsToSerializable() {
        return "serializable".equalsIgnoreCase(loaded.get("default_transaction_isolation"));
    }

    NodeConfiguration configuration() {
        return configuration;
    }

    /** Returns the file's values at the server's last reload, by their names in lower case. */
    Map<String, String> values() {
        return loaded;
    }

    /** Brings the file in line with {@code wanted}, and waits until new sessions have its values. Blocks. */
    synchronized void update(ServerSettings wanted, Connection operator) throws IOException, SQLException {
        sessionLimit = Math.min(started.sessionLimit(), wanted.sessionLimit());
        Map<String, String> values = configuration.changeable(wanted, false);
        ServerSettings next = wanted.atLeast(configuration.limits());
        Map<String, String> atRestart = configuration.changeable(next, true);
        Set<String> changed = StartValues.differences(configuration.changeable(started, true), atRestart);
        atRestart.keySet().retainAll(changed);
        values.putAll(atRestart);
        // The server updates pending_restart only for a setting that it finds in the file, so those stay there.
        Set<String> absent = new TreeSet<>(changed);
        absent.addAll(loaded.keySet());
        absent.removeAll(values.keySet());
        for (String name : absent) {
            boolean reset = started.values().containsKey(name) && !next.values().containsKey(name);
            Sql.column(operator, VALUE_AT_RESTART, reset, name).forEach(value -> values.put(name, value));
        }
        if (!values.equals(loaded)) {
            write(values);
            reload(operator);
            loaded = values;
        }
    }

    private void write(Map<String, String> values) throws IOException {
        discardAlterSystem();
        StringBuilder text = new StringBuilder("# Shared DB writes this file. Use shareddb engine-setting.\n");
        new TreeMap<>(values)
                .forEach((name, value) -> text.append(name)
                        .append(" = '")
                        .append(value.replace("\\", "\\\\").replace("'", "''").replace("\n", "\\n"))
                        .append("'\n"));
        Path draft = Files.writeString(Path.of(path + ".new"), text);
        Files.move(draft, path, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Deletes the one file of the data directory that a server reads in any case, and that would override this one. */
    private void discardAlterSystem() throws IOException {
        Path altered = configuration.home().data().resolve("postgresql.auto.conf");
        if (Files.exists(altered)) {
            if (Files.readAllLines(altered, ISO_8859_1).stream().anyMatch(line -> !line.matches("\\s*(#.*)?"))) {
                log.warn("discarding the settings in {}; use ALTER SYSTEM through a node", altered);
            }
            Files.delete(altered);
        }
    }

    /** The postmaster reads the file before it signals its children, so this session is among the last to load it. */
    private static void reload(Connection operator) throws IOException, SQLException {
        String before = Sql.value(operator, LOAD_TIME);
        Sql.execute(operator, "SELECT pg_reload_conf()");
        long deadlineNanos = System.nanoTime() + RELOAD_TIMEOUT.toNanos();
        while (Sql.value(operator, LOAD_TIME).equals(before)) {
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("interrupted while waiting for the engine");
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IOException("the engine has not reloaded its file in " + RELOAD_TIMEOUT.toSeconds() + " s");
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }
}
