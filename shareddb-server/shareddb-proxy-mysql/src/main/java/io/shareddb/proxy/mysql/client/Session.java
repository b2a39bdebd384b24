package io.shareddb.proxy.mysql.client;

import io.netty.channel.Channel;
import io.netty.util.NetUtil;
import io.shareddb.protocol.auth.Nonce;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.handshake.LoginAttempt;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.Topology;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.core.ApiLogin;
import io.shareddb.proxy.core.NodeMemory;
import io.shareddb.proxy.core.SessionMemory;
import io.shareddb.proxy.endpoint.ProxyProtocol;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.auth.Authentication;
import io.shareddb.proxy.mysql.auth.PeerLogin;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.cluster.ClusterAccess;
import io.shareddb.proxy.mysql.cluster.EngineCache;
import io.shareddb.proxy.mysql.state.SessionConnections;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.stats.ProxyMetrics;
import io.shareddb.proxy.stats.StatementAuthor;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The data of one client's session: identity, state and backends. The classes that process a command share it, and it
 * calls none of them. Event loop only, except for {@link #id}, {@link #isPeer} and {@link #engineId}.
 */
public final class Session {
    private final ProxyNode node;
    private final AppliedWatermark watermark;
    private final long id;
    private final ClientConnection client;
    private final SessionMemory memory;
    private final SessionConnections backends = new SessionConnections();

    private Capabilities capabilities = Capabilities.NONE;
    private Map<String, String> attributes = Map.of();
    private @Nullable Accounts accounts;
    private @Nullable SessionLogin login;
    private @Nullable Nonce nonce;
    private @Nullable TextRow replica;
    private boolean readOnly;
    private StatementAuthor author = StatementAuthor.CLIENT;
    private SessionState state = new SessionState();
    private int writerRound = -1;

    public Session(ProxyNode node, NodeMemory memory, AppliedWatermark watermark, long id, ClientConnection client) {
        this.node = node;
        this.watermark = watermark;
        this.id = id;
        this.client = client;
        this.memory = new SessionMemory(memory, client::resumeLater);
    }

    /** Adopts the options that the client sent in its handshake. */
    public void admit(LoginAttempt attempt, boolean isPeer, ApiLogin api) {
        client.peer(isPeer);
        capabilities = attempt.capabilities();
        nonce = attempt.nonce();
        attributes = new LinkedHashMap<>(
                PeerLogin.withoutPeerAttributes(attempt.login().attributes()));
        attributes.putAll(api.trustedAttributes(attempt.login().attributes(), isPeer));
        readOnly = api.isReadOnly(attempt.login().attributes());
        if (api.isApiLogin(attempt.login().attributes())) {
            author = ApiLogin.author(attempt.login().attributes());
        }
    }

    /** Sets the account and the collation with which backends log in. */
    public void logIn(SessionLogin.Principal principal, int collation) {
        login = new SessionLogin(capabilities, attributes, collation, principal);
    }

    /** Sets the accounts in which {@link #hasFormerPassword} looks. */
    public void accounts(Accounts source) {
        accounts = source;
    }

    /**
     * Returns whether the password has changed since the login, if the engine would count it as a wrong one. Completes
     * on the event loop, and never fails.
     */
    public CompletionStage<Boolean> hasFormerPassword(SessionLogin.Principal principal) {
        Accounts.Account account = principal.account();
        if (accounts == null || account.passwordVersion() == 0) {
            return CompletableFuture.completedFuture(false);
        }
        return accounts.find(account.user(), principal.address())
                .handleAsync(
                        (found, failure) -> failure == null
                                && found.map(entry -> entry.account().passwordVersion())
                                        .filter(version -> version != 0 && version != account.passwordVersion())
                                        .isPresent(),
                        channel().eventLoop());
    }

    /** Makes new backends use the engine's default collation. */
    public void useDefaultCollation() {
        if (login != null) {
            login = login.withDefaultCollation();
        }
    }

    /** Replaces the session state with an empty one. */
    public void resetState() {
        state.discard();
        state = new SessionState();
    }

    /** Returns the connection id that was sent in the greeting. May be called from any thread. */
    public long id() {
        return id;
    }

    /** Returns whether the client is another node's proxy. May be called from any thread. */
    public boolean isPeer() {
        return client.isPeer();
    }

    public boolean isClosed() {
        return client.isClosed();
    }

    public Channel channel() {
        return client.channel();
    }

    public ClientConnection client() {
        return client;
    }

    /** Returns whether the session is prevented from writing, whatever it executes. */
    public boolean isReadOnly() {
        return readOnly;
    }

    /**
     * Returns the id of the session's connection to this node's engine while this node is the leader, or 0. May be
     * called from any thread.
     */
    public long engineId() {
        return backends.engineId();
    }

    /** Returns the current configuration. */
    public ProxyConfig config() {
        return node.config();
    }

    /** Returns the time on the clock of the session's deadlines. */
    public long nanoTime() {
        return node.nanoTime().getAsLong();
    }

    public ClusterAccess clusterAccess() {
        return node.access();
    }

    public Topology cluster() {
        return node.cluster();
    }

    /** Returns whether the session does the cluster's own work, such as the check of an API token. */
    public boolean isInternal() {
        return user().equals(Authentication.CLUSTER_USER);
    }

    /** Returns the view of the history through which this session obtains a read index and reports its demand. */
    public CommittedHistory historyForReads() {
        return isInternal() ? cluster().history().forInternalReads() : cluster().history();
    }

    public EngineCache engine() {
        return node.engine();
    }

    public ProxyMetrics metrics() {
        return node.metrics();
    }

    public Capabilities capabilities() {
        return capabilities;
    }

    public SessionState state() {
        return state;
    }

    public SessionMemory memory() {
        return memory;
    }

    public SessionConnections backends() {
        return backends;
    }

    /** Returns whether the management API uses this session to undo a transaction with {@code BINLOG} statements. */
    public boolean replaysRows() {
        return attributes.containsKey(ApiLogin.REPLAY_ATTRIBUTE);
    }

    /** Returns whether this follower's engine serves the session's statements, except those that need the leader. */
    public boolean servesLocally() {
        return state.lastRole() == ConnectionRole.READER;
    }

    /** Returns the session's login; empty until the password has been verified. */
    public Optional<SessionLogin> login() {
        return Optional.ofNullable(login);
    }

    /** Returns the name of the session's account; empty until the password has been verified. */
    public String user() {
        return login == null ? "" : login.principal().account().user();
    }

    public StatementAuthor author() {
        return author;
    }

    public Optional<Accounts.Account> account() {
        return login().map(login -> login.principal().account());
    }

    /** Returns the nonce with which the client authenticated; empty before the login. */
    public Optional<Nonce> nonce() {
        return Optional.ofNullable(nonce);
    }

    /** Counts this session as a writer, because it has committed on this node's engine. */
    public void countAsWriter() {
        writerRound = node.metrics().writers().recordCommit(writerRound);
    }

    /** Records that the client may know of the transaction {@code seq}, so reads on this node must see it. */
    public void recordSeen(long seq) {
        state.position().advanceMinSeq(seq);
        watermark.recordSeen(seq);
    }

    /** Returns the server id, host, port and UUID with which the client has registered as a replica. */
    public Optional<TextRow> replica() {
        return Optional.ofNullable(replica);
    }

    public void replica(TextRow registration) {
        replica = registration;
    }

    /** Returns the port that the client has dialed. */
    public int serverPort() {
        return ProxyProtocol.serverAddress(channel(), config()).getPort();
    }

    /** Returns the client's address and port; empty before the login. */
    public String clientAddress() {
        SessionLogin currentLogin = login;
        return currentLogin != null && channel().remoteAddress() instanceof InetSocketAddress
                ? NetUtil.toSocketAddressString(
                        currentLogin.principal().address().getHostAddress(),
                        ProxyProtocol.clientAddress(channel()).getPort())
                : "";
    }

    /**
     * Begins the next command, unless a backend is still unwritable because of earlier commands that have no response.
     */
    public void nextCommand() {
        if (backends.areWritable()) {
            client.nextCommand();
        }
    }
}
