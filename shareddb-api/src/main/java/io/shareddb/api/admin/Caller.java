package io.shareddb.api.admin;

import org.jspecify.annotations.Nullable;

/**
 * On whose behalf a request comes. Travels between nodes, which trust each other.
 *
 * @param name database account, name of the token, or {@code local} for who can read the node's data directory
 * @param scope what it may do
 * @param address where it comes from
 * @param login database account to work as; null: the cluster itself, for tokens and the local command line
 */
public record Caller(
        String name, Scope scope, String address, @Nullable Login login) {
    /** A database account with its password; never logged. */
    public record Login(String user, String password) {
        @Override
        public String toString() {
            return user;
        }
    }
}
