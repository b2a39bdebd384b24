package io.shareddb.api.admin.activity;

import io.shareddb.api.admin.Caller;
import java.time.Duration;
import java.util.List;

/** What this node's proxy has counted. Thread-safe; methods block, for some seconds at most. */
public interface StatementSource {
    /**
     * By digest.
     *
     * @throws io.shareddb.api.admin.ProblemException if {@code caller} may not see what others do
     */
    List<DigestTotals> statements(Caller caller, Duration range);

    /** The slow ones that {@code caller} may see. */
    List<NodeSlowStatement> slow(Caller caller, Duration range);
}
