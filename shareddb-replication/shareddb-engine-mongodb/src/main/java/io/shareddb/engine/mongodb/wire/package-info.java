/** The messages of MongoDB's wire protocol. The classes scan bytes in place, and know no connections. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mongodb.wire;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
