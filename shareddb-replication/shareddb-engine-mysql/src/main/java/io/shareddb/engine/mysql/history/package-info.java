/**
 * Describes the transactions of the history in readable form: tables, statements, and rows before and after a change.
 * This package reads only from the archive.
 */
@NullMarked
package io.shareddb.engine.mysql.history;

import org.jspecify.annotations.NullMarked;
