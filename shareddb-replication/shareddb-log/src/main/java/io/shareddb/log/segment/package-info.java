/**
 * Append-only, checksummed segment files, and small files that are replaced atomically. The disk is an interface, so
 * that tests can simulate crashes. Start at {@link io.shareddb.log.segment.SegmentLog}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.log.segment;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
