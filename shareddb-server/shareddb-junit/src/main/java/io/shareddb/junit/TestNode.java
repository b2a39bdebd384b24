package io.shareddb.junit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.shareddb.engine.spi.EngineProvider;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import io.shareddb.node.config.Setting;
import io.shareddb.node.config.internal.SettingSources;
import io.shareddb.node.layout.ClusterSecretFile;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.node.layout.PidFile;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.slf4j.LoggerFactory;

/** One node of a {@link TestCluster}: an operator and its engine. Thread-safe. */
public final class TestNode {
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final HttpClient HTTP = HttpClient.newBuilder()
            .connectTimeout(POLL_TIMEOUT)
            .version(HttpClient.Version.HTTP_1_1)
            .build();

    private enum Lifecycle {
        STOPPED,
        STARTED,
        /** Another program, such as {@code shareddb up}, runs the operator. */
        ATTACHED
    }

    private final int index;
    private final Path clusterDirectory;
    private final TestFamily family;
    private final NodeLayout layout;
    private final Map<String, String> environment;
    private final Operator operator;
    private final List<LogTail> logs;
    private volatile Lifecycle lifecycle = Lifecycle.STOPPED;

    TestNode(int index, Path clusterDirectory, NodeMode mode, TestFamily family, Map<String, String> settings) {
        String name = "node" + (index + 1);
        Path output = clusterDirectory.resolve(name + ".out");
        this.index = index;
        this.clusterDirectory = clusterDirectory;
        this.family = family;
        this.layout = new NodeLayout(clusterDirectory.resolve(name));
        this.environment = new ConcurrentHashMap<>(settings);
        this.operator = mode == NodeMode.PROCESS ? new OperatorProcess(layout, output) : new EmbeddedOperator();
        this.logs = List.of(new LogTail(layout.operatorLog()), new LogTail(output));
        environment.put(Setting.NODE_NAME.name(), name);
        environment.put(Setting.DATA_DIR.name(), layout.directory().toString());
    }

    /** Returns the zero-based index of this node in {@link TestCluster#nodes}. */
    public int index() {
        return index;
    }

    /** Returns the name: {@code node1} for index 0, and so on. */
    public String name() {
        return setting(Setting.NODE_NAME);
    }

    /** Returns the address on which the node listens. */
    public String host() {
        return setting(Setting.BIND_ADDRESS);
    }

    /** Returns the port for database clients. */
    public int clientPort() {
        return Integer.parseInt(setting(Setting.CLIENT_PORT));
    }

    /** Returns the port of the management API and the web UI. */
    public int adminPort() {
        return Integer.parseInt(setting(Setting.ADMIN_PORT));
    }

    /** Returns the cluster port, which carries the traffic between nodes. */
    public int clusterPort() {
        return Integer.parseInt(setting(Setting.CLUSTER_PORT));
    }

    /**
     * Returns the engine's own port on 127.0.0.1.
     *
     * @throws IllegalStateException if the node reports no engine
     */
    public int enginePort() {
        int port = status(REQUEST_TIMEOUT).at("/engine/port").asInt();
        if (port == 0) {
            throw new IllegalStateException(name() + " reports no engine");
        }
        return port;
    }

    /** Returns a MongoDB URI like {@link TestCluster#connectionString}, which lists only this node. */
    public String connectionString() {
        return family.connectionString(host() + ":" + clientPort(), "", user(), setting(Setting.DB_INIT_PASS));
    }

    /** Returns the URL of the management API, without a trailing slash. */
    public String url() {
        return "http://" + host() + ":" + adminPort();
    }

    /** Returns the node's data directory. */
    public Path directory() {
        return layout.directory();
    }

    NodeLayout layout() {
        return layout;
    }

    /** Changes a setting for the next {@link #start}. An empty value selects the default. */
    public TestNode set(Setting setting, String value) {
        return setEnvironment(setting.name(), value);
    }

    /** Sets an environment variable of the operator's process for the next {@link #start}. */
    public TestNode setEnvironment(String name, String value) {
        environment.put(name, value);
        return this;
    }

    /** Sets the three ports for the next {@link #start} to {@code firstPort} and the two that follow it. */
    public TestNode setPorts(int firstPort) {
        return setPorts(firstPort, firstPort + 1, firstPort + 2);
    }

    TestNode setPorts(int clientPort, int adminPort, int clusterPort) {
        return set(Setting.CLIENT_PORT, String.valueOf(clientPort))
                .set(Setting.ADMIN_PORT, String.valueOf(adminPort))
                .set(Setting.CLUSTER_PORT, String.valueOf(clusterPort));
    }

    /**
     * Selects the version of Shared DB for the next {@link #start}.
     *
     * @param jar {@code shareddb-server.jar} in a distribution or in a built checkout
     * @throws IllegalStateException unless the mode is {@link NodeMode#PROCESS}
     */
    public TestNode useLauncher(Path jar) {
        operator.useLauncher(jar);
        return this;
    }

    /** Returns a copy of the operator's settings and other environment variables. */
    public Map<String, String> environment() {
        return Map.copyOf(environment);
    }

    String user() {
        String user = environment.getOrDefault(Setting.DB_USER.name(), "");
        return user.isEmpty() ? family.defaultUser() : user;
    }

    String setting(Setting setting) {
        String value = environment.getOrDefault(setting.name(), "");
        return value.isEmpty() ? setting.defaultText() : value;
    }

    /**
     * Starts the node unless it is already running, and returns before it is ready.
     *
     * @throws IOException if its directory or a port is not available
     */
    public synchronized TestNode start() throws IOException {
        if (lifecycle == Lifecycle.STOPPED) {
            Files.createDirectories(layout.directory());
            if (setting(Setting.CLUSTER_SECRET).isEmpty()) {
                Path secret = ClusterSecretFile.findOrCreate(clusterDirectory);
                set(Setting.CLUSTER_SECRET_FILE, secret.toString());
            }
            Map<String, String> variables = new HashMap<>(environment);
            if (setting(Setting.ENGINE_HOST).isEmpty()) { // An operator process would size the cache for the machine.
                EngineProvider provider = EngineProvider.find(setting(Setting.ENGINE_FAMILY));
                variables.putIfAbsent(
                        Setting.ENGINE_MEMORY.name(), SettingSources.defaultText(Setting.ENGINE_MEMORY, provider));
            }
            operator.start(variables);
            lifecycle = Lifecycle.STARTED;
        }
        return this;
    }

    /** Stops the node gracefully, and waits for it to exit. A leader transfers its leadership first. Idempotent. */
    public void stop() {
        shutDown(operator::stop);
    }

    /**
     * Sends SIGKILL to the operator and the engine. The node stays down until {@link #start}.
     *
     * @throws IllegalStateException unless the mode is {@link NodeMode#PROCESS}
     */
    public void kill() {
        shutDown(operator::kill);
    }

    private synchronized void shutDown(Runnable action) {
        if (lifecycle == Lifecycle.ATTACHED) {
            throw new IllegalStateException("cannot stop " + name() + ": another program runs it");
        }
        if (lifecycle == Lifecycle.STARTED) {
            action.run();
            lifecycle = Lifecycle.STOPPED;
        }
        forwardLogs();
    }

    /** Sends SIGKILL to all processes of the engine, and waits for them to exit. The operator then restarts it. */
    public void killEngine() {
        Processes.killTree(enginePid());
    }

    /** Sends SIGSTOP to all processes of the engine. The operator may replace an engine that stays suspended. */
    public void suspendEngine() {
        Processes.suspendTree(enginePid());
    }

    /** Sends SIGCONT to all processes of the engine. */
    public void resumeEngine() {
        Processes.resumeTree(enginePid());
    }

    void attach() {
        lifecycle = Lifecycle.ATTACHED;
    }

    boolean isAttached() {
        return lifecycle == Lifecycle.ATTACHED;
    }

    boolean isStopped() {
        return lifecycle == Lifecycle.STOPPED;
    }

    void requireNotFailed() {
        operator.requireNotFailed();
    }

    void forwardLogs() {
        logs.forEach(tail -> tail.forwardTo(LoggerFactory.getLogger("io.shareddb.junit." + name())));
    }

    /**
     * Returns the operator's process id, or 0 if it is not running. For an embedded node, this is the id of the test
     * JVM.
     */
    public long operatorPid() {
        return livePid(layout.operatorPid());
    }

    /** Returns the engine's process id, or 0 if it is not running. */
    public long enginePid() {
        return livePid(layout.enginePid());
    }

    private static long livePid(Path file) {
        long pid = PidFile.read(file).orElse(0);
        return pid > 0 && Processes.isAlive(pid) ? pid : 0;
    }

    /** Returns the last exit code of the operator's process, or empty if it has not exited since {@link #start}. */
    public OptionalInt lastExitCode() {
        return operator.lastExitCode();
    }

    /**
     * Opens a client connection without TLS, which the caller closes. An empty {@code database} selects none on MariaDB
     * and MySQL, and {@code postgres} on PostgreSQL.
     */
    public Connection connect(String database) throws SQLException {
        return connect(database, "");
    }

    /**
     * Opens a client connection like {@link #connect(String)}, with additional driver options.
     *
     * @param options options of Connector/J or pgjdbc, each beginning with {@code &}
     */
    public Connection connect(String database, String options) throws SQLException {
        return connect(host(), clientPort(), database, options);
    }

    /** Opens a connection to the engine that bypasses the operator. A write on it can make the node diverge. */
    public Connection connectEngine() throws SQLException {
        return connectEngine("");
    }

    /** Opens a connection like {@link #connectEngine()}, to {@code database}. */
    public Connection connectEngine(String database) throws SQLException {
        JsonNode port = status(REQUEST_TIMEOUT).at("/engine/port");
        if (port.isMissingNode()) {
            throw new SQLException(name() + " reports no engine", "08001");
        }
        return connect("127.0.0.1", port.asInt(), database, "");
    }

    /**
     * Opens a connection like {@link #connectEngine(String)} with all privileges, which {@code DB_USER} lacks on
     * PostgreSQL. The search path is then only {@code pg_catalog}.
     */
    public Connection connectSuperuser(String database) throws SQLException {
        return family.connectSuperuser(this, database);
    }

    /** Returns the engine's table checksums, privileges and schema objects. Equal engines return equal maps. */
    public Map<String, String> engineContent() throws SQLException {
        return family.content(this);
    }

    private Connection connect(String host, int port, String database, String options) throws SQLException {
        return DriverManager.getConnection(
                family.nodeUrl(host + ":" + port, database) + options, user(), setting(Setting.DB_INIT_PASS));
    }

    /** Executes {@code statements} in order on one new client connection. */
    public void execute(String... statements) throws SQLException {
        try (Connection connection = connect("");
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /**
     * Returns the node's own entry in {@code GET /v1/cluster}, or a {@code MissingNode} if the node does not respond.
     */
    public JsonNode status() {
        return status(POLL_TIMEOUT);
    }

    /**
     * Returns the sequence number of the last commit that the node knows.
     *
     * @throws IllegalStateException if the node does not respond within 30 seconds
     */
    public long committedSeq() {
        JsonNode status = status(REQUEST_TIMEOUT);
        if (status.isMissingNode()) {
            throw new IllegalStateException(name() + " reports no status");
        }
        return status.path("committedSeq").asLong();
    }

    private JsonNode status(Duration timeout) {
        for (JsonNode node : knownNodes(timeout)) {
            if (node.path("name").asText().equals(name())
                    && node.path("ui").asText().endsWith(":" + adminPort())) {
                return node;
            }
        }
        return MissingNode.getInstance();
    }

    /** Returns the names of the nodes whose status, as this node last received it, satisfies {@code condition}. */
    Set<String> knownNames(Predicate<JsonNode> condition) {
        return StreamSupport.stream(knownNodes(POLL_TIMEOUT).spliterator(), false)
                .filter(condition)
                .map(node -> node.path("name").asText())
                .collect(Collectors.toSet());
    }

    private JsonNode knownNodes(Duration timeout) {
        try {
            return JSON.readTree(send("GET", "/v1/cluster", "", timeout).body()).path("nodes");
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }

    /**
     * Returns the state, such as {@code LEADING} or {@code FOLLOWING}, or an empty string if the node does not respond.
     */
    public String state() {
        return status().path("state").asText();
    }

    /** Returns the node's explanation of its state, which is empty for a healthy node. */
    public String reason() {
        return status().path("reason").asText();
    }

    /** Returns whether the node serves reads, according to {@code /readyz}. */
    public boolean isReady() {
        return httpStatus("/readyz") == 200;
    }

    /** Returns whether the node is the leader and accepts writes, according to {@code /primary}. */
    public boolean isLeader() {
        return httpStatus("/primary") == 200;
    }

    /**
     * Waits until {@link #status} satisfies {@code condition}.
     *
     * @param expected a description of the condition, for the timeout message
     * @throws AssertionError after two minutes
     */
    public void await(String expected, Predicate<JsonNode> condition) {
        Poll.until(() -> name() + " " + expected + "; " + status(), TIMEOUT, () -> condition.test(status()));
    }

    /** Returns the status code of {@code GET path}, or 0 if the node does not respond. */
    public int httpStatus(String path) {
        try {
            return send("GET", path, "", POLL_TIMEOUT).statusCode();
        } catch (IOException e) {
            return 0;
        }
    }

    /**
     * Calls the management API as an administrator.
     *
     * @param json the request body, or an empty string
     * @throws IOException if the request fails or takes more than 30 seconds
     */
    public HttpResponse<String> send(String method, String path, String json) throws IOException {
        return send(method, path, json, REQUEST_TIMEOUT);
    }

    private HttpResponse<String> send(String method, String path, String json, Duration timeout) throws IOException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url() + path))
                .timeout(timeout)
                .header(
                        "Authorization",
                        "Bearer " + Files.readString(layout.apiToken()).strip())
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json))
                .build();
        try {
            return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted during " + request, e);
        }
    }

    @Override
    public String toString() {
        return name();
    }
}
