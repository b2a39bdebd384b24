/** The field encoding and the compression of the archive's stored records. Public only for the archive's use. */
@NullMarked
package io.shareddb.log.archive.encoding;

import org.jspecify.annotations.NullMarked;
