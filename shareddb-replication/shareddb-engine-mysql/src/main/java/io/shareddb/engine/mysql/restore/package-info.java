/**
 * Restores the cluster to an earlier state atomically, using ordinary SQL statements.
 *
 * <pre>
 * 1. stage the tables to be replaced        (the journal records how to undo this)
 * 2. lock tables, compare, drop triggers    (the journal records how to undo this)
 * 3. in one transaction, patch the rows and replace the journal with the remaining steps (commit point)
 * 4. execute the journal
 * </pre>
 *
 * <p>After a failure, the current leader executes the journal. {@link Restore} reads the earlier state from a scratch
 * engine, whereas {@link LogRollback} derives it from the log alone.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.restore;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
