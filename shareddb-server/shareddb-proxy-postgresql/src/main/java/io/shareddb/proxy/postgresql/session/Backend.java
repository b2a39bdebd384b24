package io.shareddb.proxy.postgresql.session;

import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.engine.postgresql.wire.FrontendMessages;
import io.shareddb.engine.postgresql.wire.StartupPacket;
import io.shareddb.engine.postgresql.wire.TransactionStatus;
import io.shareddb.engine.role.RoleView;
import io.shareddb.proxy.postgresql.link.Frame;
import io.shareddb.proxy.postgresql.link.Link;
import io.shareddb.proxy.postgresql.node.Connector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A session's connection to this node's engine or to the leader's proxy, and its state there. Event loop only. */
final class Backend {
    private static final int MAX_RESULT_BYTES = 128 << 10;
    private static final int ROW_BYTES = 200;

    private final Kind kind;
    private final RoleView openedIn;
    private final Connector.Connected connection;
    private final Map<String, Optional<Prepared>> prepared = new HashMap<>(); // Empty for a placeholder.
    private final List<String> obsolete = new ArrayList<>();
    private StateSnapshot snapshot = StateSnapshot.INITIAL;
    private TransactionStatus status = TransactionStatus.IDLE;
    private Commits commits = Commits.UNCHECKED;
    private boolean identified;
    private @Nullable Query query;

    enum Kind {
        /** This follower's engine. */
        STANDBY,
        /** This leader's engine. */
        PRIMARY,
        /** The proxy of another node, which is the leader. */
        PEER
    }

    /** Whether a commit that a primary reports without a warning has waited for the quorum. */
    enum Commits {
        UNCHECKED,
        RELIABLE,
        /** The session suppresses the warning of an abandoned wait. */
        UNRELIABLE,
        /** The session may not wait at all. */
        ASYNCHRONOUS
    }

    /** A query of the proxy itself, whose response the client does not see. */
    private static final class Query {
        private final Consumer<Optional<List<List<String>>>> action;
        private final List<List<String>> rows = new ArrayList<>();
        private long bytes;
        private boolean failed;

        Query(Consumer<Optional<List<List<String>>>> action) {
            this.action = action;
        }
    }

    Backend(Kind kind, RoleView openedIn, Connector.Connected connection) {
        this.kind = kind;
        this.openedIn = openedIn;
        this.connection = connection;
    }

    Kind kind() {
        return kind;
    }

    Link link() {
        return connection.link();
    }

    StartupPacket.CancelRequest key() {
        return connection.key();
    }

    Map<String, String> initialParameters() {
        return connection.parameters();
    }

    /** Returns whether the connection no longer fits the node's role. An election alone does not replace a leader. */
    boolean isStale(RoleView role) {
        return switch (kind) {
            case STANDBY -> !role.readable() || role.writable();
            case PRIMARY -> !role.writable() || role.epoch() != openedIn.epoch();
            case PEER -> role.leader().isPresent() && !role.leader().equals(openedIn.leader());
        };
    }

    /** Returns whether the role of this connection is known to be the one of the session's first connection. */
    boolean isIdentified() {
        return identified;
    }

    void onIdentified() {
        identified = true;
    }

    StateSnapshot snapshot() {
        return snapshot;
    }

    void snapshot(StateSnapshot restored) {
        snapshot = restored;
    }

    TransactionStatus status() {
        return status;
    }

    void status(TransactionStatus reported) {
        status = reported;
    }

    Commits commits() {
        return commits;
    }

    void commits(Commits checked) {
        commits = checked;
    }

    boolean hasName(String name) {
        return prepared.containsKey(name);
    }

    boolean has(String name, Prepared statement) {
        return statement.equals(prepared.getOrDefault(name, Optional.empty()).orElse(null));
    }

    /** Records that the server has the statement, or only a placeholder with its name if it is null. */
    void onParsed(String name, @Nullable Prepared statement) {
        prepared.put(name, Optional.ofNullable(statement));
    }

    void onClosed(String name) {
        prepared.remove(name);
    }

    /** Schedules the statement {@code name} to be closed, unless it is {@code current}. */
    void retire(String name, @Nullable Prepared current) {
        if ((current == null || !has(name, current)) && prepared.remove(name) != null) {
            obsolete.add(name);
        }
    }

    /** Passes each statement that must be closed to {@code close}, once. */
    void drainObsolete(Consumer<String> close) {
        obsolete.forEach(close);
        obsolete.clear();
    }

    /**
     * Sends a query of the proxy itself.
     *
     * @param action receives the rows, or empty after an error; does not run if the connection is lost
     */
    void query(String sql, Consumer<Optional<List<List<String>>>> action) {
        query = new Query(action);
        onClosed(""); // Each Query destroys the unnamed statement.
        FrontendMessages.query(link().output(), sql);
    }

    boolean isQuerying() {
        return query != null;
    }

    /** Handles a message that answers no request of the client. */
    void onInternalResponse(Frame frame) {
        Query running = query;
        if (running == null) {
            return;
        }
        switch (frame.type()) {
            case BackendMessages.DATA_ROW -> {
                running.bytes += ROW_BYTES + frame.bodyBytes();
                running.failed |= !frame.isWhole() || running.bytes > MAX_RESULT_BYTES;
                if (!running.failed) {
                    running.rows.add(BackendMessages.readDataRow(frame.body()).stream()
                            .map(String::valueOf)
                            .toList());
                }
            }
            case BackendMessages.ERROR_RESPONSE -> running.failed = true;
            case BackendMessages.READY_FOR_QUERY -> {
                query = null;
                status = TransactionStatus.read(frame.body());
                running.action.accept(running.failed ? Optional.empty() : Optional.of(running.rows));
            }
            default -> {}
        }
    }

    void close() {
        query = null;
        link().close();
    }
}
