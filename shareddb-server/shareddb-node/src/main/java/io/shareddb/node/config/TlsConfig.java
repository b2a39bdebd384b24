package io.shareddb.node.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The TLS settings for clients.
 *
 * @param mode whether clients may or must use TLS on the client port
 * @param adminRequired whether other machines must use TLS on the admin port
 * @param files the configured certificate; empty for a self-signed one
 */
public record TlsConfig(Mode mode, boolean adminRequired, Optional<Files> files) {

    /** Whether clients may or must use TLS. */
    public enum Mode {
        OFF,
        /** The client decides whether to use TLS. */
        PREFER,
        /** Clients without TLS are refused. */
        REQUIRE
    }

    /**
     * The PEM files of a certificate.
     *
     * @param certificate the node's certificate, followed by those of its issuers
     * @param key the unencrypted private key
     */
    public record Files(Path certificate, Path key) {}
}
