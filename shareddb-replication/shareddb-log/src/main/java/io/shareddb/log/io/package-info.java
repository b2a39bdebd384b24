/** Durable file operations, checksums, background threads, event loops, and readable descriptions of failures. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.log.io;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
