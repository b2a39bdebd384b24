/**
 * Who is a node of this cluster, proved by certificates. Start at {@link io.shareddb.log.tls.NodeTls};
 * certificates are made by {@link io.shareddb.log.tls.CertificateMaker}, and files that others made are read by
 * {@link io.shareddb.log.tls.PemFiles}.
 */
@NullMarked
package io.shareddb.log.tls;

import org.jspecify.annotations.NullMarked;
