/**
 * The field encoding and the compression of the archive's stored records. The types are public only so that the archive
 * can use them.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.log.archive.encoding;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
