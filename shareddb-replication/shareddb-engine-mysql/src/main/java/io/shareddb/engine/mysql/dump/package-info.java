/**
 * Databases as plain SQL. {@link DumpWriter} writes a dump, {@link SqlScript} splits one into statements, {@link
 * Schema} reads definitions and {@link RowScan} reads rows. Memory does not grow with the size of a table, a row or a
 * value.
 */
@NullMarked
package io.shareddb.engine.mysql.dump;

import org.jspecify.annotations.NullMarked;
