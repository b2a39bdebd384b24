package io.shareddb.proxy.endpoint;

/** The source of a connection. */
public enum Origin {
    /** The client port. */
    CLIENT,
    /** This node's management API, which admits its callers itself and has its own loopback port. */
    API,
    /** Another node's proxy, which applies the rules and retries for its own client. */
    PEER
}
