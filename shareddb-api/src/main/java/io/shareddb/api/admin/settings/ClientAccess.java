package io.shareddb.api.admin.settings;

import java.util.List;

/**
 * Who may connect.
 *
 * @param rules a client needs one that has its address
 * @param certificates that clients and nodes see
 */
public record ClientAccess(List<Rule> rules, List<Certificate> certificates) {
    /**
     * Addresses that may connect.
     *
     * @param address one, or a network
     * @param ports where
     * @param description may be empty
     */
    public record Rule(String address, String ports, String description) {}

    /**
     * A certificate.
     *
     * @param name what it is for
     * @param issuer who vouches for it
     * @param expires ISO 8601, UTC
     */
    public record Certificate(String name, String issuer, String expires) {}
}
