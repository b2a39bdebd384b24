package io.shareddb.server;

import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.replication.dump.Spool;
import io.shareddb.replication.dump.SqlScript;
import io.shareddb.replication.engine.Credentials;
import io.shareddb.replication.engine.bulk.BulkConnection;
import io.shareddb.replication.engine.sql.Quoting;
import io.shareddb.replication.folder.DurableFiles;
import io.shareddb.replication.folder.Folders;
import io.shareddb.server.config.AccessConfig;
import io.shareddb.server.config.NodeConfig;
import io.shareddb.server.proxy.MySqlProxy;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates {@code INIT_DB_NAME} and runs the files of {@code INIT_SQL_DIR} when this node is the first leader of a new
 * cluster. The statements pass through the node's own proxy, like those of any client. Thread-safe.
 *
 * <p>A marker file exists while the files run. The node refuses to start with that marker, so that a restart cannot
 * hide a database that was only partly loaded.
 */
final class InitialData {
    private static final Logger log = LoggerFactory.getLogger(InitialData.class);

    /** Undoes the settings of internal sessions that would change the meaning of a user's SQL. */
    private static final String CLIENT_DEFAULTS = "SET NAMES utf8mb4, sql_mode=DEFAULT, time_zone=DEFAULT";

    private enum State {
        WAITING,
        RUNNING,
        DONE
    }

    private final NodeConfig config;
    private final MySqlProxy proxy;
    private final Consumer<Throwable> failed;
    private final Path marker;
    private final AtomicReference<State> state;

    /**
     * Prepares the work, which {@link #watch} starts.
     *
     * @param failed gets the error if a file fails
     * @throws IOException if the files were interrupted or failed at an earlier start
     */
    InitialData(NodeConfig config, MySqlProxy proxy, Consumer<Throwable> failed) throws IOException {
        this.config = config;
        this.proxy = proxy;
        this.failed = failed;
        this.marker = config.dataDirectory().resolve("init.pending");
        AccessConfig access = config.access();
        boolean wanted =
                access.initialDatabase().isPresent() || access.initialScripts().isPresent();
        this.state = new AtomicReference<>(wanted ? State.WAITING : State.DONE);
        if (Files.exists(marker)) {
            throw new IOException("The files of INIT_SQL_DIR did not finish at the first start. To start over, delete"
                    + " the DATA_DIR of all nodes. To keep the partial data, delete " + marker + ".");
        }
    }

    /** Starts the work as soon as {@code member} takes writes, unless the cluster already has a history by then. */
    void watch(ClusterMember member) {
        if (!member.beganEmpty()) { // an adopted database is already initialized
            state.set(State.DONE);
            return;
        }
        member.role().addListener(view -> {
            if (view.writable() && member.archive().committed().seq() > 0) {
                state.compareAndSet(State.WAITING, State.DONE);
            } else if (view.writable() && state.compareAndSet(State.WAITING, State.RUNNING)) {
                Thread thread = new Thread(this::run, "initial-data");
                thread.setDaemon(true);
                thread.start();
            }
        });
    }

    /** Tells whether a node that takes writes is still loading the initial data. */
    boolean isPending() {
        return state.get() != State.DONE;
    }

    private void run() {
        try {
            proxy.listen();
            Optional<String> database = config.access().initialDatabase();
            List<Path> scripts = scripts();
            if (!scripts.isEmpty()) {
                DurableFiles.write(marker, "");
            }
            if (database.isPresent()) {
                try (BulkConnection session = connect()) {
                    session.execute("CREATE DATABASE IF NOT EXISTS " + Quoting.name(database.get()));
                }
                log.info("created the database {}", database.get());
            }
            for (Path script : scripts) {
                log.info("running {}", script);
                execute(script, database);
            }
            Files.deleteIfExists(marker);
            Folders.force(config.dataDirectory());
            state.set(State.DONE);
        } catch (IOException | RuntimeException e) {
            failed.accept(new InitialDataException("cannot load the initial data: " + e.getMessage(), e));
        }
    }

    private List<Path> scripts() throws IOException {
        Optional<Path> directory = config.access().initialScripts();
        if (directory.isEmpty()) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory.get())) {
            return files.filter(file -> file.getFileName().toString().matches("[^.].*\\.sql(\\.gz)?"))
                    .sorted()
                    .toList();
        }
    }

    private void execute(Path file, Optional<String> database) throws IOException {
        try (InputStream stored = Files.newInputStream(file);
                InputStream sql = file.toString().endsWith(".gz") ? new GZIPInputStream(stored) : stored;
                BulkConnection session = connect();
                Spool statement = new Spool(config.dataDirectory())) {
            session.execute(CLIENT_DEFAULTS);
            if (database.isPresent()) {
                session.execute("USE " + Quoting.name(database.get()));
            }
            SqlScript script = new SqlScript(sql);
            while (script.next(statement)) {
                session.execute(statement.read(0), statement.size(), file + ", line " + script.line())
                        .ifPresent(ok -> script.backslashEscapes(!ok.status().has(StatusFlag.NO_BACKSLASH_ESCAPES)));
            }
        }
    }

    private BulkConnection connect() throws IOException {
        return BulkConnection.open(
                new InetSocketAddress(config.ports().bindAddress(), proxy.port()),
                new Credentials(
                        config.access().user(), config.access().password().value()),
                proxy.apiLogin().attributes("127.0.0.1", false));
    }
}
