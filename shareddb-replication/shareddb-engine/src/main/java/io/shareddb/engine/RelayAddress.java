package io.shareddb.engine;

/**
 * The address at which a follower's engine reaches its operator's relay.
 *
 * @param host an address that the engine can reach
 * @param port the TCP port
 * @param account the credentials, which are regenerated at each operator start
 */
public record RelayAddress(String host, int port, Credentials account) {}
