package io.shareddb.api.admin.activity;

import io.shareddb.engine.admin.Caller;
import java.util.List;

/** Lists and terminates the sessions of this node. Thread-safe; methods block for at most a few seconds. */
public interface SessionSource {
    /** Returns the sessions that {@code caller} may see. */
    List<NodeSession> sessions(Caller caller);

    /**
     * Terminates a session, or only its running statement if {@code queryOnly} is true.
     *
     * @return false if this node has no such session
     * @throws io.shareddb.engine.admin.ProblemException if {@code caller} lacks the permission, or if the termination
     *     fails
     */
    boolean kill(Caller caller, long id, boolean queryOnly);
}
