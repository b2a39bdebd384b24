/**
 * Streams the transaction history to readers outside the cluster. This package only reads the archive and never delays
 * its compaction.
 */
@NullMarked
package io.shareddb.engine.mysql.changes;

import org.jspecify.annotations.NullMarked;
