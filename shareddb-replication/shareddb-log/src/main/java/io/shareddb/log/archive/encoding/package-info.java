/**
 * The field encoding and the compression of the archive's stored records. The types are public only so that the archive
 * can use them.
 */
@NullMarked
package io.shareddb.log.archive.encoding;

import org.jspecify.annotations.NullMarked;
