/** The settings of a proxy, which are independent of the wire protocol. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.config;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
