/** Positions in the oplog, and the capture that captures it in the cluster's log. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mongodb.oplog;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
