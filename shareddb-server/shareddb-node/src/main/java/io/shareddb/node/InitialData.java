package io.shareddb.node;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.dump.Spool;
import io.shareddb.engine.mysql.dump.SqlScript;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.role.NodeState;
import io.shareddb.node.config.NodeConfig;
import io.shareddb.node.member.ClusterMember;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.proxy.mysql.MySqlProxy;
import io.shareddb.proxy.mysql.auth.ApiLogin;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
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
 * <p>The database {@value #MARKER_DATABASE} exists while the files run. It is replicated, so every node stays unready
 * until the files have finished, and neither a restart nor a failover can hide a database that was only partly loaded.
 */
final class InitialData implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(InitialData.class);

    /** Undoes the settings of internal sessions that would change the meaning of a user's SQL. */
    private static final String CLIENT_DEFAULTS = "SET NAMES utf8mb4, sql_mode=DEFAULT, time_zone=DEFAULT";

    private static final String MARKER_DATABASE = "shareddb_initial_load";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private enum State {
        WAITING,
        RUNNING,
        DONE
    }

    private final NodeConfig config;
    private final MySqlProxy proxy;
    private final Consumer<Throwable> onFailure;
    private final List<Path> scripts;
    private final ScheduledExecutorService executor;
    private final AtomicReference<State> state;

    /**
     * Prepares the initial load, which {@link #watch} starts.
     *
     * @param onFailure receives the error if a script fails
     * @throws IOException if the script directory cannot be listed
     */
    InitialData(NodeConfig config, MySqlProxy proxy, Consumer<Throwable> onFailure) throws IOException {
        this.config = config;
        this.proxy = proxy;
        this.onFailure = onFailure;
        this.scripts = listScripts(config.access().initialScripts());
        boolean configured = config.access().initialDatabase().isPresent() || !scripts.isEmpty();
        this.state = new AtomicReference<>(configured ? State.WAITING : State.DONE);
        this.executor = Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("initial-data", true));
    }

    /**
     * Starts the initial load as soon as {@code member} accepts writes, unless the cluster already has data by then.
     */
    void watch(ClusterMember member) {
        if (state.get() == State.DONE) {
            return;
        }
        member.role().addListener(view -> {
            if (view.writable()
                    && member.beganEmpty()
                    && member.archive().committed().seq() == 0
                    && state.compareAndSet(State.WAITING, State.RUNNING)) {
                executor.execute(this::run);
            }
        });
        var unused =
                executor.scheduleWithFixedDelay(() -> poll(member), 0, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Detects that another node, or an earlier run of this node, has finished the initial load. */
    private void poll(ClusterMember member) {
        NodeStatus status = member.roleStatus();
        boolean serving = status.state() == NodeState.FOLLOWING || status.state() == NodeState.LEADING;
        if (state.get() == State.WAITING
                && serving
                && (status.appliedSeq() > 0 || !member.beganEmpty())
                && (scripts.isEmpty() || !hasMarker())) {
            state.compareAndSet(State.WAITING, State.DONE);
        }
        if (state.get() == State.DONE) {
            executor.shutdown();
        }
    }

    private boolean hasMarker() {
        try (BulkConnection session = connectAsCluster()) {
            return !session.rows(
                            "SELECT 1 FROM information_schema.schemata WHERE schema_name = '" + MARKER_DATABASE + "'")
                    .isEmpty();
        } catch (IOException | RuntimeException e) {
            log.debug("cannot tell whether the initial data is complete", e);
            return true;
        }
    }

    /** Returns the reason why the initial load is incomplete, or empty if it is complete. */
    Optional<String> pendingReason() {
        return switch (state.get()) {
            case DONE -> Optional.empty();
            case RUNNING -> Optional.of(NodeStatus.INITIALIZING);
            case WAITING ->
                Optional.of(NodeStatus.INITIALIZING
                        + (scripts.isEmpty()
                                ? ""
                                : " (if a file of INIT_SQL_DIR failed, start over with empty nodes and engines, or run"
                                        + " DROP DATABASE " + MARKER_DATABASE + " to keep the partial data)"));
        };
    }

    private void run() {
        try {
            proxy.listen();
            Optional<String> database = config.access().initialDatabase();
            try (BulkConnection session = connectAsUser()) {
                if (!scripts.isEmpty()) {
                    session.execute("CREATE DATABASE " + MARKER_DATABASE);
                }
                if (database.isPresent()) {
                    session.execute("CREATE DATABASE IF NOT EXISTS " + Quoting.identifier(database.get()));
                    log.info("created the database {}", database.get());
                }
            }
            for (Path script : scripts) {
                log.info("running {}", script);
                execute(script, database);
            }
            if (!scripts.isEmpty()) {
                try (BulkConnection session = connectAsCluster()) {
                    session.execute("DROP DATABASE " + MARKER_DATABASE);
                }
            }
            state.set(State.DONE);
        } catch (IOException | RuntimeException e) {
            onFailure.accept(new InitialDataException("cannot load the initial data: " + e.getMessage(), e));
        }
    }

    private static List<Path> listScripts(Optional<Path> directory) throws IOException {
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
                BulkConnection session = connectAsUser();
                Spool statement = new Spool(config.dataDirectory())) {
            session.execute(CLIENT_DEFAULTS);
            if (database.isPresent()) {
                session.execute("USE " + Quoting.identifier(database.get()));
            }
            SqlScript script = new SqlScript(sql);
            while (script.next(statement)) {
                session.execute(statement.read(0), statement.size(), file + ", line " + script.line())
                        .ifPresent(ok -> script.setBackslashEscapes(!ok.status().has(StatusFlag.NO_BACKSLASH_ESCAPES)));
            }
        }
    }

    private BulkConnection connectAsUser() throws IOException {
        return connect(new Credentials(
                config.access().user(), config.access().password().value()));
    }

    /**
     * Connects with the cluster's internal account, which works even after a script or an administrator has changed the
     * password of {@code DB_USER}.
     */
    private BulkConnection connectAsCluster() throws IOException {
        return connect(new Credentials(ApiLogin.CLUSTER_USER, proxy.apiLogin().key()));
    }

    private BulkConnection connect(Credentials account) throws IOException {
        return BulkConnection.open(
                new InetSocketAddress(config.ports().bindAddress(), proxy.port()),
                account,
                proxy.apiLogin().attributes("127.0.0.1", false));
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
