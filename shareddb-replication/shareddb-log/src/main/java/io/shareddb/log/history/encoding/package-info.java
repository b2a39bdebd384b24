/**
 * The field encoding and the compression of the history's stored records. The types are public only so that the history
 * can use them.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.log.history.encoding;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
