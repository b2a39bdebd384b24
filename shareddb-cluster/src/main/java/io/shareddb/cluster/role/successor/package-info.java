/** Chooses the node that should lead next, from the reports of the other nodes. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.cluster.role.successor;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
