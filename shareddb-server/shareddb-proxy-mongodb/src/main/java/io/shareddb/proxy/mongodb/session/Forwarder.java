package io.shareddb.proxy.mongodb.session;

import io.shareddb.engine.backup.RestoreFence;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.engine.mongodb.wire.WriteTargets;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import io.shareddb.proxy.core.SwitchoverHold;
import io.shareddb.proxy.endpoint.Origin;
import io.shareddb.proxy.endpoint.Pump;
import io.shareddb.proxy.mongodb.auth.Login;
import io.shareddb.proxy.mongodb.auth.LoginReplay;
import io.shareddb.proxy.mongodb.command.Command;
import io.shareddb.proxy.mongodb.command.CommandRules;
import io.shareddb.proxy.mongodb.command.ProxyError;
import io.shareddb.proxy.mongodb.command.ReplyStatus;
import io.shareddb.proxy.mongodb.command.SettingsCommand;
import io.shareddb.proxy.stats.ProxyCounter;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a session's requests to the current primary, and repeats them after a failover where that is safe. A peer's
 * forwarder uses one connection to this node's engine, and leaves all retries to the peer. Event loop only.
 */
final class Forwarder {
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    /** The time in which a deposed leader may still report the outcome of a command that cannot be repeated. */
    private static final Duration DEPOSED_GRACE = Duration.ofSeconds(1);

    /** How long unacknowledged writes may wait behind a slow command after their client has left. */
    private static final Duration UNACKNOWLEDGED_LINGER = Duration.ofHours(1);

    private static final Duration SETTINGS_TIMEOUT = Duration.ofMinutes(1);

    private final ProxyNode node;
    private final Link client;
    private final Login login;
    private final Pump pump;
    private final boolean peer;
    private final CursorSearch cursors;
    private boolean cursorsOnly;
    private @Nullable Backend backend;
    private boolean established; // A backend has been ready.
    private long reconnectNanos = System.nanoTime();
    private OptionalLong suspectSinceNanos = OptionalLong.empty();
    private long seenBytes;

    Forwarder(ProxyNode node, Link client, Login login, Pump pump, Origin origin) {
        this.node = node;
        this.client = client;
        this.login = login;
        this.pump = pump;
        this.peer = origin == Origin.PEER;
        this.cursors = new CursorSearch(node, client, target -> connect(target, true));
    }

    /** Makes a peer's forwarder use this node's engine whichever node leads. */
    void setCursorsOnly(boolean value) {
        cursorsOnly = value;
    }

    private Backend connect(NodeId target, boolean forCursors) {
        return new Backend(
                node, target, forCursors, login.identity(), client.channel().eventLoop(), pump::run);
    }

    /** Does all work on {@code exchange} that is possible without waiting. */
    void advance(Exchange exchange) {
        if (cursors.isActive()) {
            cursors.advance(exchange);
            return;
        }
        if (exchange.phase() == Exchange.Phase.WAITING) {
            route(exchange);
        }
        Backend current = backend;
        if (current != null && isInFlight(exchange)) {
            exchange.transfer(current.link(), client).ifPresent(reply -> onReply(exchange, reply, current));
            if (isInFlight(exchange) && isLost(exchange, current)) {
                onLost(exchange);
            }
        }
        if (exchange.phase() == Exchange.Phase.WAITING) {
            pollLater();
        }
    }

    private static boolean isInFlight(Exchange exchange) {
        return switch (exchange.phase()) {
            case SENDING, EXECUTING, RELAYING -> true;
            case WAITING, STORING, DONE, BROKEN -> false;
        };
    }

    private void route(Exchange exchange) {
        RoleView role = node.host().role();
        NodeId leader = cursorsOnly ? node.host().localId() : role.leader().orElse(null);
        releaseUnusable(role);
        if (peer && (leader == null || !node.isSelf(leader) || (established && backend == null))) {
            giveUp(exchange, "this node has lost the primary");
        } else if (cursorsOnly && CursorSearch.isBanned(role)) {
            if (exchange.hasWaited(CursorSearch.BAN_GRACE)) {
                giveUp(exchange, "this node serves no reads");
            }
        } else if (leader == null || isHeld(exchange, role, leader)) {
            checkDeadline(exchange);
        } else if (backend != null) {
            dispatch(exchange, backend);
        } else if (System.nanoTime() - reconnectNanos >= 0) {
            backend = connect(leader, cursorsOnly);
        } else {
            checkDeadline(exchange);
        }
    }

    private boolean isHeld(Exchange exchange, RoleView role, NodeId leader) {
        return node.isSelf(leader)
                && !cursorsOnly
                && (!role.writable() || exchange.hold().blocks(role, () -> holdKind(exchange)));
    }

    /** The first request of a peer restores its client's login. */
    private SwitchoverHold.Kind holdKind(Exchange exchange) {
        return peer && !established
                ? SwitchoverHold.Kind.BRIEF
                : exchange.command().holdKind();
    }

    /** Lets {@code exchange} pass a switchover if its kind allows that. Returns whether it can advance now. */
    boolean admit(Exchange exchange, boolean nested) {
        return exchange.phase() == Exchange.Phase.WAITING && exchange.hold().admit(holdKind(exchange), nested);
    }

    private void checkDeadline(Exchange exchange) {
        Duration limit = node.config().timeouts().leaderWait();
        if (exchange.hasWaited(limit)) {
            node.metrics().increment(ProxyCounter.LEADER_TIMEOUTS);
            String hint = node.host().role().leader().isEmpty() ? ", and this node may lack a quorum" : "";
            giveUp(exchange, "no primary was reachable within " + limit.toMillis() + "ms (LEADER_WAIT)" + hint);
        }
    }

    private void dispatch(Exchange exchange, Backend target) {
        Command command = exchange.command();
        if (target.state() == Backend.State.DENIED) {
            close();
            if (login.isLoggedIn()) {
                exchange.abort(ProxyError.loginOutdated(command, exchange.possiblyExecuted()));
            } else {
                exchange.complete(ProxyError.WRONG_PASSWORD.replyTo(command.envelope()), ReplyStatus.FAILED);
            }
        } else if (target.state() == Backend.State.READY) {
            boolean opensTunnel = peer && !established;
            established = true;
            if (opensTunnel
                    || (command.kind() == Command.Kind.LOGIN_CONTINUE
                            && !target.serverFinal().isEmpty())) {
                exchange.complete(
                        command.envelope().reply(LoginReplay.completion(target.serverFinal())), ReplyStatus.OK);
            } else if (!isFenced(exchange)) {
                start(exchange, target);
            } else if (command.scope() == Command.Scope.OPEN_TRANSACTION // The restore may need its locks.
                    || exchange.hasWaited(node.config().timeouts().leaderWait())) {
                refuse(exchange, ProxyError.refusedForNow(command, "a restore is in progress or unfinished"));
            }
        }
    }

    /** A commit passes, because it may repeat one that has succeeded. A restore aborts open transactions itself. */
    private boolean isFenced(Exchange exchange) {
        Command command = exchange.command();
        RestoreFence fence = node.host().restoreFence().orElse(null);
        return fence != null
                && fence.isClosed()
                && isLocal()
                && login.isLoggedIn()
                && !login.isSystem()
                && (command.kind() == Command.Kind.WRITE
                        || (command.kind() == Command.Kind.READ && command.isInTransaction()))
                && WriteTargets.anyMatch(
                        exchange.request(), namespace -> WriteTargets.isSelected(namespace, fence.selection()));
    }

    private void start(Exchange exchange, Backend target) {
        Command command = exchange.command();
        Optional<ProxyError> refusal = isLocal() && command.needsSpace() && login.isLoggedIn()
                ? node.host()
                        .writeRefusalReason()
                        .map(reason -> ProxyError.refusedForNow(command, reason))
                        .or(() -> CommandRules.checkRestrictions(command, exchange.request(), target.seesClient()))
                : Optional.empty();
        boolean changesSettings = isLocal()
                && login.isLoggedIn()
                && !login.isSystem()
                && SettingsCommand.changesSettings(command, exchange.request());
        if (changesSettings && refusal.isEmpty()) { // The client's node may have another version.
            refusal = SettingsCommand.findRefusal(command, exchange.request())
                    .map(reason -> ProxyError.refused(command.name(), reason));
        }
        if (refusal.isPresent()) {
            refuse(exchange, refusal.get());
            return;
        }
        if (command.isInTransaction() && login.isLoggedIn()) {
            node.transactions().record(command, client.channel().id());
        }
        if (!command.envelope().expectsReply() && login.isLoggedIn()) {
            target.link().setLinger(UNACKNOWLEDGED_LINGER);
        }
        suspectSinceNanos = OptionalLong.empty();
        exchange.startSending(changesSettings ? new SettingsCommand(command, exchange.request()) : null);
    }

    private void refuse(Exchange exchange, ProxyError error) {
        node.transactions().recordRefusal(exchange.command(), exchange.request());
        fail(exchange, error);
    }

    private void onReply(Exchange exchange, Message reply, Backend source) {
        ReplyStatus status = ReplyStatus.of(reply);
        SettingsCommand settings = exchange.settings();
        if (settings != null && settings.isPermittedBy(reply)) {
            store(exchange, settings, reply);
        } else if (!peer && status.lostPrimary()) {
            retry(exchange, status == ReplyStatus.NOT_PRIMARY);
        } else if (!peer && CursorSearch.lacksCursor(exchange.command(), reply) && exchange.restart()) {
            cursors.start(reply, source.target());
            pump.run();
        } else if (status == ReplyStatus.REJECTED && exchange.possiblyExecuted()) {
            fail(exchange, ProxyError.unknownOutcome(exchange.command()));
        } else {
            exchange.complete(reply, status);
        }
    }

    private void store(Exchange exchange, SettingsCommand settings, Message probeReply) {
        String author = login.user();
        exchange.startStoring();
        CompletionStage<Message> change =
                node.engine().changeSettings(engine -> settings.execute(engine, probeReply, author));
        pump.await(change, SETTINGS_TIMEOUT, result -> {
            Message reply = result.orElseGet(() -> ProxyError.unfinishedChange("the change did not finish")
                    .replyTo(exchange.command().envelope()));
            exchange.complete(reply, ReplyStatus.of(reply));
        });
    }

    /** A stalled or partitioned leader closes no connection, so the role decides when to stop waiting for it. */
    private boolean isLost(Exchange exchange, Backend current) {
        boolean relaying = exchange.phase() == Exchange.Phase.RELAYING;
        boolean waitsForClient = relaying && current.link().input().isReadable();
        if (!current.link().isOpen()) {
            return !waitsForClient;
        }
        RoleView role = node.host().role();
        boolean deposed = current.isDeposed(role);
        boolean keepsCursor = deposed
                && exchange.command().kind() == Command.Kind.GET_MORE
                && node.host().runningNodes().contains(current.target());
        if (waitsForClient || keepsCursor || (role.leader().isPresent() && !deposed)) {
            suspectSinceNanos = OptionalLong.empty();
            return false;
        }
        if (suspectSinceNanos.isEmpty() || seenBytes != current.link().receivedBytes()) {
            suspectSinceNanos = OptionalLong.of(System.nanoTime());
            seenBytes = current.link().receivedBytes();
        }
        pollLater();
        Duration grace = exchange.command().isRepeatable() && !relaying ? Duration.ZERO : DEPOSED_GRACE;
        Duration patience = deposed ? grace : node.config().timeouts().leaderWait();
        return System.nanoTime() - suspectSinceNanos.getAsLong() >= patience.toNanos();
    }

    private void onLost(Exchange exchange) {
        if (backend != null && backend.state() == Backend.State.CLOSED) {
            exchange.countLostConnection();
            if (isWorking(exchange)) {
                node.metrics().engineConnectionLosses.increment();
            }
        }
        if (peer || exchange.phase() == Exchange.Phase.RELAYING) {
            exchange.abort();
        } else {
            retry(exchange, exchange.phase() == Exchange.Phase.EXECUTING);
        }
    }

    private void retry(Exchange exchange, boolean delivered) {
        disconnect(node.host().role());
        if (exchange.endAttempt(delivered)) {
            node.metrics().increment(ProxyCounter.RETRIED_STATEMENTS);
            pump.run();
        } else {
            giveUp(exchange, "the primary has changed");
        }
    }

    /** Ends an exchange that waits for a primary. */
    void giveUp(Exchange exchange, String reason) {
        fail(exchange, ProxyError.notExecuted(exchange.command(), reason));
    }

    /** Reports {@code error}, unless an earlier attempt may have succeeded. */
    private void fail(Exchange exchange, ProxyError error) {
        Command command = exchange.command();
        if (!command.envelope().expectsReply()) {
            exchange.abort(); // The sender of unacknowledged writes would otherwise never notice.
            return;
        }
        if (exchange.possiblyExecuted() && command.writes()) {
            boolean uncommitted = command.isInTransaction() && !command.endsTransaction();
            node.metrics().increment(uncommitted ? ProxyCounter.ROLLBACKS : ProxyCounter.UNKNOWN_OUTCOMES);
        }
        if (command.mayAuthenticate()) {
            close(); // The backend may be restoring a login that has now failed.
        }
        ProxyError reported = exchange.possiblyExecuted() ? ProxyError.unknownOutcome(command) : error;
        exchange.complete(reported.replyTo(command.envelope()), ReplyStatus.FAILED);
    }

    private void pollLater() {
        if (!pump.isWaiting()) {
            pump.pause(RETRY_DELAY);
        }
    }

    /** Closes a backend that has failed or whose node no longer leads. No request may be in flight. */
    void releaseUnusable(RoleView role) {
        if (backend != null && (backend.state() == Backend.State.CLOSED || backend.isDeposed(role))) {
            disconnect(role);
        }
    }

    private void disconnect(RoleView role) {
        reconnectNanos = System.nanoTime() + (backend != null && backend.isDeposed(role) ? 0 : RETRY_DELAY.toNanos());
        close();
    }

    /** Ends the delay before the next connection attempt. */
    void roleChanged() {
        reconnectNanos = System.nanoTime();
    }

    /** Returns whether this node's engine executes {@code exchange}. Commands that wait for events do not count. */
    boolean isWorking(Exchange exchange) {
        Command command = exchange.command();
        return isLocal()
                && (isInFlight(exchange) || exchange.phase() == Exchange.Phase.STORING)
                && exchange.phase() != Exchange.Phase.RELAYING
                && !command.isHello()
                && command.kind() != Command.Kind.GET_MORE;
    }

    boolean isLocal() {
        return backend != null && backend.isLocal();
    }

    void flush() {
        if (backend != null) {
            backend.flush();
        }
    }

    /** Closes the backends. The next request opens another one. */
    void close() {
        cursors.close();
        if (backend != null) {
            backend.close();
            backend = null;
        }
    }
}
