/** Durable file operations, checksums, background threads, event loops, and readable descriptions of failures. */
@NullMarked
package io.shareddb.log.io;

import org.jspecify.annotations.NullMarked;
