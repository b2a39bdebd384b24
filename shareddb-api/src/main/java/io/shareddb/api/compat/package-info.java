/** Paths of Flux Shared DB, the original, for tools that ask for them. */
@NullMarked
package io.shareddb.api.compat;

import org.jspecify.annotations.NullMarked;
