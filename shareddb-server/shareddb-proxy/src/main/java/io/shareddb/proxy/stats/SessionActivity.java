package io.shareddb.proxy.stats;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of one session's activity, as its proxy sees it.
 *
 * @param id the session id
 * @param peer whether the client is another node's proxy, which acts for one of its own sessions
 * @param user the session's account
 * @param client the client's address and port
 * @param program the program name that the client reported; may be empty
 * @param database the default database; null for none
 * @param phase the current phase
 * @param millis the time spent in that phase
 * @param statement the current statement, or the last one if the session is idle, limited in length; null for none
 * @param pinnedBy the reasons why the session is pinned to the leader; empty if any node could serve it
 * @param transactionMillis the age of the open transaction; -1 if none is open
 * @param connection the id of the backend in use: the engine's connection id if {@code local}, otherwise the session id
 *     on the leader's proxy; 0 for none
 * @param local whether that backend is connected to this node's engine
 */
public record SessionActivity(
        long id,
        boolean peer,
        String user,
        String client,
        String program,
        @Nullable String database,
        Phase phase,
        long millis,
        @Nullable String statement,
        List<String> pinnedBy,
        long transactionMillis,
        long connection,
        boolean local) {
    public SessionActivity {
        pinnedBy = List.copyOf(pinnedBy);
    }

    /** The phase of a session. */
    public enum Phase {
        IDLE,
        /** No backend executes the statement yet, because there is no leader or this node is behind. */
        WAITING_FOR_NODE,
        EXECUTING,
        /** The engine has committed, and the transaction has not reached a quorum yet. */
        WAITING_FOR_LOG
    }
}
