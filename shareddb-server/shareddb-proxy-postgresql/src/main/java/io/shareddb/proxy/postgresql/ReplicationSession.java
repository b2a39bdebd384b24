package io.shareddb.proxy.postgresql;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBufUtil;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.engine.postgresql.wire.FrontendMessages;
import io.shareddb.engine.postgresql.wire.StartupPacket;
import io.shareddb.engine.postgresql.wire.TransactionStatus;
import io.shareddb.engine.role.RoleView;
import io.shareddb.proxy.endpoint.Pump;
import io.shareddb.proxy.postgresql.auth.Login;
import io.shareddb.proxy.postgresql.link.FatalException;
import io.shareddb.proxy.postgresql.link.Frame;
import io.shareddb.proxy.postgresql.link.Link;
import io.shareddb.proxy.postgresql.link.ProxyErrors;
import io.shareddb.proxy.postgresql.node.Connector;
import io.shareddb.proxy.postgresql.node.ProxyNode;
import io.shareddb.proxy.postgresql.session.Principal;
import io.shareddb.proxy.postgresql.sql.Classifier;
import io.shareddb.proxy.postgresql.sql.Effect;
import io.shareddb.proxy.postgresql.sql.Effects;
import io.shareddb.proxy.postgresql.sql.Refusals;
import io.shareddb.proxy.postgresql.sql.SqlStatement;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Relays a connection for logical replication to the leader's engine. The engine decodes a commit as soon as it has
 * flushed it, so the leader's node holds each message until a quorum has the WAL that preceded it. The session ends
 * with the leadership, and the consumer then resumes from its slot. Event loop only.
 *
 * @see <a href="https://www.postgresql.org/docs/current/protocol-replication.html">Streaming replication protocol</a>
 */
@SuppressWarnings("FutureReturnValueIgnored") // Each callback handles failures itself.
final class ReplicationSession {
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);
    private static final Duration CONFIRM_TIMEOUT = Duration.ofMinutes(1);

    /** The engine accepts these on a logical connection too. They would expose its files and all of its WAL. */
    private static final Pattern PHYSICAL =
            Pattern.compile("\\W*(BASE_BACKUP|UPLOAD_MANIFEST|(START_REPLICATION|CREATE_REPLICATION_SLOT)"
                    + "(?!\\s+(SLOT\\s+)?(\\w+|\"\\w+\")\\s+(TEMPORARY\\s+)?LOGICAL\\b))");

    /** The effects that only an ordinary session handles. */
    private static final Effects UNSUPPORTED = Effects.of(
            Effect.EXPOSES_COMMITS,
            Effect.ASSIGNS_UNKNOWN,
            Effect.CHANGES_CATALOG,
            Effect.SUBSCRIBES,
            Effect.COPIES_IN);

    private final ProxyNode node;
    private final Principal principal;
    private final Link client;
    private final Pump pump;
    private final long startNanos = System.nanoTime();
    private RoleView openedIn;
    private @Nullable CompletableFuture<Connector.Connected> connecting;
    private @Nullable Link backend;
    private @Nullable ErrorResponse failure;
    private Phase phase = Phase.IDLE;
    private long confirmedBytes;

    private enum Phase {
        IDLE,
        /** The client's next message waits, so that the session sees the effect of each command first. */
        EXECUTING,
        STREAMING
    }

    ReplicationSession(ProxyNode node, Principal principal, Link client, Pump pump) {
        this.node = node;
        this.principal = principal;
        this.client = client;
        this.pump = pump;
        this.openedIn = node.host().role();
    }

    /**
     * Does all work that is possible without waiting.
     *
     * @throws FatalException if the session must end
     */
    void advance() {
        Link server = backend;
        if (failure != null) {
            end(failure);
        } else if (server == null) {
            if (!pump.isWaiting()) {
                connect();
            }
        } else if (isStale()) {
            end(ProxyErrors.REPLICATION_ENDED);
        } else {
            relay(client, server, this::checkRequest);
            relay(server, client, frame -> isConfirmed(server, frame));
            server.flush();
            if (!server.isOpen() && !pump.isWaiting() && client.hasRoom()) {
                end(ProxyErrors.REPLICATION_ENDED);
            }
        }
    }

    private void end(ErrorResponse error) {
        if (backend == null || !backend.hasTail()) {
            throw new FatalException(error);
        }
        client.close(); // The client has a part of a message.
    }

    private boolean isStale() {
        RoleView role = node.host().role();
        return role.writable() != openedIn.writable()
                || role.epoch() != openedIn.epoch()
                || !role.leader().equals(openedIn.leader());
    }

    private void connect() {
        openedIn = node.host().role();
        Optional<? extends SocketAddress> address = openedIn.writable()
                ? node.engine().server().map(server -> UnixDomainSocketAddress.of(server.socket()))
                : node.host().leaderAddress();
        Duration limit = node.config().timeouts().leaderWait();
        if (!openedIn.writable() && principal.origin() == Principal.Origin.PEER) {
            throw new FatalException(ProxyErrors.NOT_LEADER);
        } else if (address.isEmpty()) {
            retry(limit);
            return;
        }
        boolean local = openedIn.writable();
        if (local && !node.engine().senders().tryAcquire()) {
            throw new FatalException(ProxyErrors.TOO_MANY_SENDERS);
        }
        Login login = principal.login();
        var attempt = node.connector()
                .connect(client.channel().eventLoop(), address.get(), local ? login.forEngine() : login.forPeer(false));
        connecting = attempt;
        attempt.whenComplete((connected, error) -> {
            Runnable release = () -> node.engine().senders().release(local ? 1 : 0);
            if (connected == null) {
                release.run();
            } else {
                connected.link().channel().closeFuture().addListener(closed -> release.run());
                greet(connected);
            }
        });
        pump.await(
                attempt.handle((connected, error) -> error),
                node.config().timeouts().handshake().multipliedBy(2),
                error -> {
                    if (error.orElse(null) instanceof FatalException refused
                            && !ProxyErrors.isUnavailable(refused.error())) {
                        failure = refused.error();
                    } else if (backend == null) {
                        retry(limit);
                    }
                });
    }

    private void retry(Duration limit) {
        if (System.nanoTime() - startNanos >= limit.toNanos()) {
            failure = ProxyErrors.noLeader(limit);
        }
        pump.pause(RETRY_DELAY);
    }

    private void greet(Connector.Connected connected) {
        backend = connected.link();
        confirmedBytes = connected.link().consumedBytes();
        connected.link().onEvent(pump::run);
        connected
                .parameters()
                .forEach((name, value) -> BackendMessages.parameterStatus(client.output(), name, value, ISO_8859_1));
        // No session has this key, so a cancel request has no effect.
        TransactionStatus.IDLE.write(
                new StartupPacket.CancelRequest(connected.key().processId(), 0).writeKey(client.output()));
    }

    private static void relay(Link from, Link to, Predicate<Frame> admits) {
        while (to.hasRoom() && from.input().isReadable()) {
            if (from.hasTail()) {
                to.output().writeBytes(from.readTail());
                continue;
            }
            Frame frame = from.peek();
            if (frame == null || !admits.test(frame)) {
                return;
            }
            from.consume(frame);
            frame.write(to.output());
        }
    }

    /** Ends the session at a command that could bypass the quorum. The engine refuses the extended protocol. */
    private boolean checkRequest(Frame frame) {
        if (phase == Phase.EXECUTING || (phase == Phase.STREAMING && frame.type() == FrontendMessages.QUERY)) {
            return false;
        }
        if (frame.type() == FrontendMessages.QUERY) {
            phase = Phase.EXECUTING;
            byte[] text = ByteBufUtil.getBytes(frame.head());
            SqlStatement statement =
                    Classifier.classify(text, 0, Math.max(0, text.length - 1), Classifier.Syntax.STANDARD);
            if (PHYSICAL.matcher(new String(text, ISO_8859_1)).lookingAt()) {
                failure = Refusals.refuse("physical replication", "it could expose WAL that no quorum has");
            } else if (statement.refusal() != null) {
                failure = statement.refusal();
            } else if (!frame.isWhole() || statement.effects().hasAny(UNSUPPORTED) || statement.alterSystem() != null) {
                failure = Refusals.refuse("this statement on a replication connection", "use an ordinary session");
            }
        }
        if (failure != null) {
            pump.run();
        }
        return failure == null;
    }

    /** Returns whether the engine's next message may go to the client. Otherwise the pump waits. */
    private boolean isConfirmed(Link server, Frame frame) {
        if (!openedIn.writable() || server.consumedBytes() < confirmedBytes) {
            return onResponse(frame);
        }
        if (!pump.isWaiting()) {
            long receivedBytes = server.receivedBytes();
            boolean onlyData = phase == Phase.STREAMING || frame.type() == BackendMessages.COPY_DATA;
            CompletionStage<Boolean> confirmation = node.engine()
                    .server()
                    .map(onlyData ? PostgresServer::confirmFlushed : PostgresServer::confirmCommits)
                    .orElseGet(() -> CompletableFuture.completedFuture(false));
            pump.await(confirmation, CONFIRM_TIMEOUT, confirmed -> {
                if (confirmed.orElse(false)) {
                    confirmedBytes = receivedBytes;
                } else {
                    failure = ProxyErrors.REPLICATION_ENDED;
                }
            });
        }
        return false;
    }

    /** Follows the phases, and ends a session that has renamed itself in order to acknowledge commits. */
    private boolean onResponse(Frame frame) {
        if (frame.type() == BackendMessages.COPY_BOTH_RESPONSE || frame.type() == BackendMessages.READY_FOR_QUERY) {
            phase = frame.type() == BackendMessages.READY_FOR_QUERY ? Phase.IDLE : Phase.STREAMING;
            pump.run();
        } else if (frame.type() == BackendMessages.PARAMETER_STATUS
                && frame.head()
                        .toString(ISO_8859_1)
                        .equalsIgnoreCase("application_name\0" + PostgresServer.QUORUM_APPLICATION + "\0")) {
            failure = Refusals.refuse("this application_name", "it belongs to the cluster");
            pump.run();
        }
        return failure == null;
    }

    void close() {
        if (connecting != null) {
            connecting.cancel(false);
        }
        if (backend != null) {
            backend.close();
        }
    }
}
