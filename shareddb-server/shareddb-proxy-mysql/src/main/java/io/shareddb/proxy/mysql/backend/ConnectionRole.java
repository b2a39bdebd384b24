package io.shareddb.proxy.mysql.backend;

/** Identifies one of the two backends of a session. */
public enum ConnectionRole {
    /**
     * The backend for the leader's engine. It is direct on the leader, and goes through the leader's proxy on other
     * nodes.
     */
    WRITER,
    /** The read-only backend for this node's engine. */
    READER
}
