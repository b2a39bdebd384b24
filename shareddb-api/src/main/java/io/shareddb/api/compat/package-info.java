/** Compatibility endpoints for tools that were written for Flux Shared DB. */
@NullMarked
package io.shareddb.api.compat;

import org.jspecify.annotations.NullMarked;
