package io.shareddb.proxy.mysql.execution;

import io.shareddb.engine.role.RoleView;
import io.shareddb.proxy.core.Router;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.command.Request;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Selects the backend for a command by describing the session and the command to the {@link Router}. Has no side
 * effects. Event loop only.
 */
final class BackendSelector implements Router.RoutingContext {
    private final Session session;

    BackendSelector(Session session) {
        this.session = session;
    }

    /**
     * Returns the role of the backend for {@code execution}, or null if the command must wait. The backend may not be
     * open yet.
     */
    @Nullable
    ConnectionRole select(RoleView view, Execution execution) {
        Backend counting = session.backends().counting();
        if (counting != null
                && view.writable()
                && execution.request().statement().target() == Target.LAST
                && !execution.requiresLeader()) {
            return counting.route().role(); // A switchover must not separate a query from its FOUND_ROWS().
        }
        if (execution.hold().blocks(view, () -> execution.holdKind(session.state()))) {
            return null;
        }
        return switch (Router.route(Router.Role.of(view), requirementOf(execution), this)) {
            case LOCAL -> ConnectionRole.READER;
            case LEADER -> ConnectionRole.WRITER;
            case WAIT -> null;
        };
    }

    private Router.EngineRequirement requirementOf(Execution execution) {
        Request request = execution.request();
        if (execution.requiresLeader() || request.large() || (execution.prefersLeader() && isLeaderKnown())) {
            return Router.EngineRequirement.LEADER;
        }
        Target target = request.statement().target();
        if (target == Target.ANY || target == Target.NODE || target == Target.NO_TABLES) {
            if (request.statement().kind() == Statement.Kind.OTHER
                    && request.statement().has(Statement.Effect.SETS_CHARSET)
                    && hasLeaderConnection()) {
                // SET CHARACTER SET uses the database's options, and ALTER DATABASE changes them only on its
                // connection.
                return Router.EngineRequirement.LEADER;
            }
            // Warnings and counts can outlast a command without tables.
            return request.statement().needsNoData() && hasLeaderConnection() && !writerLacksDatabaseFor(request)
                    ? Router.EngineRequirement.LAST_ENGINE
                    : Router.EngineRequirement.ANY_ENGINE;
        }
        return target == Target.LAST ? Router.EngineRequirement.LAST_ENGINE : Router.EngineRequirement.LEADER;
    }

    /** Returns whether the request asks for the name of a dropped database, which only the reader may still have. */
    private boolean writerLacksDatabaseFor(Request request) {
        Backend writer = session.backends().get(ConnectionRole.WRITER);
        return writer != null
                && writer.database().isEmpty()
                && !session.state().variables().database().isEmpty()
                && request instanceof ClientCommand command
                && !command.reads(session, Set.of(StateKind.DATABASE)).isEmpty();
    }

    @Override
    public boolean isPeer() {
        return session.isPeer();
    }

    @Override
    public boolean isPinned() {
        return session.state().isPinned() || session.state().isMetered();
    }

    @Override
    public boolean lastUsedLeader() {
        return session.state().lastRole() == ConnectionRole.WRITER;
    }

    @Override
    public boolean hasLeaderConnection() {
        // During an election, a write that is sent to the previous leader would probably be interrupted.
        Backend writer = session.backends().get(ConnectionRole.WRITER);
        return writer != null
                && (writer.route().local() || session.cluster().role().leader().isPresent());
    }

    @Override
    public boolean hasLocalConnection() {
        return session.backends().get(ConnectionRole.READER) != null;
    }

    @Override
    public boolean isEngineRunning() {
        // A connection keeps the global privileges of its login, so an engine with outdated accounts must not open one.
        return session.engine().current().isPresent() && session.clusterAccess().hasCurrentAccounts();
    }

    @Override
    public boolean isLeaderKnown() {
        return session.cluster().leaderAddress().isPresent();
    }
}
