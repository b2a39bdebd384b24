package io.shareddb.proxy.mysql.backend;

/** Which of its two engine connections a session uses. */
public enum ConnectionRole {
    /** To the leader's engine: direct on the leader's node, elsewhere through the leader's proxy. */
    WRITER,
    /** To this node's engine, read-only. */
    READER
}
