package io.shareddb.engine.spi;

/**
 * A database account, as one node sends it to another.
 *
 * @param user the user name, or an empty string for an account that matches any name
 * @param host an address or a host pattern
 * @param method the authentication method
 * @param stored the password hash that the engine stores, in hexadecimal
 * @param locked whether logins to the account are disabled
 */
public record EngineAccount(String user, String host, String method, String stored, boolean locked) {
    /** Returns {@code user@host}, omitting the password hash. */
    @Override
    public String toString() {
        return user + "@" + host;
    }
}
