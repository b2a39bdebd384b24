/**
 * The certificate presented to clients, and the credentials between nodes. Start at
 * {@link io.shareddb.node.tls.CertificateWatcher}, which reloads all certificates and reports their expiry.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.node.tls;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
