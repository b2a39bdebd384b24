/**
 * What transactions of the history did, for people: tables, statements, rows before and after. Reads the archive only.
 */
@NullMarked
package io.shareddb.engine.mysql.history;

import org.jspecify.annotations.NullMarked;
