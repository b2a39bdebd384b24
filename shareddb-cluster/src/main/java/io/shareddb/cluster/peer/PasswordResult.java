package io.shareddb.cluster.peer;

/**
 * The result of a {@link PasswordRequest}.
 *
 * @param created whether the account had to be created
 */
public record PasswordResult(boolean created) {}
