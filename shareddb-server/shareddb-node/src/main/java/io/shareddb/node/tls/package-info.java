/**
 * The certificate presented to clients, which is reloaded when its files change, and the credentials between nodes.
 * Start at {@link io.shareddb.node.tls.ServerCertificate}.
 */
@NullMarked
package io.shareddb.node.tls;

import org.jspecify.annotations.NullMarked;
