package io.shareddb.api.admin.activity;

import io.shareddb.api.admin.Caller;
import java.util.List;

/** The sessions of this node. Thread-safe; methods block, for some seconds at most. */
public interface SessionSource {
    /** Those that {@code caller} may see. */
    List<NodeSession> sessions(Caller caller);

    /**
     * Ends a session or its statement.
     *
     * @return false if this node has no such session
     * @throws io.shareddb.api.admin.ProblemException if {@code caller} may not do it, or it cannot be done
     */
    boolean end(Caller caller, long id, boolean queryOnly);
}
