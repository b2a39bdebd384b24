package io.shareddb.cluster.peer;

/**
 * A request for the accounts on another node's engine that may match a client.
 *
 * @param user the user name that the client sent
 */
public record AccountQuery(String user) {}
