/**
 * Reads and writes databases as plain SQL. {@link DumpWriter} writes a dump, {@link SqlScript} splits a dump into
 * statements, {@link Schema} reads DDL, and {@link RowScan} reads rows. Memory use does not grow with the size of a
 * table, a row or a value.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.dump;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
