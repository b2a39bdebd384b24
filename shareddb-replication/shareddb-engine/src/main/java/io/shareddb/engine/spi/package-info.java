/** The entry points through which a node finds and uses an engine family. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.spi;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
