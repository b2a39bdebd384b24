/** Takes, transfers and loads snapshots, which contain the full state of an engine at an exact position. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.snapshot;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
