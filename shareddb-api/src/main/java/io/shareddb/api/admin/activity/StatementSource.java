package io.shareddb.api.admin.activity;

import io.shareddb.engine.admin.Caller;
import java.time.Duration;
import java.util.List;

/** The statement statistics of this node's proxy. Thread-safe; methods block for at most a few seconds. */
public interface StatementSource {
    /**
     * Returns the totals for each statement digest.
     *
     * @throws io.shareddb.engine.admin.ProblemException if {@code caller} may not see the activity of other users
     */
    List<DigestTotals> statements(Caller caller, Duration range);

    /** Returns the slow statements that {@code caller} may see. */
    List<NodeSlowStatement> slowStatements(Caller caller, Duration range);
}
