/**
 * The certificate presented to clients, which is reloaded when its files change, and the credentials between nodes.
 * Start at {@link io.shareddb.node.tls.ServerCertificate}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.node.tls;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
