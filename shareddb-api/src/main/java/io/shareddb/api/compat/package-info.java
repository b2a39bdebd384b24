/** Compatibility endpoints for tools that were written for Flux Shared DB. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.compat;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
