package io.shareddb.server.sessions;

/** The event that all sessions of one round share. */
enum SessionFault {
    NONE,
    SWITCHOVER,
    /** Every engine closes the connections of the sessions, and the leader stays. */
    LOST_CONNECTION,
    /** The leader executes the racing steps of node 1, and crashes before that node gets the answers. */
    CRASH_WITH_LOST_ANSWERS,
    /** The leader crashes before its last commits have reached any follower. */
    CRASH_WITH_LOST_COMMITS,
    ENGINE_CRASH
}
