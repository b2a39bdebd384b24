package io.shareddb.proxy.mysql.execution;

import io.shareddb.engine.role.RoleView;
import io.shareddb.proxy.core.Router;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import org.jspecify.annotations.Nullable;

/**
 * Selects the backend for a command by describing the session and the command to the {@link Router}. Has no side
 * effects. Event loop only.
 */
final class LinkChoice implements Router.Facts {
    private final Session session;

    LinkChoice(Session session) {
        this.session = session;
    }

    /**
     * Returns the role of the backend for {@code request}, or null if the command must wait. The backend may not be
     * open yet.
     */
    @Nullable
    ConnectionRole choose(RoleView view, Request request) {
        return switch (Router.route(role(view), need(request), this)) {
            case LOCAL -> ConnectionRole.READER;
            case LEADER -> ConnectionRole.WRITER;
            case WAIT -> null;
        };
    }

    private static Router.Role role(RoleView view) {
        if (view.writable()) {
            return view.switching() ? Router.Role.SWITCHING : Router.Role.LEADER;
        }
        return view.readable() ? Router.Role.FOLLOWER : Router.Role.UNREADABLE;
    }

    private static Router.Need need(Request request) {
        if (request.forLeader() || request.large()) {
            return Router.Need.LEADER;
        }
        Target target = request.statement().target();
        if (target == Target.ANY || target == Target.NO_TABLES) {
            return Router.Need.ANY_ENGINE;
        }
        return target == Target.LAST ? Router.Need.LAST_ENGINE : Router.Need.LEADER;
    }

    @Override
    public boolean isPeer() {
        return session.isPeer();
    }

    @Override
    public boolean inTransaction() {
        return session.state().inTransaction();
    }

    @Override
    public boolean isPinned() {
        return session.state().tied();
    }

    @Override
    public boolean lastUsedLeader() {
        return session.state().lastLink() == ConnectionRole.WRITER;
    }

    @Override
    public boolean hasLeaderConnection() {
        return session.links().at(ConnectionRole.WRITER) != null;
    }

    @Override
    public boolean hasLocalConnection() {
        return session.links().at(ConnectionRole.READER) != null;
    }

    @Override
    public boolean engineRuns() {
        return session.context().engine().now().isPresent();
    }

    @Override
    public boolean knowsLeader() {
        return session.context().cluster().leaderEndpoint().isPresent();
    }
}
