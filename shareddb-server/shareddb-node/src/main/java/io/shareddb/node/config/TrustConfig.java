package io.shareddb.node.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The settings with which the nodes of a cluster authenticate each other.
 *
 * @param secret the cluster secret; empty for a single node, which generates its own
 * @param previous a second secret that is also accepted during a rotation
 * @param files the certificates to use instead of those derived from the secret
 * @param tls whether connections between nodes use mutual TLS
 */
public record TrustConfig(Optional<Secret> secret, Optional<Secret> previous, Optional<Files> files, boolean tls) {
    /**
     * The PEM files of an externally issued certificate.
     *
     * @param certificate this node's certificate, followed by any intermediate certificates
     * @param key the private key
     * @param authorities the certificate authorities that may issue node certificates
     */
    public record Files(Path certificate, Path key, Path authorities) {}
}
