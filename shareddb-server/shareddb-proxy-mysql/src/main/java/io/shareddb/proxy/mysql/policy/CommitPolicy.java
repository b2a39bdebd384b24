package io.shareddb.proxy.mysql.policy;

/** Decides when a client may learn of a commit: only after the replicated log has it. Stateless. */
public final class CommitPolicy {
    /** The check that an engine's success response needs. */
    public enum Check {
        /** The response reports no commit on the leader's engine. */
        NONE,
        /** The response comes from the leader's proxy, which has already waited for the log. */
        DONE_BY_LEADER,
        /** This node holds the response until its log has the commit. */
        AWAIT_LOG
    }

    /** The next step for a response that is held. */
    public enum Step {
        RELEASE,
        /** The global variables that the statement set must be replicated first. */
        STORE_VARIABLES,
        /** The epoch ended first. A later epoch decides whether the commit survives. */
        RESOLVE,
        REPORT_UNKNOWN
    }

    private CommitPolicy() {}

    /**
     * Returns the check for a success response.
     *
     * @param onLeaderConnection whether the response came on the session's connection to the leader
     * @param localEngine whether that connection leads directly to this node's engine
     */
    public static Check onSuccess(boolean reportsCommit, boolean onLeaderConnection, boolean localEngine) {
        if (!reportsCommit || !onLeaderConnection) {
            return Check.NONE;
        }
        return localEngine ? Check.AWAIT_LOG : Check.DONE_BY_LEADER;
    }

    /** Returns the step that follows the wait for the log. */
    public static Step onLogResult(boolean committed, boolean setsGlobals) {
        if (!committed) {
            return Step.RESOLVE;
        }
        return setsGlobals ? Step.STORE_VARIABLES : Step.RELEASE;
    }

    /**
     * Returns the step that follows an attempt to store global variables. After a failure, a node that is still the
     * leader retries in the background.
     */
    public static Step onVariablesStored(boolean stored, boolean stillLeader) {
        return stored || stillLeader ? Step.RELEASE : Step.REPORT_UNKNOWN;
    }
}
