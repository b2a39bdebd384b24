/** The proxy's decisions and limits that do not depend on a wire protocol. No class here does I/O. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.core;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
