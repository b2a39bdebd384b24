package io.shareddb.engine.spi;

import org.jspecify.annotations.Nullable;

/**
 * A database account, as one node sends it to another.
 *
 * @param user the user name, or an empty string for an account that matches any name
 * @param host an address or a host pattern
 * @param method the authentication method
 * @param stored the password hash that the engine stores, in hexadecimal
 * @param locked whether logins to the account are disabled
 * @param limits the account's resource limits; null if the sender has not reported them
 */
public record EngineAccount(
        String user,
        String host,
        String method,
        String stored,
        boolean locked,
        @Nullable AccountLimits limits) {
    /** Creates an account without resource limits. */
    public EngineAccount(String user, String host, String method, String stored, boolean locked) {
        this(user, host, method, stored, locked, AccountLimits.NONE);
    }

    /** Returns {@code user@host}, omitting the password hash. */
    @Override
    public String toString() {
        return user + "@" + host;
    }
}
