/**
 * Decodes binlog row events: their table and the values before and after each change. The caller keeps ownership of all
 * event buffers. This package is unaware of transactions.
 */
@NullMarked
package io.shareddb.protocol.binlog.row;

import org.jspecify.annotations.NullMarked;
