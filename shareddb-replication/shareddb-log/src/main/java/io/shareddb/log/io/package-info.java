/** Durable file operations, background I/O that is retried, and plain descriptions of I/O failures. */
@NullMarked
package io.shareddb.log.io;

import org.jspecify.annotations.NullMarked;
