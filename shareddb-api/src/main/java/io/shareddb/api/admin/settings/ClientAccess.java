package io.shareddb.api.admin.settings;

import java.util.List;

/**
 * The address rules and certificates that apply to connections.
 *
 * @param rules the allow list; a client's address must match one rule
 * @param certificates the certificates that are presented to clients and nodes
 */
public record ClientAccess(List<Rule> rules, List<Certificate> certificates) {
    /**
     * An entry of the allow list.
     *
     * @param address a single address or a network
     * @param ports the ports to which the rule applies
     * @param description may be empty
     */
    public record Rule(String address, String ports, String description) {}

    /**
     * A certificate.
     *
     * @param name the purpose of the certificate
     * @param issuer the issuing authority
     * @param expires the expiry time, in ISO 8601 and UTC
     */
    public record Certificate(String name, String issuer, String expires) {}
}
