/** Finds, starts and connects to {@code mongod}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mongodb.process;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
