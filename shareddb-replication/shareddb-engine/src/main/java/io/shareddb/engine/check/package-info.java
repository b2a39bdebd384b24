/** The part of the self-check that an engine family implements. Start at {@link Checksummer}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.check;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
