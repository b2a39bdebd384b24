package io.shareddb.node;

import io.shareddb.api.admin.monitor.ClusterView;
import io.shareddb.api.admin.monitor.NodeView;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.cluster.repair.RestartRequiredException;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.node.config.Setting;
import io.shareddb.node.config.internal.AccessConfig;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.management.ManagementApi;
import io.shareddb.node.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One cluster node that runs in this process. Its engine is a child process or an external server. Thread-safe. Several
 * nodes can run in one JVM, each with its own directory and ports.
 *
 * <pre>{@code
 * try (SharedDbNode node = SharedDbNode.builder().dataDirectory(Path.of("data")).password("secret").start()) {
 *     node.awaitReady(Duration.ofMinutes(1));
 *     Connection connection = node.dataSource().getConnection();
 * }
 * }</pre>
 *
 * <p>The class path must have the module of an engine family, such as {@code shareddb-proxy-mysql}. It also needs the
 * jar with that family's engine, unless {@link Setting#ENGINE_BINARY} names an installed one.
 */
public final class SharedDbNode implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SharedDbNode.class);
    private static final int MAX_PENDING_CALLBACKS = 1_000;

    private final NodeRuntime runtime;
    private final AccessConfig access;
    private final NodeOperations operations = new NodeOperations(this::handle);
    private final CompletionStage<Throwable> failure;
    private final ThreadPoolExecutor callbacks = new ThreadPoolExecutor(
            0,
            1,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_PENDING_CALLBACKS),
            task -> DaemonThreads.create("shareddb-role-listener", task),
            new ThreadPoolExecutor.DiscardOldestPolicy());
    private final List<Consumer<Role>> listeners = new ArrayList<>(); // guarded by this
    private Role role = Role.NONE; // guarded by this

    /** The part that a node currently plays for its clients. */
    public enum Role {
        /** The node's engine executes the cluster's writes. */
        LEADER,
        /** The node follows a leader and forwards its clients' writes there. A witness has this role too. */
        FOLLOWER,
        /** The node is starting, changing its role, repairing its engine or waiting for a leader, or it is closed. */
        NONE
    }

    private SharedDbNode(NodeConfig config) throws IOException {
        access = config.access();
        runtime = NodeRuntime.start(config, view -> changeRole(roleOf(view)));
        // A callback that closes the node must not run on a thread that the shutdown needs or interrupts.
        failure =
                runtime.failure().thenApplyAsync(cause -> cause, task -> DaemonThreads.start("shareddb-failure", task));
    }

    /** Returns a builder for a node. Nothing runs before {@link Builder#start} is called. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Waits until clients can read from this node and a leader is known. If this node is the leader, it must also
     * accept writes.
     *
     * @throws TimeoutException if the node is not ready in time; the message states what it is waiting for
     * @throws IllegalStateException if the node has failed; the cause is that of {@link #failure}
     */
    public void awaitReady(Duration timeout) throws InterruptedException, TimeoutException {
        runtime.awaitReady(timeout);
    }

    /** Returns whether the condition of {@link #awaitReady} holds now. Does not block. */
    public boolean isReady() {
        return runtime.isReady();
    }

    /** Returns the port for clients, which opens when the node has started. */
    public int clientPort() {
        return runtime.clientPort();
    }

    /**
     * Returns the URL with which this process reaches the cluster through this node, whichever node leads. The URL
     * selects the database of {@link Setting#INIT_DB_NAME}, if that is set, and contains no credentials.
     *
     * @throws UnsupportedOperationException if the engine family has no JDBC driver
     */
    public String jdbcUrl() {
        return runtime.jdbcUrl();
    }

    /**
     * Returns an unpooled data source for {@link #jdbcUrl}, which logs in as {@link Setting#DB_USER} with the builder's
     * password. Its connections fail until the node is {@linkplain #awaitReady ready}.
     *
     * @throws UnsupportedOperationException if the engine family has no JDBC driver
     */
    public DataSource dataSource() {
        return dataSource(access.user(), access.password().value());
    }

    /** Returns a data source like {@link #dataSource()} for another account, such as one with fewer privileges. */
    public DataSource dataSource(String user, String password) {
        return new NodeDataSource(jdbcUrl(), user, password);
    }

    /**
     * Returns the state of the whole cluster, as this node last saw it. Does not wait for other nodes.
     *
     * @throws IllegalStateException if this node is closed
     */
    public ClusterStatus status() {
        ClusterView view = management().monitor().view();
        ClusterStatus.Health health = switch (view.health().level()) {
            case "ok" -> ClusterStatus.Health.OK;
            case "warn" -> ClusterStatus.Health.WARNING;
            default -> ClusterStatus.Health.ERROR;
        };
        return new ClusterStatus(
                health,
                view.health().sentence(),
                view.answeredBy(),
                Optional.ofNullable(view.leader()),
                Long.parseLong(view.committedSeq()),
                view.quorum().canLose(),
                view.nodes().stream().map(SharedDbNode::describe).toList());
    }

    private static ClusterStatus.Node describe(NodeView node) {
        boolean follows = node.hasState(NodeState.FOLLOWING) || node.hasState(NodeState.STALLED);
        Long lag = node.lagTransactions();
        return new ClusterStatus.Node(
                node.id(),
                node.leads() ? Role.LEADER : follows ? Role.FOLLOWER : Role.NONE,
                node.reachable(),
                node.healthy(),
                node.reason(),
                lag == null ? OptionalLong.empty() : OptionalLong.of(lag));
    }

    /**
     * Moves the leadership to the best follower, whichever node leads, and waits until that follower accepts writes.
     * The operation continues after a timeout or an interrupt.
     *
     * @return the name of the new leader
     * @throws OperationFailedException if no follower can take over, or if open transactions do not end in time
     * @throws IllegalStateException if this node is closed
     */
    public String switchover(Duration timeout) throws OperationFailedException, InterruptedException, TimeoutException {
        return operations.switchover("", timeout);
    }

    /** Works like {@link #switchover(Duration)}, but moves the leadership to the member with the given name. */
    public String switchover(String node, Duration timeout)
            throws OperationFailedException, InterruptedException, TimeoutException {
        if (node.isEmpty()) {
            throw new IllegalArgumentException("node: empty (expected: the name of a member)");
        }
        return operations.switchover(node, timeout);
    }

    /**
     * Backs up all databases while writes continue, and waits until the backup is stored, also in any
     * {@link Setting#BACKUP_TARGET}. A follower does the work if one is ready. The operation continues after a timeout
     * or an interrupt.
     *
     * @param name a label of at most 100 characters, which need not be unique
     * @throws OperationFailedException if no node can create the backup, or if it fails
     * @throws IllegalStateException if this node is closed
     */
    public BackupInfo backUp(String name, Duration timeout)
            throws OperationFailedException, InterruptedException, TimeoutException {
        return operations.backUp(name, timeout);
    }

    private ForwardedResponse handle(ForwardedRequest request) throws Exception {
        return management().server().handleEmbedded(request);
    }

    private ManagementApi management() {
        if (callbacks.isShutdown()) {
            throw new IllegalStateException("the node is closed");
        }
        return runtime.management();
    }

    /**
     * Returns the node's role. A leader that is cut off learns of its successor with a delay, so the role is not a
     * lock. The cluster itself never acknowledges a commit of a deposed leader.
     */
    public synchronized Role role() {
        changeRole(roleOf(runtime.role())); // The node can be ready before it has announced its role.
        return role;
    }

    /**
     * Calls {@code listener} with the current role, and then with each new one. All listeners of a node run in order
     * on one thread that does no other work, so they may block and use the database. The node logs their exceptions.
     */
    public synchronized void onRoleChange(Consumer<Role> listener) {
        announce(role(), listener);
        listeners.add(listener);
    }

    private static Role roleOf(RoleView view) {
        if (view.writable()) {
            return Role.LEADER;
        }
        boolean follows = view.state() == NodeState.FOLLOWING || view.state() == NodeState.STALLED;
        return follows && view.leader().isPresent() ? Role.FOLLOWER : Role.NONE;
    }

    private synchronized void changeRole(Role next) {
        if (next != role && !callbacks.isShutdown()) {
            role = next;
            listeners.forEach(listener -> announce(next, listener));
        }
    }

    private void announce(Role next, Consumer<Role> listener) {
        callbacks.execute(() -> {
            try {
                listener.accept(next);
            } catch (RuntimeException e) {
                log.warn("a listener failed on the role {}", next, e);
            }
        });
    }

    /**
     * Returns a stage that completes with the cause when the node cannot continue and must be closed, for example
     * because its disk failed or its cluster rejected it. A callback may close the node. See {@link #needsRestart}.
     */
    public CompletionStage<Throwable> failure() {
        return failure;
    }

    /**
     * Returns whether the node has failed only because it had to discard its log, or is being promoted. Close it then,
     * and start a new node on the same directory at once. That node rejoins the cluster.
     */
    public boolean needsRestart() {
        return runtime.failure().toCompletableFuture().getNow(null) instanceof RestartRequiredException;
    }

    /**
     * Transfers the leadership, lets clients finish, and stops the engine. Blocks for a few seconds, or up to
     * {@code HANDOVER_WAIT} while no follower can take over. Listeners receive {@link Role#NONE} last, possibly after
     * this method has returned. Idempotent.
     */
    @Override
    public void close() {
        runtime.close();
        synchronized (this) {
            changeRole(Role.NONE);
            callbacks.shutdown();
        }
    }

    /**
     * Configures and starts a {@link SharedDbNode}. Unset values use the defaults of {@link Setting}. The builder does
     * not read environment variables. Not thread-safe.
     */
    public static final class Builder {
        private final Map<Setting, String> settings = new EnumMap<>(Setting.class);

        private Builder() {}

        /**
         * Sets the data directory, which must not be shared with another node. The node creates it if it is missing.
         */
        public Builder dataDirectory(Path directory) {
            return set(Setting.DATA_DIR, directory.toString());
        }

        /**
         * Sets the password of {@link Setting#DB_USER}, which is used by clients and on the engine. The password is
         * required and must be the same on every node.
         */
        public Builder password(String password) {
            return set(Setting.DB_INIT_PASS, password);
        }

        /**
         * Sets all nodes of the cluster, including this one, as {@code host:port} of their cluster ports. Also sets the
         * number of nodes that form the cluster at its first start. Without peers, the node forms a single-node
         * cluster.
         */
        public Builder peers(String... peers) {
            set(Setting.PEERS, String.join(",", peers));
            return set(Setting.CLUSTER_SIZE, String.valueOf(Math.max(1, peers.length)));
        }

        /**
         * Sets the ports of this node.
         *
         * @param clientPort the port for database clients
         * @param adminPort the port of the web UI and the management API
         * @param clusterPort the port for other nodes
         */
        public Builder ports(int clientPort, int adminPort, int clusterPort) {
            set(Setting.CLIENT_PORT, String.valueOf(clientPort));
            set(Setting.ADMIN_PORT, String.valueOf(adminPort));
            return set(Setting.CLUSTER_PORT, String.valueOf(clusterPort));
        }

        /** Sets any setting. The value has the same syntax as in an environment variable. */
        public Builder set(Setting setting, String value) {
            settings.put(setting, value);
            return this;
        }

        /**
         * Locks the directory and binds the ports. The node then forms or joins its cluster in the background.
         *
         * @throws io.shareddb.node.config.ConfigException if any setting is invalid; the message lists all problems
         * @throws IOException if the data directory or a port is unavailable; the message names it
         */
        public SharedDbNode start() throws IOException {
            return new SharedDbNode(NodeConfig.read(Map.of(), settings));
        }
    }
}
