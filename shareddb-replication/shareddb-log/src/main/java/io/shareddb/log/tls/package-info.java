/**
 * Authenticates the nodes of a cluster with certificates. Start at {@link io.shareddb.log.tls.NodeTls}.
 * {@link io.shareddb.log.tls.CertificateIssuer} issues certificates, and {@link io.shareddb.log.tls.PemFiles} reads
 * externally issued ones.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.log.tls;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
