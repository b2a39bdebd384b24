package io.shareddb.server.sessions;

/** The meaning of a node's answer. The plain engine acts on it, so a false claim causes a difference. */
public enum Claim {
    /** The answer is that of an engine. */
    ANSWERED,
    /** The step has succeeded, but its answer says that the requested facts are unavailable. */
    UNAVAILABLE,
    /** The node has not executed the step, and the session continues. */
    REFUSED,
    /** Neither the step nor its transaction has had an effect, and the session continues. */
    ROLLED_BACK,
    /** The node has not executed the step, and has ended the session. */
    ENDED,
    /** The session has ended, and any leading part of the step may have run. */
    UNKNOWN;

    boolean endsSession() {
        return this == ENDED || this == UNKNOWN;
    }
}
