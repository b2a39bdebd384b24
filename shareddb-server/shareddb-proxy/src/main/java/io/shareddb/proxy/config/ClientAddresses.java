package io.shareddb.proxy.config;

import java.net.InetAddress;

/**
 * The addresses from which clients may log in. Each login checks them again, so the set may change over time.
 * Thread-safe, never blocks.
 */
@FunctionalInterface
public interface ClientAddresses {
    /** Returns whether clients from {@code address} may log in. */
    boolean allows(InetAddress address);

    /** Returns the union of these addresses and {@code other}. */
    default ClientAddresses or(ClientAddresses other) {
        return address -> allows(address) || other.allows(address);
    }
}
