package io.shareddb.proxy.mysql.session;

import io.shareddb.engine.role.RoleView;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import io.shareddb.proxy.mysql.state.SessionConnections;
import io.shareddb.proxy.mysql.state.SessionState;
import org.jspecify.annotations.Nullable;

/** Which of a session's connections may execute a command. Event loop only; changes nothing. */
final class LinkChoice {
    private final ProxyContext context;
    private final SessionConnections links;

    LinkChoice(ProxyContext context, SessionConnections links) {
        this.context = context;
        this.links = links;
    }

    /** The connection for {@code request}, which need not be open; null while there can be none. */
    @Nullable
    ConnectionRole choose(RoleView view, Request request, SessionState state, boolean peer) {
        if (view.writable() && view.switching() && !state.inTransaction()) {
            return null; // what is under way is finished, nothing begins
        }
        if (view.writable()) {
            return links.at(ConnectionRole.WRITER) != null || engineRuns() ? ConnectionRole.WRITER : null;
        }
        if (peer) {
            return null; // never on to a third node
        }
        boolean local = !request.forLeader() && !request.large() && !state.tied() && view.readable();
        if (local && (links.at(ConnectionRole.READER) != null || engineRuns())) {
            Target target = request.statement().target();
            if (target == Target.ANY
                    || target == Target.NO_TABLES
                    || (target == Target.LAST && state.lastLink() != ConnectionRole.WRITER)) {
                return ConnectionRole.READER;
            }
        }
        boolean leaderKnown = links.at(ConnectionRole.WRITER) != null
                || context.cluster().leaderEndpoint().isPresent();
        return leaderKnown ? ConnectionRole.WRITER : null;
    }

    /** Asked only when there is no connection yet: that is many statements less. */
    private boolean engineRuns() {
        return context.engine().now().isPresent();
    }
}
