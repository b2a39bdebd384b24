/**
 * Gives the cluster an earlier state, by ordinary statements, wholly or not at all.
 *
 * <pre>
 * stage the tables that are replaced     the journal says how to undo this
 * lock tables, compare, drop triggers    the journal says how to undo this
 * one transaction: patch the rows, and replace the journal by the remaining steps    (the commit point)
 * execute the journal
 * </pre>
 *
 * After a failure, whichever node leads executes the journal. {@link Restore} takes that state from a scratch engine,
 * {@link LogRollback} from the log alone.
 */
@NullMarked
package io.shareddb.engine.mysql.restore;

import org.jspecify.annotations.NullMarked;
