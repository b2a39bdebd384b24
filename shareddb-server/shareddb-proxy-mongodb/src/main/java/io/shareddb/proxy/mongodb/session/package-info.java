/**
 * Client connections and their forwarding. A {@code Session} reads one request at a time. Its {@code Forwarder}
 * delivers the request through a {@code Backend}, which it replaces when the leader changes.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mongodb.session;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
