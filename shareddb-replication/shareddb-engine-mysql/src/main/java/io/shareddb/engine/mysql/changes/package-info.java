/** The history as a stream for readers outside the cluster. Reads the archive only, and holds nothing back in it. */
@NullMarked
package io.shareddb.engine.mysql.changes;

import org.jspecify.annotations.NullMarked;
