package io.shareddb.engine;

/**
 * The address at which a follower's engine reaches its operator's relay.
 *
 * @param host an address that the engine can reach
 * @param port the TCP port
 * @param account the credentials, which are regenerated at each operator start
 * @param encrypted whether the engine must use TLS
 */
public record RelayAddress(String host, int port, Credentials account, boolean encrypted) {
    /** Creates the address of a relay without TLS. */
    public RelayAddress(String host, int port, Credentials account) {
        this(host, port, account, false);
    }
}
