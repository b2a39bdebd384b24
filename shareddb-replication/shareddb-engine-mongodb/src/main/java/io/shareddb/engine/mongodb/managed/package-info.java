/** A node's engine as a member of the replica set. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mongodb.managed;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
