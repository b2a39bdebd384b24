package io.shareddb.engine;

/**
 * The name and password of an account.
 *
 * @param user the account name
 * @param password the plaintext password, which is never logged
 */
public record Credentials(String user, String password) {
    @Override
    public String toString() {
        return "Credentials[" + user + "]";
    }
}
