/** Requests to other nodes. {@link NodeRequests} is the transport, which the node supplies. */
@NullMarked
package io.shareddb.api.admin.remote;

import org.jspecify.annotations.NullMarked;
