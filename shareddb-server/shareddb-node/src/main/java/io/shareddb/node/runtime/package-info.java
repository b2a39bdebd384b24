/** Assembles, starts and stops a node. Start at {@link NodeRuntime}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.node.runtime;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
