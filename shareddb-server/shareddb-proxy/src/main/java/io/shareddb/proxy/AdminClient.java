package io.shareddb.proxy;

import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.DatabaseAccounts;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.backup.RestoreEngine;
import io.shareddb.engine.metadata.MetadataStore;
import io.shareddb.engine.sql.SqlConnections;
import io.shareddb.engine.sql.SqlSession;
import java.net.InetSocketAddress;
import java.sql.SQLException;

/**
 * The management API's client of the node's own proxy. Privileges, routing, consistency and statement rules apply to it
 * as they do to any client, and it needs no engine on this node. Each instance has its own session limit. An
 * implementation for a protocol without SQL keeps the default methods, which fail with status 501. Thread-safe.
 */
public interface AdminClient extends SqlConnections, AutoCloseable {
    /** Provides the names of this node and the leader. Thread-safe and non-blocking. */
    interface NodeNames {
        /** Returns this node's name. */
        String localName();

        /** Returns the leader's name, or an empty string while the leader is unknown. */
        String leaderName();

        boolean isLeader();

        /** Returns the origin of a result from the leader's engine, or else from this node's engine. */
        default SqlSession.Origin origin(boolean ranOnLeader, String seq) {
            return new SqlSession.Origin(
                    ranOnLeader ? leaderName() : localName(), ranOnLeader || isLeader() ? "leader" : "follower", seq);
        }
    }

    /** Creates a store that uses this client's sessions. The caller closes it. */
    MetadataStore newMetadataStore();

    /** Returns a verifier of logins that uses this client's sessions. */
    DatabaseAccounts accounts();

    /** Returns the login of the cluster's internal account. Its sessions do not count toward the session limit. */
    RestoreEngine.ProxyLogin clusterLogin();

    @Override
    default SqlSession open(Caller caller, Options options) throws SQLException {
        throw new ProblemException(Problem.notSupported("SQL"));
    }

    /**
     * Opens a session on another server on this machine. {@link SqlSession#origin} is not supported in such a session.
     */
    default SqlSession open(InetSocketAddress server, Caller caller, Options options) throws SQLException {
        throw new ProblemException(Problem.notSupported("SQL"));
    }

    @Override
    void close();
}
