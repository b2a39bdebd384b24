/** Assembles a node's management API. Start at {@link io.shareddb.node.management.ManagementApi}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.node.management;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
