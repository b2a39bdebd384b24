/** Requests to other nodes. {@link NodeRequests} is the transport, which the node supplies. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.admin.remote;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
