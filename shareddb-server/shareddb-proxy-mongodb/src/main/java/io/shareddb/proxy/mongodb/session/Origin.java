package io.shareddb.proxy.mongodb.session;

/** The source of a connection. */
public enum Origin {
    /** The client port. */
    CLIENT,
    /** The loopback port for this node's management API, which admits its callers itself. */
    API,
    /** A tunnel from another node's proxy, which applies the rules and retries for its own client. */
    PEER
}
