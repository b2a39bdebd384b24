/** The management API's access to accounts, metadata and sessions, through the driver and this node's proxy. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mongodb.admin;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
