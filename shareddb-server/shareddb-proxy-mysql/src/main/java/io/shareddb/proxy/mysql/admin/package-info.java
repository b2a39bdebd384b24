/** The management API's sessions through the node's own proxy. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mysql.admin;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
