package io.shareddb.proxy.postgresql.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.channel.EventLoop;
import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.engine.postgresql.wire.Fields;
import io.shareddb.engine.postgresql.wire.MessageWriter;
import io.shareddb.engine.postgresql.wire.StartupPacket;
import io.shareddb.engine.postgresql.wire.TransactionStatus;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.core.SessionMemory;
import io.shareddb.proxy.endpoint.Pump;
import io.shareddb.proxy.postgresql.auth.Login;
import io.shareddb.proxy.postgresql.link.Frame;
import io.shareddb.proxy.postgresql.link.LeaderReport;
import io.shareddb.proxy.postgresql.link.Link;
import io.shareddb.proxy.postgresql.node.ProxyNode;
import io.shareddb.proxy.postgresql.sql.Effect;
import io.shareddb.proxy.postgresql.sql.Effects;
import io.shareddb.proxy.stats.ProxyCounter;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The data and the connections of one session, which all its parts share. Event loop only. */
final class Session {
    private final ProxyNode node;
    private final Principal principal;
    private final StartupPacket.CancelRequest key;
    private final Link client;
    private final Pump pump;
    private final SessionMemory memory;
    private final SessionState state;
    private @Nullable Backend standby;
    private @Nullable Backend leader;
    private @Nullable String roleId;
    private long seenSeq;
    private int writerRound = -1;

    Session(ProxyNode node, Principal principal, StartupPacket.CancelRequest key, Link client, Pump pump) {
        this.node = node;
        this.principal = principal;
        this.key = key;
        this.client = client;
        this.pump = pump;
        this.memory = new SessionMemory(node.memory(), pump::runLater);
        this.state = new SessionState(memory);
        this.seenSeq = principal.minSeq();
    }

    ProxyNode node() {
        return node;
    }

    Principal principal() {
        return principal;
    }

    Login login() {
        return principal.login();
    }

    /** Returns whether {@code id} is the OID that the session's first backend reported for its role. */
    boolean checkRoleId(String id) {
        roleId = roleId == null ? id : roleId;
        return roleId.equals(id);
    }

    boolean isPeer() {
        return principal.origin() == Principal.Origin.PEER;
    }

    /** Returns the key that the client was sent. Its process ID is the session's ID. */
    StartupPacket.CancelRequest key() {
        return key;
    }

    Link client() {
        return client;
    }

    Pump pump() {
        return pump;
    }

    EventLoop loop() {
        return client.channel().eventLoop();
    }

    SessionMemory memory() {
        return memory;
    }

    SessionState state() {
        return state;
    }

    ProxyConfig.Timeouts timeouts() {
        return node.config().timeouts();
    }

    void count(ProxyCounter counter) {
        node.metrics().increment(counter);
    }

    /** Counts this session among those that commit on this node's engine. */
    void countWriter() {
        writerRound = node.metrics().writers().recordCommit(writerRound);
    }

    /** Returns the session's value of a custom setting, or an empty string. */
    String setting(String name) {
        return state.snapshot().settings().getOrDefault(name, login().settings().getOrDefault(name, ""));
    }

    /** Returns whether the client is in an aborted transaction that no backend has. */
    boolean isAbortedWithoutBackend() {
        return state.status() == TransactionStatus.FAILED
                && (standby == null || standby.status() == TransactionStatus.IDLE)
                && (leader == null || leader.status() == TransactionStatus.IDLE);
    }

    boolean mayHoldLocks() {
        return state.inTransaction()
                || state.isPinned()
                || state.transactionEffects().has(Effect.WRITES);
    }

    @Nullable
    Backend standby() {
        return standby;
    }

    @Nullable
    Backend leader() {
        return leader;
    }

    void forEachBackend(Consumer<Backend> action) {
        if (standby != null) {
            action.accept(standby);
        }
        if (leader != null) {
            action.accept(leader);
        }
    }

    void attach(Backend backend) {
        backend.link().onEvent(pump::run);
        if (backend.kind() == Backend.Kind.STANDBY) {
            standby = backend;
        } else {
            leader = backend;
        }
    }

    /** Closes a backend, which rolls back its transaction. */
    void detach(Backend backend) {
        standby = backend.equals(standby) ? null : standby;
        leader = backend.equals(leader) ? null : leader;
        if (backend.status() != TransactionStatus.IDLE) {
            state.onTransactionLost();
        }
        backend.close();
    }

    /** Returns a sequence number that covers everything that this session has written, or has read on the leader. */
    long seenSeq() {
        return seenSeq;
    }

    /** Makes later reads see everything that the leader has reported so far. */
    void onReport(LeaderReport report) {
        seenSeq = Math.max(seenSeq, report.seq());
        node.progress().recordSeen(report.seq());
        node.progress().recordCatalogChange(report.catalogSeq());
    }

    /** Records this leader's progress before a message that reveals commits, and passes it on to a peer. */
    void reportProgress(Backend source, Effects effects) {
        if (source.kind() == Backend.Kind.PRIMARY) {
            LeaderReport report = new LeaderReport(
                    node.host().history().committedSeq(), node.progress().catalogSeq(), effects);
            onReport(report);
            if (isPeer()) {
                report.write(client.output());
            }
        }
    }

    /** Forwards a notification. Clients recognize their own by the process ID of their key. */
    void forwardNotification(Backend source, Frame notification) {
        reportProgress(source, Effects.NONE);
        if (Fields.int32(notification.body()) == source.key().processId()) {
            notification.head().setInt(0, key.processId());
        }
        if (notification.isWhole()) {
            notification.write(client.output());
        }
    }

    /** Sends a {@code ParameterStatus}, whose texts have one character per byte. Every node looks like a primary. */
    void sendParameter(String name, String value) {
        state.onParameter(name, value);
        MessageWriter.begin(client.output(), BackendMessages.PARAMETER_STATUS)
                .string(name, ISO_8859_1)
                .string(name.equals("in_hot_standby") ? "off" : value, ISO_8859_1)
                .end();
    }
}
