package io.shareddb.cluster.peer;

import java.util.List;

/**
 * The accounts of an engine, sent to a node whose own engine is not running.
 *
 * @param accounts the accounts, in no particular order
 */
public record AccountResponse(List<Account> accounts) {
    public AccountResponse {
        accounts = List.copyOf(accounts);
    }

    /**
     * A database account.
     *
     * @param user the user name, or an empty string for an account that matches any name
     * @param host an address or a host pattern
     * @param method the authentication method
     * @param stored the password hash that the engine stores, in hexadecimal
     * @param locked whether logins to the account are disabled
     */
    public record Account(String user, String host, String method, String stored, boolean locked) {
        /** Returns {@code user@host}, omitting the password hash. */
        @Override
        public String toString() {
            return user + "@" + host;
        }
    }
}
