package io.shareddb.proxy.mongodb.session;

import io.shareddb.engine.mongodb.wire.BsonCursor;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import io.shareddb.proxy.mongodb.command.Command;
import io.shareddb.proxy.mongodb.command.ReplyStatus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Offers a command to the other engines after the primary has reported its cursor as unknown, because a former primary
 * keeps its cursors. Each engine receives the command at most once, so no batch is skipped. Event loop only.
 */
final class CursorSearch {
    /** The time in which a former leader compares its settings with the new leader's, and so ends its ban. */
    static final Duration BAN_GRACE = Duration.ofSeconds(5);

    private static final int CURSOR_NOT_FOUND = 43;

    private final ProxyNode node;
    private final Link client;
    private final Function<NodeId, Backend> connector;
    private final Deque<NodeId> candidates = new ArrayDeque<>();
    private @Nullable Message notFound; // The primary's reply while a search runs.
    private @Nullable Backend backend; // Stays open for the next batch.

    CursorSearch(ProxyNode node, Link client, Function<NodeId, Backend> connector) {
        this.node = node;
        this.client = client;
        this.connector = connector;
    }

    /** Returns whether {@code reply} says that the engine does not know a cursor that another engine may have. */
    static boolean lacksCursor(Command command, Message reply) {
        BsonCursor body = reply.body();
        return !command.isInTransaction()
                && (command.kind() == Command.Kind.GET_MORE
                        ? body.find("code").number(0) == CURSOR_NOT_FOUND
                        : command.name().equals("killCursors")
                                && body.find("cursorsNotFound").children().next());
    }

    /** Returns whether a follower may serve no reads. Its cursors are the only ones that it would serve otherwise. */
    static boolean isBanned(RoleView role) {
        return role.state() == NodeState.FOLLOWING && !role.readable();
    }

    /** Starts a search, whose result is {@code reply} unless an engine other than {@code asked} has the cursor. */
    void start(Message reply, NodeId asked) {
        notFound = reply;
        candidates.clear();
        candidates.addAll(node.host().runningNodes());
        candidates.remove(asked);
        if (backend != null && backend.state() == Backend.State.READY && candidates.remove(backend.target())) {
            candidates.addFirst(backend.target());
        } else {
            close();
        }
    }

    boolean isActive() {
        return notFound != null;
    }

    /** Does all work on {@code exchange} that is possible without waiting. */
    void advance(Exchange exchange) {
        while (!candidates.isEmpty() && !ask(exchange, candidates.getFirst())) {
            candidates.removeFirst();
            close();
            if (!exchange.restart()) {
                candidates.clear();
            }
        }
        if (candidates.isEmpty() && exchange.phase() == Exchange.Phase.WAITING) {
            exchange.complete(Objects.requireNonNull(notFound), ReplyStatus.of(notFound));
        }
        if (exchange.phase() == Exchange.Phase.DONE) {
            notFound = null;
        }
    }

    /** Returns false once it is certain that {@code candidate} will not serve the cursor. */
    private boolean ask(Exchange exchange, NodeId candidate) {
        if (exchange.phase() == Exchange.Phase.WAITING
                && node.isSelf(candidate)
                && isBanned(node.host().role())) {
            return !exchange.hasWaited(BAN_GRACE);
        }
        if (backend == null) {
            backend = connector.apply(candidate);
        }
        if (exchange.phase() == Exchange.Phase.WAITING && backend.state() == Backend.State.READY) {
            exchange.startSending();
        }
        Message reply = exchange.phase() == Exchange.Phase.WAITING
                ? null
                : exchange.transfer(backend.link(), client).orElse(null);
        if (reply != null) {
            ReplyStatus status = ReplyStatus.of(reply);
            if (status.lostPrimary() || lacksCursor(exchange.command(), reply)) {
                return false;
            }
            exchange.complete(reply, status);
        }
        backend.flush();
        boolean connected = backend.state() == Backend.State.CONNECTING || backend.state() == Backend.State.READY;
        return exchange.phase() == Exchange.Phase.DONE
                || (exchange.phase() == Exchange.Phase.RELAYING
                        && backend.link().input().isReadable())
                || (connected && node.host().runningNodes().contains(candidate));
    }

    void close() {
        if (backend != null) {
            backend.close();
            backend = null;
        }
    }
}
