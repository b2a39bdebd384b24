/** Helpers for the codec tests. */
@NullMarked
package io.shareddb.protocol;

import org.jspecify.annotations.NullMarked;
