package io.shareddb.cluster.peer;

/**
 * A request to set an account's password. If the account does not exist, it is created with all privileges.
 *
 * @param user the user name
 * @param host the host part of {@code user@host}
 * @param password the new password
 */
public record PasswordRequest(String user, String host, String password) {
    /** Returns {@code user@host}, omitting the password. */
    @Override
    public String toString() {
        return user + "@" + host;
    }
}
