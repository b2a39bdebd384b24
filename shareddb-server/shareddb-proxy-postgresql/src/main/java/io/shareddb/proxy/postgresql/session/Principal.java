package io.shareddb.proxy.postgresql.session;

import io.shareddb.proxy.postgresql.auth.Login;
import java.net.InetSocketAddress;

/**
 * The result of a successful authentication.
 *
 * @param address the client's address, or the caller's for a session of the management API
 * @param minSeq a sequence number that covers the commits that were known at the login
 */
public record Principal(Login login, Origin origin, InetSocketAddress address, long minSeq) {
    /** The kind of program that has logged in. */
    public enum Origin {
        CLIENT,
        API,
        /** The management API, which runs one read-only transaction. */
        READ_ONLY_API,
        /** Another node's proxy, which acts for one of its own sessions. */
        PEER
    }
}
