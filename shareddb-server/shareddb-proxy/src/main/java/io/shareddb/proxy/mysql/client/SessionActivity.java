package io.shareddb.proxy.mysql.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one session does at this moment, as its proxy knows it.
 *
 * @param id the session's
 * @param peer another node's proxy, which works for a session of its own
 * @param user its account
 * @param client address and port
 * @param program as the client names itself; may be empty
 * @param database the default one; null for none
 * @param phase what it does
 * @param millis for how long it has been doing that
 * @param statement the one at hand or, while it is idle, the last one, bounded; null for none
 * @param tiedBy what ties it to the leader; empty if any node could serve it
 * @param transactionMillis since it opened a transaction; -1 while none is open
 * @param connection the one that works for it: the engine's number of it where {@code local}, else the id of the
 *     session that this proxy has at the leader's; 0 for none
 * @param local that connection leads to this node's engine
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
        List<String> tiedBy,
        long transactionMillis,
        long connection,
        boolean local) {
    public SessionActivity {
        tiedBy = List.copyOf(tiedBy);
    }

    /** What a session does. */
    public enum Phase {
        IDLE,
        /** No connection executes its statement yet: a leader is missing, or this node is behind. */
        WAITING_FOR_NODE,
        EXECUTING,
        /** Its commit is done at the engine, and no majority has it yet. */
        WAITING_FOR_LOG
    }
}
