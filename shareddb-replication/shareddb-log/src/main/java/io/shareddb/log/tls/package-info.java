/**
 * Authenticates the nodes of a cluster with certificates. Start at {@link io.shareddb.log.tls.NodeTls}.
 * {@link io.shareddb.log.tls.CertificateIssuer} issues certificates, and {@link io.shareddb.log.tls.PemFiles} reads
 * externally issued ones.
 */
@NullMarked
package io.shareddb.log.tls;

import org.jspecify.annotations.NullMarked;
