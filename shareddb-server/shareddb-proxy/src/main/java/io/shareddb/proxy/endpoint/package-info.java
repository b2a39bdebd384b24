/** The client port and the table of sessions, for any wire protocol. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.endpoint;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
